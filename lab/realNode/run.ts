import { randomBytes } from "node:crypto";
import { messageOf } from "../../config/messageOf";
import { isInside, runInside } from "../daemons/inside";
import type { Needs } from "../daemons/prerequisites";
import { options as runOptions } from "../daemons/run";
import { childrenOf, createCgroups, ownCgroups, removeAtExit } from "./cgroups";
import { packagesOf } from "./images";
import { download, isCached } from "./layers";
import { nodePackages } from "./node";
import { missingForRealNode } from "./prerequisites";
import { type RealNodeOptions, RealNodeStage, systemImages } from "./stage";

/** Has the name of the drill's cgroups. */
const cgroupVariable = "HYBRID_REAL_NODE";
export const cgroupPrefix = "hybrid-real-node-";

const drillCgroups = () => childrenOf(ownCgroups(), process.env[cgroupVariable] ?? "");

/** What must happen outside the namespaces. @returns what this machine lacks */
async function prepare({ images }: RealNodeOptions, needs?: Needs): Promise<readonly string[]> {
  const missing = missingForRealNode(needs);
  if (missing.length > 0) return missing;
  for (const packages of [...nodePackages, ...[...systemImages, ...images].flatMap(packagesOf)]) {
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
  work: (stage: RealNodeStage) => Promise<number>,
): Promise<number> {
  // The users of a node must be able to read what the drill writes for it.
  process.umask(0o022);
  console.log("starting a control plane and real nodes …");
  const stage = await RealNodeStage.open(options, drillCgroups());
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
 * Runs a drill's program on real nodes, by running `file` again in namespaces of its own. The process exits with the
 * code that `work` returns, or with 3 if this machine cannot run a node.
 */
export function runOnRealNode(
  file: string,
  options: RealNodeOptions & { readonly needs?: Needs },
  work: (stage: RealNodeStage) => Promise<number>,
): void {
  const enter = (missing: readonly string[]): void => {
    runInside(
      file,
      () => missing,
      () => onStage(options, work),
    );
  };
  if (isInside()) {
    enter([]);
    return;
  }
  prepare(options, options.needs).then(enter, (error: unknown) => {
    console.error(messageOf(error));
    process.exitCode = 1;
  });
}
