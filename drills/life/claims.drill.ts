import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { claimedGib } from "../../config/cost/quantity";
import { textAt } from "../../config/json";
import { sum } from "../../config/planning/sum";
import { root } from "../../config/root";
import { kubernetesWays, type WayResource, waySet } from "../../tests/support/volumeWays";
import { type Declaration, ownerTools } from "../harness/declaration";
import type { DrillContext } from "../harness/drill";
import { checkEnd } from "../harness/hybrid";
import { acceptLoopback } from "../harness/owner";

/** Each resource of a group follows the one before it. */
const programOf = (groups: readonly (readonly WayResource[])[]): string => `
import * as pulumi from "@pulumi/pulumi";
export default function ({ inCluster }) {
  for (const group of ${JSON.stringify(groups)}) {
    let dependsOn = [];
    for (const { type, name, inputs } of group)
      dependsOn = [new pulumi.CustomResource(type, name, inputs, pulumi.mergeOptions(inCluster, { dependsOn }))];
  }
}`;

/** The number and the GB of a way's volumes in the printed bill. */
function billed(output: string, name: string): readonly number[] {
  const lines = [...output.matchAll(/volume of (\S+)(?: ×(\d+))? \((\d+) GB/g)].filter(([, of]) =>
    of?.includes(name),
  );
  return [2, 3].map((index) => sum(lines.map((line) => Number(line[index] ?? 1))));
}

async function run(context: DrillContext): Promise<void> {
  const { stage } = context;
  const { lab } = stage;
  const example = readFileSync(path.join(root, "examples", "Pulumi.one-vps.yaml"), "utf8");
  const cluster = await context.step("deployment", () => stage.cluster(lab.adopt(example), []));
  const owner = await stage.owner();
  owner.edit((file) => {
    acceptLoopback(file, lab.networks);
  });
  const ways = kubernetesWays.map(({ resources }) => resources);
  const preview = (...more: readonly WayResource[]) => {
    mkdirSync(path.join(owner.project, "custom"), { recursive: true });
    writeFileSync(path.join(owner.project, "custom", "index.ts"), programOf([...ways, more]));
    return owner.hybrid(["preview", "--live", "--summary", "summary.md"]);
  };
  const summary = (): string => readFileSync(path.join(owner.project, "summary.md"), "utf8");

  checkEnd(context, await preview(), 1, "hetzner-volumes-are-capped");
  const predicted = summary();
  await context.step("each way is deployed without the pack", async () => {
    const { code, output } = await lab.upAgain();
    context.check("'pulumi up' succeeds", code === 0 || output, true);
    for (const { name, sizes, isOpen = false } of kubernetesWays) {
      const expected = [sizes.length, sum(sizes)];
      await context.eventually(`${name}: volumes and GiB at Hetzner`, expected, async () => {
        const found = (await cluster.client().list("v1", "PersistentVolume"))
          .filter((one) => textAt(one, "spec", "claimRef", "name").includes(name))
          .filter((one) => textAt(one, "spec", "storageClassName") === "hcloud-volumes")
          .map((one) => claimedGib(textAt(one, "spec", "capacity", "storage")) ?? 0);
        return [found.length, sum(found)];
      });
      context.check(`${name}: in the bill`, billed(predicted, name), expected);
      context.check(
        `${name}: can have more`,
        predicted.includes(`${name}': can have volumes`),
        isOpen,
      );
    }
  });
  await context.step("deployed claims stop no other change", async () => {
    checkEnd(
      context,
      await preview(waySet("small", 1, 10)),
      0,
      "which earlier releases did not count",
    );
    context.check("the plan guard's cost", summary().includes("(+0.57 EUR)") || summary(), true);
  });
  await context.step("five new claims of 1,000 GiB", async () => {
    checkEnd(context, await preview(waySet("store", 5, 1_000)), 1, "storageEuros");
  });
}

export const claims: Declaration = {
  name: "claims",
  description:
    "the policy pack predicts the volumes that Kubernetes creates, and tolerates deployed ones",
  tools: ownerTools,
  run,
};
