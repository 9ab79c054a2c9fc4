import { textAt } from "../../config/base/json";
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
    const found = await session.context.cluster.ask({
      method: "GET",
      path: pathOf(cnpgApi, "backups", object),
    });
    const phase = textAt(found, "status", "phase");
    if (!["failed", "walArchivingFailing"].includes(phase)) return phase === "completed";
    const status = `${phase} ${textAt(found, "status", "error")}`.trim();
    throw new Error(
      `${name}: the backup ${status}. Fix: run 'hybrid doctor', which checks the bucket`,
    );
  });
  session.log(`${name} is backed up`);
}
