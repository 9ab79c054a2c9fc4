import { writeFileSync } from "node:fs";
import path from "node:path";
import { parse, stringify } from "yaml";
import { type JsonObject, objectAt, objectsAt } from "../../config/base/json";
import { root } from "../../config/base/root";
import { readStackFile } from "../../config/file/stackFile";
import { LabError } from "../../lab/lab";
import { completeNames, completeText, exampleText } from "../../tests/support/examples";
import { checkOutBaseline, checkOutRelease, releaseCommit } from "../harness/releaseSources";
import { type Bench, inRounds, ratioOf, roundsText } from "../harness/bench";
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
  title: "Against the last release",
  run: async (directory, say) => {
    const [current, released] = [path.join(directory, "head"), path.join(directory, "release")];
    checkOutRelease(root, current, "HEAD");
    checkOutBaseline(root, released);
    const rows = [
      `| processor time of \`hybrid preview\`, ${roundsText} | against \`${releaseCommit}\` | target |`,
      "| --- | ---: | ---: |",
    ];
    const stacks = [
      { name: "complete example `hybrid`", text: completeText("hybrid"), target: 0.5 },
      { name: "production example", text: readStackFile(root, "prod"), target: 1.05 },
    ];
    for (const [index, { name, text, target }] of stacks.entries()) {
      say(`previews of the ${name} …`);
      const sides = [current, released].map((side) => commandPreview(side, `bench${index}`, text));
      // Fills the caches.
      for (const side of sides) await side();
      const [ours = [], theirs = []] = await inRounds(sides);
      const row = `| ${name} | ${ratioOf(ours, theirs, "cpuSeconds")} | ${target} |`;
      say(row);
      rows.push(row);
    }
    return rows.join("\n");
  },
};

/** The processor time of previews without the pack, against those of as many plain resources. */
export const plain: Bench = {
  name: "plain",
  title: "Against plain resources",
  run: async (directory, say) => {
    const rows = [
      `| processor time, ${roundsText} | resources | against the plain program |`,
      "| --- | ---: | ---: |",
    ];
    const stacks = [
      { name: "production example", text: readStackFile(root, "prod") },
      ...completeNames.map((name) => ({
        name: `complete example \`${name}\``,
        text: completeText(name),
      })),
    ];
    for (const [index, { name, text }] of stacks.entries()) {
      say(`previews of the ${name} …`);
      const preview = await previewOf(path.join(directory, String(index)), text);
      // Also fills the caches.
      const { resources } = await preview();
      const [ours = [], ofPlain = []] = await inRounds(
        [root, plainProgram(directory, resources)].map((program) => () => preview([], program)),
      );
      rows.push(`| ${[name, resources, ratioOf(ours, ofPlain, "cpuSeconds")].join(" | ")} |`);
    }
    return rows.join("\n");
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
  title: "Growth",
  run: async (directory, say) => {
    const rows = [
      `| ratio, ${roundsText} | resources | processor time | memory | target |`,
      "| --- | ---: | ---: | ---: | ---: |",
    ];
    // A large stack may exceed the limits of the pack.
    const settings = path.join(directory, "advisory.json");
    writeFileSync(settings, JSON.stringify({ all: "advisory" }));
    const pack = [...packOf(root), "--policy-pack-config", settings];
    for (const one of growing) {
      const { what, counts } = one;
      say(`previews with ${counts.join(" and ")} ${what} …`);
      const previews: Preview[] = [];
      for (const count of counts) {
        previews.push(await previewOf(path.join(directory, `${what}-${count}`), grown(one, count)));
      }
      // Fills the caches.
      await previews[0]?.(pack);
      const [few = [], many = []] = await inRounds(previews.map((preview) => () => preview(pack)));
      const cells = [
        `${counts[1]} ${what} against ${counts[0]}`,
        `${many[0]?.resources} against ${few[0]?.resources}`,
        ratioOf(many, few, "cpuSeconds"),
        ratioOf(many, few, "memoryMiB"),
        counts[1] / counts[0],
      ];
      rows.push(`| ${cells.join(" | ")} |`);
    }
    return rows.join("\n");
  },
};
