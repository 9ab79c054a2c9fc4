import { writeFileSync } from "node:fs";
import path from "node:path";
import { parse, stringify } from "yaml";
import { type JsonObject, objectAt, objectsAt } from "../../../base/json";
import { root } from "../../../base/root";
import { exampleText } from "../../support/examples";
import { type Bench, type Figure, inRounds, ratioOf } from "../harness/bench";
import { packOf, type Preview, previewOf } from "./previewCost";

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
