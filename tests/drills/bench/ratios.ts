import { writeFileSync } from "node:fs";
import path from "node:path";
import { parse, stringify } from "yaml";
import { type JsonObject, objectAt, objectsAt } from "../../../base/json";
import { root } from "../../../base/root";
import { readStackFile } from "../../../platform/stackFile/stackFile";
import { LabError } from "../../../lab/lab";
import { completeNames, completeText, exampleText } from "../../support/examples";
import { checkOutBaseline, checkOutRelease, lastRelease } from "../harness/releaseSources";
import { type Bench, type Figure, inRounds, ratioOf } from "../harness/bench";
import { javaScriptRuntime, packOf, type Preview, previewOf, writeProject } from "./previewCost";
import { timed, type Timed } from "./processorTime";

/** A program with as many resources, its stack included, and with our shortcuts for Pulumi's SDK. */
const plainProgram = (directory: string, resources: number): string =>
  writeProject(path.join(directory, `plain-${resources}`), {
    "Pulumi.yaml": `name: hybrid\n${javaScriptRuntime}`,
    "package.json": '{ "name": "plain", "version": "0.0.1" }',
    "index.js": `require(${JSON.stringify(path.join(root, "tools/loader/quickStart.js"))});
const { ConfigMap } = require("@pulumi/kubernetes").core.v1;
for (let index = 1; index < ${resources}; index += 1) {
  new ConfigMap("plain-" + index, { data: { index: String(index) } });
}`,
  });

interface Example {
  readonly name: string;
  readonly text: string;
}

const productionExample = (): Example => ({
  name: "`Pulumi.prod.yaml`",
  text: readStackFile(root, "prod"),
});

const completeExample = (shape: (typeof completeNames)[number]): Example => ({
  name: `the complete example \`${shape}\``,
  text: completeText(shape),
});

/** The offline `hybrid preview` of a stack file in a checkout. */
function commandPreview(checkout: string, stack: string, text: string): () => Promise<Timed> {
  writeFileSync(path.join(checkout, `Pulumi.${stack}.yaml`), text);
  const words = ["cli/main.ts", "preview", "--stack", stack, "--skip-types"];
  return async () => {
    const result = await timed([process.execPath, "start.js", ...words], { cwd: checkout });
    if (result.code === 0) return result;
    throw new LabError(`${result.output}'hybrid preview' failed in ${checkout}. Fix: see above`);
  };
}

/** The processor time of `hybrid preview` of the last commit, against that of the last release. */
export const release: Bench = {
  name: "release",
  method:
    "Both sides run the whole command with the same stack file, engine and packages. The check of the types is skipped.",
  run: async (directory, say) => {
    const [current, released] = [path.join(directory, "head"), path.join(directory, "release")];
    checkOutRelease(root, current, "HEAD");
    checkOutBaseline(root, released);
    const figures: Figure[] = [];
    const examples = [productionExample(), completeExample("hybrid")];
    for (const [index, { name, text }] of examples.entries()) {
      say(`previews of ${name} …`);
      const sides = [current, released].map((side) => commandPreview(side, `bench${index}`, text));
      // Fills the caches.
      for (const side of sides) await side();
      const [ours = [], theirs = []] = await inRounds(sides);
      figures.push({
        what: `Processor time of \`hybrid preview\` for ${name}, against release ${lastRelease}`,
        value: ratioOf(ours, theirs, "cpuSeconds"),
      });
    }
    return figures;
  },
};

/** The processor time of previews without the pack, against those of as many plain resources. */
export const plain: Bench = {
  name: "plain",
  method:
    "Neither side has a policy pack. The plain program declares one ConfigMap for each of our resources, so it starts one provider, and our program up to five.",
  run: async (directory, say) => {
    const figures: Figure[] = [];
    const examples = [productionExample(), ...completeNames.map(completeExample)];
    for (const [index, { name, text }] of examples.entries()) {
      say(`previews of ${name} …`);
      const preview = await previewOf(path.join(directory, String(index)), text);
      // Also fills the caches.
      const { resources } = await preview();
      const [ours = [], ofPlain = []] = await inRounds(
        [root, plainProgram(directory, resources)].map((program) => () => preview([], program)),
      );
      figures.push({
        what: `Processor time of a preview of ${name}, against a plain program that also has ${resources} resources`,
        value: ratioOf(ours, ofPlain, "cpuSeconds"),
      });
    }
    return figures;
  },
};

interface Growing {
  readonly what: string;
  readonly counts: readonly [few: number, many: number];
  readonly sections: (names: readonly string[]) => JsonObject;
}

export const applications: Growing = {
  what: "applications",
  counts: [20, 200],
  sections: (names) => ({
    "hybrid:apps": names.map((name) => ({
      name,
      image: "ghcr.io/me/app:1.0.0",
      site: "home",
      user: 1_000,
      port: 8080,
      hostname: `${name}.example.org`,
      secrets: { KEY: { generate: 32 } },
    })),
  }),
};

const growing: readonly Growing[] = [
  applications,
  {
    what: "tenants",
    counts: [5, 50],
    sections: (names) => ({
      "hybrid:tenants": names.map((name) => ({
        name,
        memoryGiB: 1,
        hostnames: [`${name}.example.org`],
        sharesCookies: true,
      })),
    }),
  },
];

/** The example `hybrid` with room for everything. */
export function grown({ sections }: Growing, count: number): string {
  const config = objectAt(parse(exampleText("hybrid")) as JsonObject, "config");
  const nodes = objectsAt(config, "hybrid:nodes").map((node) =>
    node["role"] === "worker" ? { ...node, cores: 64, memoryMiB: 262_144 } : node,
  );
  const names = Array.from({ length: count }, (_, index) => `n${index}`);
  return stringify({ config: { ...config, "hybrid:nodes": nodes, ...sections(names) } });
}

/** How processor time and memory of a preview with the pack grow with the stack file. */
export const growth: Bench = {
  name: "growth",
  method:
    "Previews of the shape `hybrid` with the policy pack. Memory is the highest sum over all processes.",
  run: async (directory, say) => {
    const figures: Figure[] = [];
    // A large stack may exceed the limits of the pack.
    const settings = path.join(directory, "advisory.json");
    writeFileSync(settings, JSON.stringify({ all: "advisory" }));
    const pack = [...packOf(root), "--policy-pack-config", settings];
    for (const subject of growing) {
      const { what, counts } = subject;
      say(`previews with ${counts.join(" and ")} ${what} …`);
      const previews: Preview[] = [];
      for (const count of counts) {
        previews.push(
          await previewOf(path.join(directory, `${what}-${count}`), grown(subject, count)),
        );
      }
      // Fills the caches.
      await previews[0]?.(pack);
      const [few = [], many = []] = await inRounds(previews.map((preview) => () => preview(pack)));
      const compared = `a preview with ${counts[1]} ${what} (${many[0]?.resources} resources), against ${counts[0]} ${what} (${few[0]?.resources} resources)`;
      figures.push(
        { what: `Processor time of ${compared}`, value: ratioOf(many, few, "cpuSeconds") },
        { what: `Memory of ${compared}`, value: ratioOf(many, few, "memoryMiB") },
      );
    }
    return figures;
  },
};
