import { existsSync, linkSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import path from "node:path";
import { outputOf, runSync } from "../../../base/processes";
import { root } from "../../../base/root";
import type { Declaration } from "./declaration";
import { drills } from "./registry";
import { targetsOf } from "./tools";

/*
 * Hides the tools that a drill does not declare, so that it fails in a used clone as it does in a new one.
 * Drills reach `.tools` by PATH, by paths and through links. So mounts hide the files, in a mount namespace of the drill.
 */

const namespaceVariable = "DRILL_HAS_MOUNT_NAMESPACE";
const bin = ".tools/bin";

export const hasMountNamespace = (): boolean => process.env[namespaceVariable] === "1";

/** The words that start a command in a mount namespace. None if this user cannot mount. */
export function mountNamespaceCommand(): readonly string[] {
  if (runSync("unshare", ["--mount", "true"]).code !== 0) return [];
  return ["/usr/bin/env", `${namespaceVariable}=1`, "unshare", "--mount"];
}

/** For example `.tools/restic` for `.tools/restic/bin/restic`. */
const folderOf = (target: string): string => target.split("/").slice(0, 2).join("/");

/** The folders of `.tools` that have a tool of another drill, each with the files that this drill may see. */
function visibleFiles({ tools }: Pick<Declaration, "tools">): Map<string, readonly string[]> {
  const declared = targetsOf(tools);
  const undeclared = targetsOf([...new Set(drills.flatMap((drill) => drill.tools))]).filter(
    (target) => target.startsWith(".tools/") && !declared.includes(target),
  );
  const usedFolders = declared.map(folderOf);
  const folders = undeclared
    .map(folderOf)
    .filter((folder) => folder === bin || !usedFolders.includes(folder))
    .filter((folder) => existsSync(path.join(root, folder)));
  const programs = (): readonly string[] =>
    readdirSync(path.join(root, bin)).filter((name) => !undeclared.includes(`${bin}/${name}`));
  return new Map([...new Set(folders)].map((folder) => [folder, folder === bin ? programs() : []]));
}

/** Runs a drill whose tools are built. The process must be one of `mountNamespaceCommand`. */
export async function withDeclaredTools<T>(
  drill: Pick<Declaration, "name" | "tools">,
  work: () => Promise<T>,
): Promise<T> {
  if (!hasMountNamespace()) {
    console.log(
      "warning: the drill also finds tools that it does not declare. Fix: run it as root",
    );
    return work();
  }
  const views = path.join(root, ".tools", "declared", drill.name);
  const mounted: string[] = [];
  rmSync(views, { recursive: true, force: true });
  try {
    for (const [folder, files] of visibleFiles(drill)) {
      const [real, view] = [path.join(root, folder), path.join(views, path.basename(folder))];
      mkdirSync(view, { recursive: true });
      for (const file of files) linkSync(path.join(real, file), path.join(view, file));
      await outputOf("mount", ["--bind", view, real]);
      mounted.push(real);
    }
    return await work();
  } finally {
    // The lab's programs still run from the view.
    for (const folder of mounted) runSync("umount", ["--lazy", folder]);
    rmSync(views, { recursive: true, force: true });
  }
}
