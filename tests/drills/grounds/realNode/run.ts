import { randomBytes } from "node:crypto";
import { messageOf } from "../../../../base/messageOf";
import { exitIfOnlyPrerequisites } from "../../harness/missing";
import { isInside, runInside } from "../daemons/inside";
import type { Needs } from "../daemons/prerequisites";
import { options as runOptions } from "../daemons/run";
import { type Cgroup, childrenOf, createCgroups, ownCgroups, removeAtExit } from "./cgroups";
import { packagesOf } from "./images";
import { download, isCached, type Packages } from "./layers";
import { nodePackages } from "./node";
import { missingForRealNode } from "./prerequisites";
import { type RealNodeOptions, RealNodeStage, systemImages } from "./stage";

/** Has the name of the drill's cgroups. */
const cgroupVariable = "HYBRID_REAL_NODE";
export const cgroupPrefix = "hybrid-real-node-";

/** None before they are created. */
export function drillCgroups(): readonly Cgroup[] {
  const name = process.env[cgroupVariable];
  return name === undefined ? [] : childrenOf(ownCgroups(), name);
}

/** What must happen outside the namespaces. @returns what this machine lacks */
async function prepare(
  missing: readonly string[],
  downloads: readonly Packages[],
): Promise<readonly string[]> {
  if (missing.length > 0) return missing;
  for (const packages of downloads) {
    if (isCached(packages) || (await download(packages))) continue;
    return [`${packages.names.join(", ")}: the download failed, see above`];
  }
  process.env[cgroupVariable] = `${cgroupPrefix}${randomBytes(4).toString("hex")}`;
  removeAtExit(drillCgroups());
  createCgroups(drillCgroups());
  return [];
}

async function onStage(
  options: RealNodeOptions,
  cgroups: readonly Cgroup[],
  work: (stage: RealNodeStage) => Promise<number>,
): Promise<number> {
  console.log("starting a control plane and real nodes …");
  const stage = await RealNodeStage.open(options, cgroups);
  let code = 1;
  try {
    await stage.start();
    code = await work(stage);
    return code;
  } finally {
    if (code !== 0) console.log(await stage.diagnosis());
    if (runOptions.logs !== undefined) stage.keepLogs(runOptions.logs);
  }
}

/**
 * Runs `file` again in namespaces of its own, and gives `work` cgroups that end with the process. The process exits with
 * the code that `work` returns, or with 3 if this machine lacks something.
 */
export function runWithCgroups(
  file: string,
  missingPrerequisites: () => readonly string[],
  downloads: readonly Packages[],
  work: (cgroups: readonly Cgroup[]) => Promise<number>,
): void {
  const enter = (missing: readonly string[]): void => {
    runInside(
      file,
      () => missing,
      () => {
        // The users of a node must be able to read what the drill writes for it.
        process.umask(0o022);
        return work(drillCgroups());
      },
    );
  };
  if (isInside()) {
    enter([]);
    return;
  }
  exitIfOnlyPrerequisites(missingPrerequisites);
  prepare(missingPrerequisites(), downloads).then(enter, (error: unknown) => {
    console.error(messageOf(error));
    process.exitCode = 1;
  });
}

/** Runs a drill's program on real nodes, with the exit codes of `runWithCgroups`. */
export function runOnRealNode(
  file: string,
  options: RealNodeOptions & { readonly needs?: Needs },
  work: (stage: RealNodeStage) => Promise<number>,
): void {
  runWithCgroups(
    file,
    () => missingForRealNode(options.needs),
    [...nodePackages, ...[...systemImages, ...options.images].flatMap(packagesOf)],
    (cgroups) => onStage(options, cgroups, work),
  );
}
