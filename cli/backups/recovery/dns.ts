import {
  dnsBackupJob,
  dnsNamespace,
  dumpSuffix,
  galeraPrimary,
} from "../../../components/galeraDns/names";
import { synchronizeZones } from "../../../components/galeraDns/synchronize";
import { FixableError } from "../../../base/fixableError";
import { messageOf } from "../../../base/messageOf";
import { readSealed, timedFiles } from "../loss/files";
import type { DataContext } from "../loss/loss";
import type { Store } from "../loss/store";
import { execWithInput } from "../../stack/cluster/execWithInput";
import { namespaceOf } from "../../stack/cluster/objects";

/** With `--binary-mode`, a dump cannot run commands of the client, such as a shell. */
const client = "MYSQL_PWD=$MARIADB_ROOT_PASSWORD exec mariadb --binary-mode -uroot";

async function kubectl(
  { cluster, interruption }: DataContext,
  args: readonly string[],
  input = "",
): Promise<void> {
  const { code, stderr } = await execWithInput(cluster, args, { input, signal: interruption });
  if (code === 0) return;
  // MariaDB prints the statement before its error, and that can have the key of a zone.
  const cause = /^ERROR \d+ \(\w+\)/m.exec(stderr)?.[0] ?? stderr.trim().split("\n").at(-1) ?? "";
  throw new FixableError(
    `kubectl ${args[0] ?? ""}: ${cause}`,
    "run the command again, or follow docs/runbooks/dns-database.md#restore-a-backup and add --skip dns",
  );
}

export const dnsStore: Store = {
  name: "dns",
  title: "DNS database",
  users: [],
  job: `${dnsNamespace}/${dnsBackupJob}`,
  afterSkip:
    "dns: signed zones have new keys. Give the registrar their DS records (docs/applications/host-names.md#dns-and-certificates)",
  owns: (claim) => namespaceOf(claim) === dnsNamespace,
  list: (context) => timedFiles(context, context.settings.dns.backup, dumpSuffix),
  restore: async (context, { id }, log) => {
    const dump = await readSealed(context, context.settings.dns.backup, id);
    log(`loading ${id} …`);
    const inPrimary = [
      "exec",
      "-i",
      "-n",
      dnsNamespace,
      `service/${galeraPrimary}`,
      "-c",
      "mariadb",
      "--",
    ];
    await kubectl(context, [...inPrimary, "sh", "-c", client], dump);
    // The dump has the records of its time. A record that stays failed must not hold up the other data.
    const { cluster, settings, interruption: signal } = context;
    await synchronizeZones(cluster, settings, { signal }).catch((error: unknown) => {
      signal.throwIfAborted();
      log(`warning: ${messageOf(error)}`);
    });
  },
};
