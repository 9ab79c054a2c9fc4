import { root } from "../../../../base/root";
import { runInside } from "../../grounds/daemons/inside";
import { argumentOf, keepLogs, runDrills } from "../../grounds/daemons/run";
import { checkOutRelease, releaseCommits } from "../../harness/releaseSources";
import { drillsFor } from "./drills";
import { hubbleDrills } from "./hubble/drills";
import { renderWithHubble, renderWithoutHubble } from "./hubble/stack";
import { type ExampleName, renderExample } from "../../grounds/cilium/example";
import { workDirectory } from "../../grounds/cilium/sandbox";
import { CiliumStage } from "../../grounds/cilium/stage";

/* One example of the drill, in namespaces of its own. main.ts starts it. */

const releaseDirectory = "/run/release";
const cgroups = argumentOf("cgroup") ?? "";

async function runHubble(): Promise<number> {
  const without = await renderWithoutHubble();
  const stage = await CiliumStage.open(await renderWithHubble(), cgroups);
  return runDrills(stage, hubbleDrills(without));
}

async function main(): Promise<number> {
  const name = argumentOf("example") as ExampleName | "hubble";
  console.log(`${name}: rendering the example, and starting its network …`);
  if (name === "hubble") return runHubble();
  checkOutRelease(root, releaseDirectory, releaseCommits["0.3.0"]);
  const example = await renderExample(
    name,
    process.argv.includes("--release") ? releaseDirectory : root,
  );
  const released = name === "production" ? await renderExample(name, releaseDirectory) : undefined;
  const stage = await CiliumStage.open(example, cgroups);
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
