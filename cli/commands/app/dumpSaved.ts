import { dumpAnnotation } from "../../../platform/apps/deployed/lostDatabases";
import { dumpCommands } from "../../../platform/backups/model/dumpSteps";
import { findLostDatabases } from "../../stack/cluster/lostDatabases";
import type { Invocation } from "../../stack/command";
import { findApp, pathOf } from "./deployedApp";

/** Records on the pods of an application that the owner has a dump of their databases. That restarts no pod. */
export async function run(invocation: Invocation): Promise<number> {
  const { stack, terminal } = invocation;
  const { cluster, name } = await findApp(invocation);
  const databases = await findLostDatabases(cluster, { apps: [name] });
  if (databases.length === 0) {
    terminal.print(
      `${name}: runs no known database outside its volumes, so it needs no confirmation`,
    );
    return 0;
  }
  await cluster.announce();
  const annotations = { [dumpAnnotation]: new Date().toISOString() };
  for (const pod of new Set(databases.map((database) => database.pod)))
    await cluster.patch(pathOf("v1", name, `pods/${pod}`), { metadata: { annotations } });
  terminal.print(
    [
      `${name}: its pod may be restarted within an hour. Writes after your dump are then lost.`,
      "After the restart, load the dump:",
      ...new Set(databases.map((database) => `  ${dumpCommands(database, stack).load}`)),
    ].join("\n"),
  );
  return 0;
}
