import { root } from "../../../config/base/root";
import { runInside } from "../../grounds/daemons/inside";
import { argumentOf, keepLogs, runDrills } from "../../grounds/daemons/run";
import { checkOutRelease, releaseCommits } from "../../harness/releaseSources";
import { drillsFor } from "./drills";
import { type ExampleName, renderExample } from "../../grounds/cilium/example";
import { workDirectory } from "../../grounds/cilium/sandbox";
import { CiliumStage } from "../../grounds/cilium/stage";

/* One example of the drill, in namespaces of its own. main.ts starts it. */

const releaseDirectory = "/run/release";

async function main(): Promise<number> {
  const name = argumentOf("example") as ExampleName;
  console.log(`${name}: rendering the example, and starting its network …`);
  checkOutRelease(root, releaseDirectory, releaseCommits["0.3.0"]);
  const example = await renderExample(
    name,
    process.argv.includes("--release") ? releaseDirectory : root,
  );
  const released = name === "production" ? await renderExample(name, releaseDirectory) : undefined;
  const stage = await CiliumStage.open(example, argumentOf("cgroup") ?? "");
  return runDrills(stage, drillsFor(example, released));
}

runInside(
  __filename,
  () => [],
  () =>
    main().finally(() => {
      keepLogs(workDirectory);
    }),
);
