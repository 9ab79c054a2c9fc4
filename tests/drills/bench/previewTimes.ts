import { writeFileSync } from "node:fs";
import path from "node:path";
import { type Json, objectsAt } from "../../../base/json";
import { outputOf } from "../../../base/processes";
import { root } from "../../../base/root";
import { readStackFile } from "../../../platform/stackFile/stackFile";
import { completeText } from "../../support/examples";
import { type Bench, type Figure, inRounds, ratioOf } from "../harness/bench";
import { checkOutBaseline, checkOutRelease, lastRelease } from "../harness/releaseSources";
import { hybridIn, timedAsExpected } from "./checkoutCommand";
import { conftest, tofuPlan } from "./peers";
import { emptyPack, javaScriptRuntime, previewOf, writeProject } from "./previewCost";

/** A program with as many resources, its stack included, and with our shortcuts for Pulumi's SDK. */
const plainProgram = (directory: string, resources: number): string =>
  writeProject(path.join(directory, "plain"), {
    "Pulumi.yaml": `name: hybrid\n${javaScriptRuntime}`,
    "package.json": '{ "name": "plain", "version": "0.0.1" }',
    "index.js": `require(${JSON.stringify(path.join(root, "tools/loader/quickStart.js"))});
const { ConfigMap } = require("@pulumi/kubernetes").core.v1;
for (let index = 1; index < ${resources}; index += 1) {
  new ConfigMap("plain-" + index, { data: { index: String(index) } });
}`,
  });

interface Example {
  readonly stack: string;
  readonly name: string;
  readonly text: string;
}

const examples = (): readonly Example[] => [
  { stack: "small", name: "`Pulumi.prod.yaml`", text: readStackFile(root, "prod") },
  { stack: "large", name: "the complete example `hybrid`", text: completeText("hybrid") },
];

interface Side {
  readonly name: string;
  readonly measure: () => Promise<{ readonly cpuSeconds: number }>;
}

type Checkouts = readonly [current: string, released: string];

async function compare(
  { stack, name, text }: Example,
  [current, released]: Checkouts,
  directory: string,
): Promise<readonly Figure[]> {
  const wordsIn = (checkout: string): readonly string[] => {
    writeFileSync(path.join(checkout, `Pulumi.${stack}.yaml`), text);
    return hybridIn(checkout, "preview", "--stack", stack, "--skip-types");
  };
  const previewIn = (cwd: string) => () => timedAsExpected(wordsIn(cwd), { cwd });
  // Both also fill the caches.
  const [node = "", ...args] = wordsIn(current);
  const plan = await outputOf(node, [...args, "--json"], { cwd: current });
  await previewIn(released)();

  const resources = objectsAt(JSON.parse(plan) as Json, "steps").length;
  const engine = await previewOf(path.join(directory, "stack"), text);
  const [pack, program] = [emptyPack(directory), plainProgram(directory, resources)];
  const others: readonly Side[] = [
    { name: `release ${lastRelease}`, measure: previewIn(released) },
    {
      name: "the engine with as many ConfigMaps and an empty pack",
      measure: () => engine(pack, program),
    },
    tofuPlan(directory, resources),
    conftest(directory, plan),
  ];
  const [ours = [], ...theirs] = await inRounds([
    previewIn(current),
    ...others.map(({ measure }) => measure),
  ]);
  return others.map((other, index) => ({
    what: `Processor time of \`hybrid preview\` for ${name} (${resources} resources), against ${other.name}`,
    value: ratioOf(ours, theirs[index] ?? [], "cpuSeconds"),
  }));
}

/** The processor time of `hybrid preview` of the last commit, against the last release, the engine and other tools. */
export const preview: Bench = {
  name: "preview",
  method: [
    "Both releases run the whole command with the same stack file, engine and packages, and skip the check of the types.",
    "The command validates the stack file and the machine configs, computes the resources, starts five simulated providers, and applies all rules of the pack. The other three do less work.",
    "The engine plans small ConfigMaps without dependencies, with one simulated provider and one rule that checks nothing.",
    "`tofu plan` plans as many `terraform_data` without dependencies, a provider plugin or a policy.",
    "conftest computes no resources: it applies [five rules](../../tests/drills/bench/peers.rego) on placement and storage cost to our finished plan.",
    "Both are from conda-forge, so this benchmark needs micromamba.",
  ].join(" "),
  run: async (directory, say) => {
    const checkouts: Checkouts = [path.join(directory, "head"), path.join(directory, "release")];
    checkOutRelease(root, checkouts[0], "HEAD");
    checkOutBaseline(root, checkouts[1]);
    const figures: Figure[] = [];
    for (const example of examples()) {
      say(`previews of ${example.name} …`);
      figures.push(...(await compare(example, checkouts, path.join(directory, example.stack))));
    }
    return figures;
  },
};
