import { options, runDrills } from "../../grounds/daemons/run";
import { vaultImage } from "../../grounds/realNode/pods/vaultPod";
import { runOnRealNode } from "../../grounds/realNode/run";
import { etcd } from "./etcd";
import { galeraImage } from "./galeraPods";
import { nodes, stack } from "./look";
import { quorums } from "./quorums";

/*
 * `node start.js tests/drills/life/componentStatus/main.ts [--only store|quorums] [--logs <directory>] [--record <directory>]`.
 * The records are those of `tests/cli/status/recorded/components`. Exit code 0: passed; 1: failed; 3: a prerequisite is
 * missing.
 */

const withPods = { images: [vaultImage, galeraImage], needs: { programs: ["bao"] } } as const;

runOnRealNode(
  __filename,
  { nodes, stack, ...(options.only === etcd.name ? { images: [] } : withPods) },
  (stage) => runDrills(stage, [quorums, etcd]),
);
