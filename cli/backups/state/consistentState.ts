import type { StackInfo } from "../../../base/pulumi/cli";
import { BackupError } from "../../stack/bucket/backupError";
import type { StackContext } from "../../stack/context";
import { formatLock, listLocks } from "./locks";

const attempts = 3;

/**
 * Exports the state of a stack while no run changes it: two exports are equal, and there was no lock between
 * them. It never takes the remembered state.
 *
 * @throws BackupError that names the holder of the lock
 */
export async function consistentState(
  { pulumi, bucket }: Pick<StackContext, "pulumi" | "bucket">,
  project: string,
  { name, updateInProgress = false }: StackInfo,
): Promise<string> {
  const backendUrl = await pulumi.backendUrl();
  for (let attempt = 1; attempt <= attempts; attempt++) {
    const before = await pulumi.stateText();
    const locks = await listLocks(bucket, backendUrl, project, name);
    if (locks.length > 0 || updateInProgress) {
      const holders = locks.map((lock) => `  ${formatLock(lock)}`);
      throw new BackupError(
        [
          `the stack '${name}' is being changed:`,
          ...(holders.length > 0 ? holders : ["  by an update in Pulumi Cloud"]),
          "Fix: wait until that command ends, then run this one again. If its process no longer exists:",
          `  pulumi cancel --yes ${name}`,
        ].join("\n"),
      );
    }
    if (before === (await pulumi.stateText())) return before;
  }
  throw new BackupError(
    `the stack '${name}' changed during each of ${attempts} attempts to export it`,
    "run the command again later",
  );
}
