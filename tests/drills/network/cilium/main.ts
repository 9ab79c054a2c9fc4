import { program } from "../../../../base/root";
import { stackFiles } from "../../grounds/cilium/example";
import { missingForCilium } from "../../grounds/cilium/prerequisites";
import { runExamples } from "../../grounds/cilium/runExamples";

/*
 * `node start.js tests/drills/network/cilium/main.ts [--only <example>|hubble] [--release] [--logs <directory>]`: the drill of Cilium and
 * cert-manager. With `--release`, the code of 0.3.0 renders the objects, and the drill fails.
 */

runExamples(
  [...Object.keys(stackFiles), "hubble"],
  program("tests/drills/network/cilium/cluster.ts"),
  missingForCilium(),
);
