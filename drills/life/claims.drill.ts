import { readFileSync } from "node:fs";
import path from "node:path";
import { parseDocument } from "yaml";
import { sum } from "../../config/base/sum";
import { root } from "../../config/base/root";
import { kubernetesWays, type WayResource, waySet } from "../../tests/support/volumeWays";
import { type Declaration, ownerTools } from "../harness/declaration";
import type { DrillContext } from "../harness/drill";
import { checkEnd } from "../harness/hybrid";
import { acceptLoopback } from "../harness/owner";
import { summaryOf } from "./summary";
import { boundClaims, previewWays, totalOf } from "./ways";

/** The number and the GB of a way's volumes in the printed bill. */
function billed(output: string, name: string): readonly number[] {
  const lines = [...output.matchAll(/volume of (\S+)(?: ×(\d+))? \((\d+) GB/g)].filter(([, of]) =>
    of?.includes(name),
  );
  return [2, 3].map((index) => sum(lines.map((line) => Number(line[index] ?? 1))));
}

const planted = {
  secret: "planted-secret",
  env: "planted-variable",
  files: "planted-file",
  helmValues: "planted-value",
} as const;

const plantedApp = {
  name: "guestbook",
  image: "traefik/whoami:v1.11.0",
  site: "vps",
  port: 8080,
  env: { GREETING: planted.env },
  files: { "/etc/greeting": planted.files },
  secrets: { TOKEN: { config: "token" } },
} as const;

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
  const preview = (...more: readonly WayResource[]) => previewWays(owner, [...ways, more]);
  const summary = (): string => summaryOf(owner);

  checkEnd(context, await preview(), 1, "hetzner-volumes-are-capped");
  const predicted = summary();
  await context.step("each way is deployed without the pack", async () => {
    const { code, output } = await lab.upAgain();
    context.check("'pulumi up' succeeds", code === 0 || output, true);
    // At one moment, so that a way without volumes is not checked before its controllers have run.
    await context.eventually(
      "volumes and GiB at Hetzner",
      kubernetesWays.map(({ name, sizes }) => [name, sizes.length, sum(sizes)]),
      async () => {
        const found = await boundClaims(cluster);
        return kubernetesWays.map(({ name }) => [
          name,
          ...totalOf(found.filter((one) => one.site === "vps" && one.name.includes(name))),
        ]);
      },
    );
    for (const { name, sizes, isOpen = false } of kubernetesWays) {
      const expected = [sizes.length, sum(sizes)];
      context.check(`${name}: in the bill`, billed(predicted, name), expected);
      context.check(
        `${name}: can have more`,
        predicted.includes(`${name}': can have volumes`),
        isOpen,
      );
    }
  });
  await context.step(
    "deployed claims are refused until the printed settings allow them",
    async () => {
      const small = waySet("small", 1, 10);
      const refusal = await preview(small);
      checkEnd(context, refusal, 1, "hetzner-volumes-are-capped");
      const [, section = ""] = /^To allow it instead.*\n((?: .*\n?)+)/m.exec(refusal.output) ?? [];
      owner.edit((file) => {
        file.setIn(["config", "hybrid:policy"], parseDocument(section).get("hybrid:policy"));
      });
      checkEnd(context, await preview(small), 0);
      context.check("the plan guard's cost", summary().includes("(+0.57 EUR)") || summary(), true);
    },
  );
  await context.step("five new claims of 1,000 GiB", async () => {
    checkEnd(context, await preview(waySet("store", 5, 1_000)), 1, "storageEuros");
  });
  await context.step("the summary has no secret and no value", async () => {
    const set = await owner.hybrid(["secret", "set", "apps:token"], { input: planted.secret });
    checkEnd(context, set, 0);
    const plant = (key: string, value: unknown): void =>
      void owner.edit((file) => {
        file.setIn(["config", `hybrid:${key}`], value);
      });
    const leaks = (text: string): readonly string[] =>
      Object.values(planted).filter((value) => text.includes(value));
    plant("apps", [plantedApp]);
    plant("helmValues", { "cert-manager": { podAnnotations: { note: planted.helmValues } } });
    checkEnd(context, await preview(), 0);
    context.check("the plan has the application", summary().includes(plantedApp.name), true);
    context.check("values in an accepted plan", leaks(summary()), []);

    const nodeSelector = { rack: planted.helmValues };
    plant("helmValues", { "cert-manager": { global: { nodeSelector } } });
    checkEnd(context, await preview(), 1, planted.helmValues);
    context.check("the finding stays", summary().includes("matches no node"), true);
    context.check("values in a refusal", leaks(summary()), []);
  });
}

export const claims: Declaration = {
  name: "claims",
  description:
    "the policy pack predicts the volumes that Kubernetes creates, and prints the settings that allow them",
  tools: ownerTools,
  run,
};
