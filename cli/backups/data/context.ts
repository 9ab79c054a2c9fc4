import type { Settings } from "../../../config/sections/settings";
import { once } from "../../base/once";
import { databasesPath } from "../../stack/cluster/objects";
import { extended, type StackContext } from "../../stack/context";
import type { Wanted } from "../../stack/wantedSettings";
import type { BackupContext } from "./holder";

/** The reading of the stack file that fits the cluster. */
export async function deployedSettings(
  { settings, withoutPostgres }: Wanted,
  cluster: BackupContext["cluster"],
): Promise<Settings> {
  if (withoutPostgres === undefined) return settings;
  const clusters = await cluster.findAll(databasesPath);
  return clusters.length > 0 ? settings : withoutPostgres;
}

/** A context that gets Pulumi, the passphrase and rclone when a holder needs them, so that a role in the cluster can be enough. */
export function backupContext(context: StackContext, settings: Settings): StackContext {
  const secrets = once(async () => {
    await context.prepare({ tools: ["pulumi"], passphrase: "required" });
    return context.secrets();
  });
  const run: StackContext["run"] = async (program, ...rest) => {
    if (program === "rclone") await context.prepare({ tools: [program] });
    return context.run(program, ...rest);
  };
  return extended(context, { settings, secrets, run });
}
