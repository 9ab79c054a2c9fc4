import { objectAt } from "../../../base/json";
import { FixableError } from "../../../base/fixableError";
import type { PostgresBackup } from "../../../base/kubernetes/kinds/cloudNativePg";
import { baseBackup } from "./backups";
import type { Cluster } from "./clusters";
import { cnpgApi } from "./databases";
import { pathOf, type Session } from "./session";

/** Takes a base backup, and waits for its end. */
export async function backUp(session: Session, { name }: Cluster): Promise<void> {
  const object = `${name}-${String(Date.now())}`;
  session.log(`backing up ${name} …`);
  await session.create(baseBackup(name, object));
  await session.waitFor(`the backup ${object}`, async () => {
    const path = pathOf(cnpgApi, "backups", object);
    const found: PostgresBackup = objectAt(
      await session.context.cluster.ask({ method: "GET", path }),
    );
    const phase = found.status?.phase ?? "";
    if (!["failed", "walArchivingFailing"].includes(phase)) return phase === "completed";
    const status = `${phase} ${found.status?.error ?? ""}`.trim();
    throw new FixableError(
      `${name}: the backup ${status}`,
      "run 'hybrid doctor', which checks the bucket",
    );
  });
  session.log(`${name} is backed up`);
}
