import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { toolOf } from "../../../../cli/base/tools/recipes";
import { root } from "../../../../base/root";
import { versionIn } from "../../../../base/versions";
import { toolDirectory } from "../../../../simulation/installation";
import type { DrillContext, Interruptible } from "../../harness/drill";
import { isProgram } from "../../harness/givenProgram";

/* Which Talos the nodes run: the one that `tools/go/talos-node` builds, or that of the variable TALOS_PROGRAMS. */

const given = process.env["TALOS_PROGRAMS"] ?? "";
export const isTalosGiven = given !== "";

/** The programs beside the node that have its version. */
export const talosTools = ["talosctl", "etcd", "etcdutl"] as const;

/** The directory with `talosTools`. */
export const talosToolDirectory = isTalosGiven ? given : toolDirectory;

export const talosTool = (name: (typeof talosTools)[number]): string =>
  path.join(talosToolDirectory, name);

/** A file of the assembled node. drill.mk has the same two folders. */
export const builtFile = (name: string): string =>
  path.join(root, ".tools", "talos-node", isTalosGiven ? "given" : "", name);

/** What the directory of TALOS_PROGRAMS lacks, with the fix. */
export function missingOfGivenTalos(directory: string = given): readonly string[] {
  if (directory === "") return [];
  const fix = "Fix: unset it, or see docs/development/drills.md#another-talos";
  if (!path.isAbsolute(directory)) {
    return [`TALOS_PROGRAMS: expected an absolute path, got '${directory}'. ${fix}`];
  }
  const lacking = [
    ...["init", "machined", ...talosTools].filter((name) => !isProgram(path.join(directory, name))),
    ...["hack", "version"].filter((name) => !existsSync(path.join(directory, name))),
  ];
  if (lacking.length === 0) return [];
  return [`TALOS_PROGRAMS: '${directory}' lacks ${lacking.join(", ")}. ${fix}`];
}

/** Such as `v1.13.9` or `v1.14.0-rc.1`. The module of the node requires the same Talos as that of talosctl. */
const talosTag = (): string =>
  isTalosGiven
    ? readFileSync(path.join(given, "version"), "utf8").trim()
    : `v${toolOf("talos-config").version}`;

/** For `cluster.talosVersion`, which takes no pre-release. */
export const talosRelease = (): string => `v${versionIn(talosTag())}`;

/** Prints which Talos the drill has taken, and compares it with what a node says in `talosctl version --short`. */
export function checkTalos(context: DrillContext<Interruptible>, versions: string): void {
  const origin = isTalosGiven ? "of TALOS_PROGRAMS" : "of its Go module";
  context.measure("Talos", `${talosTag()} ${origin}`);
  const [, server = ""] = versions.split("Server:");
  context.check("the Talos that the node reports", /v\d\S+/.exec(server)?.[0], talosTag());
}
