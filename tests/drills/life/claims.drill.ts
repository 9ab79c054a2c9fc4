import { readFileSync } from "node:fs";
import path from "node:path";
import { sum } from "../../../base/sum";
import { root } from "../../../base/root";
import { kubernetesWays, wayNamespace, type WayResource, waySet } from "../../support/volumeWays";
import { type Declaration, ownerTools } from "../harness/declaration";
import type { DrillContext } from "../harness/drill";
import { checkEnd } from "../harness/hybrid";
import { acceptLoopback } from "../harness/owner";
import { findingsIn, summaryOf } from "./summary";
import { boundClaims, offeredSections, paste, previewWays, totalOf } from "./ways";

const acceptedWays = kubernetesWays.filter(({ isRefused }) => !isRefused);
const refusedWays = kubernetesWays.filter(({ isRefused }) => isRefused);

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
  const ways = acceptedWays.map(({ resources }) => resources);
  const preview = (...more: readonly WayResource[]) => previewWays(owner, [...ways, more]);
  const summary = (): string => summaryOf(owner);

  await context.step("the pack refuses what the cluster refuses with any allowance", async () => {
    checkEnd(
      context,
      await previewWays(
        owner,
        refusedWays.map(({ resources }) => resources),
      ),
      1,
    );
    const subjects = findingsIn(summary(), "Violations")
      .filter(({ rule }) => rule === "claims-have-an-allowance")
      .map(({ message }) => message.split(": ")[0]);
    for (const { name } of refusedWays)
      context.check(
        name,
        subjects.some((subject) => subject?.endsWith(`/${name}'`)),
        true,
      );
  });
  await context.step("the pack prints the allowance that the other ways need", async () => {
    const refusal = await preview();
    checkEnd(context, refusal, 1, "claims-have-an-allowance", "hetzner-volumes-are-capped");
    const sizes = acceptedWays.flatMap((way) => way.sizes);
    const offered = offeredSections(refusal);
    context.check("the allowance", offered["hybrid:hetznerVolumes"], {
      [wayNamespace]: { count: sizes.length, totalGiB: sum(sizes) },
    });
    paste(owner, offered);
  });
  await context.step("each way is deployed without the pack", async () => {
    const { code, output } = await lab.upAgain();
    context.check("'pulumi up' succeeds", code === 0 || output, true);
    // At one moment, so that a way without volumes is not checked before its controllers have run.
    await context.eventually(
      "volumes and GiB at Hetzner",
      acceptedWays.map(({ name, sizes }) => [name, sizes.length, sum(sizes)]),
      async () => {
        const found = await boundClaims(cluster);
        return acceptedWays.map(({ name }) => [
          name,
          ...totalOf(found.filter((one) => one.site === "vps" && one.name.includes(name))),
        ]);
      },
    );
  });
  await context.step("a further claim is refused until the printed settings allow it", async () => {
    const small = waySet("small", 1, 10);
    const refusal = await preview(small);
    checkEnd(context, refusal, 1, "hetzner-volumes-are-capped");
    paste(owner, offeredSections(refusal));
    checkEnd(context, await preview(small), 0);
    context.check("the plan guard's cost", summary().includes("(+1.14 EUR)") || summary(), true);
  });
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
