import { stackNames } from "../../../base/pulumi/stackNames";
import { placeholder } from "../../../config/problems/fix";
import { printedChange } from "../../../config/problems/printedFix";
import { isInCode } from "../../../config/problems/wording";
import { backupFoldersOf, type WrittenFolder } from "../../stack/bucket/folders";
import {
  clusterFolder,
  isMarker,
  namesInFolder,
  ownMarker,
  RefusedError,
} from "../../stack/bucket/owner";
import { labStack } from "../../stack/selectStack";
import { type Check, type CheckContext, type Finding, ok, problem } from "../checks/check";

const otherPrefix = (setting: string, stack: string): string =>
  printedChange({ path: `${setting}.prefix`, ...placeholder("another name") }, stack);

/** A file that cannot be read has no backups that matter here. */
function foldersOf(directory: string, stack: string): readonly WrittenFolder[] {
  try {
    return backupFoldersOf(directory, stack);
  } catch {
    return [];
  }
}

/** The settings of one kind of backup whose folder another stack of the project uses. Their default prefixes are all the same. */
export function sharedFolders({ directory, stack }: CheckContext): readonly Finding[] {
  const own = foldersOf(directory, stack).filter(({ setting }) => setting !== "backup");
  if (own.length === 0) return [];
  const others = stackNames(directory)
    .filter((name) => ![stack, labStack].includes(name))
    .flatMap((name) => foldersOf(directory, name).map((written) => ({ ...written, name })));
  return own.flatMap(({ setting, host, folder }) => {
    const sharing = others.find((written) => written.host === host && written.folder === folder);
    if (sharing === undefined) return [];
    const seen = `${isInCode() ? `the stack ${sharing.name}` : `Pulumi.${sharing.name}.yaml`} names the same folder, ${folder}, so a restore can take the data of the other cluster`;
    const fix = `change the prefix in the stack that has no backups there, because a restore looks only at the new one. For this stack: ${otherPrefix(setting, stack)}`;
    return problem(setting, seen, fix);
  });
}

/** @param markerOf returns the name of this cluster's file */
export async function folderFindings(
  context: CheckContext,
  markerOf = ownMarker,
): Promise<readonly Finding[]> {
  const folder = clusterFolder(context);
  if (folder === undefined) return [];
  const subject = `${folder.bucket}/${folder.prefix}`;
  let names: readonly string[];
  try {
    names = await namesInFolder(context, folder);
  } catch (error) {
    if (error instanceof RefusedError) return [problem(subject, error.message, error.fix)];
    throw error;
  }
  // The state can be backed up before the first deployment.
  if (names.every((name) => name === "state/")) return [ok(subject, "no other cluster uses it")];
  const [markers, own] = [names.filter(isMarker), await markerOf(context)];
  if (own !== undefined && markers.every((name) => name === own)) {
    return [ok(subject, "no other cluster uses it")];
  }
  const seen = "has the backups of another cluster, or of a former one with this name";
  const move = otherPrefix("backup", context.stack);
  // A restore looks only in the folder of the stack file.
  const fix = `to get the cluster of these backups back, keep the prefix, and follow docs/runbooks/disaster.md#the-state-is-lost-or-corrupted. For a separate cluster: ${move}`;
  return [problem(subject, seen, fix)];
}

/** Checks that the bucket of `hybrid:backup` accepts the key, and that no other cluster writes to the same folder. */
export const bucket: Check = { name: "bucket", run: (context) => folderFindings(context) };
