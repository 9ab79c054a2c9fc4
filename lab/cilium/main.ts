import { program } from "../../config/root";
import { stackFiles } from "./example";
import { missingForCilium } from "./prerequisites";
import { runExamples } from "./runExamples";

/*
 * `node start.js lab/cilium/main.ts [--only <example>] [--release] [--logs <directory>]`: the drill of Cilium and
 * cert-manager. With `--release`, the code of 0.3.0 renders the objects, and the drill fails.
 */

runExamples(Object.keys(stackFiles), program("lab/cilium/cluster.ts"), missingForCilium());
