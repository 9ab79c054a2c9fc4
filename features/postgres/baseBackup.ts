import { baseBackup } from "./backups";
import type { Cluster } from "./clusters";
import type { Session } from "./session";

/** Takes a base backup, and waits for its end. */
export async function backUp(session: Session, { name }: Cluster): Promise<void> {
  const object = `${name}-${String(Date.now())}`;
  session.log(`backing up ${name} …`);
  await session.create(baseBackup(name, object));
  await session.waitFor(`the backup ${object}`, async () => {
    const get = ["get", `backups.postgresql.cnpg.io/${object}`];
    const status = await session.kubectl([...get, "-o=jsonpath={.status.phase} {.status.error}"]);
    if (!/^(failed|walArchivingFailing)/.test(status)) return status === "completed";
    throw new Error(
      `${name}: the backup ${status}. Fix: run 'hybrid doctor', which checks the bucket`,
    );
  });
  session.log(`${name} is backed up`);
}
