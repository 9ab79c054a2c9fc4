import { parse } from "yaml";
import { type JsonObject, objectAt } from "../../../base/json";
import { root } from "../../../base/root";
import { passphraseFile } from "../../../cli/stack/passphrase";
import {
  deployFirst,
  type Estate,
  initStack,
  objectsOf,
  volumeOf,
  withEstate,
} from "../grounds/cluster/estate";
import { createClaim } from "../grounds/cluster/hetznerClaim";
import { app, up } from "../grounds/cluster/home";
import { withRelease } from "../grounds/cluster/release";
import { programOf } from "../grounds/daemons/prerequisites";
import { backupTools, type Declaration } from "../harness/declaration";
import { checkEnd, requireEnd } from "../harness/hybrid";
import { type Owner, stack, type Typed } from "../harness/owner";
import { releaseCommits } from "../harness/releaseSources";

/* The stack has the three cases with which the changelog of 0.9.0 starts. The drill `release-data` has the files and their backups. */

const allowancesKey = "hybrid:hetznerVolumes";
const removedRule = "network-comes-first";
const [firstValue, rotatedValue] = ["value-of-the-first-day", "value-after-the-update"];

/** Pulumi's own commands need the passphrase. */
function pulumi(owner: Owner, words: string, input?: string): Promise<Typed> {
  const PULUMI_CONFIG_PASSPHRASE_FILE = passphraseFile(owner.project, stack);
  return owner.shell(`pulumi ${words} --stack ${stack}`, { PULUMI_CONFIG_PASSPHRASE_FILE }, input);
}

const encryptVariable = (owner: Owner, value: string): Promise<Typed> =>
  pulumi(owner, "config set --secret --path 'hybrid:apps[0].env.FEED'", value);

async function valuesInClear({ context }: Estate, owner: Owner): Promise<readonly string[]> {
  const state = await pulumi(owner, "stack export");
  requireEnd(context, state, 0);
  return [firstValue, rotatedValue].filter((value) => state.stdout.includes(value));
}

/** Each pod of the application, with its variables. */
const podsOfApp = async (owner: Owner): Promise<string> =>
  JSON.stringify(
    (await objectsOf(owner, "Pod"))
      .filter(({ metadata }) => metadata["namespace"] === "feeds")
      .map((pod) => [pod.metadata.name, objectAt(pod, "spec")["containers"]]),
  );

async function deployRelease(estate: Estate, owner: Owner): Promise<void> {
  const { context } = estate;
  const sections = { apps: [app("feeds", { site: "vps" })] };
  await initStack(estate, owner, { shape: "one-vps", sections });
  owner.edit((file) => {
    const volumes = [{ resource: "release 'metrics-server'", count: 0 }];
    file.setIn(["config", "hybrid:policy", "volumes"], volumes);
    file.setIn(["config", "hybrid:policy", "rules", removedRule], "advisory");
  });
  requireEnd(context, await encryptVariable(owner, firstValue), 0);
  await deployFirst(estate, owner);
  requireEnd(context, await owner.shell(`${programOf("kubectl")} create namespace team`, {}), 0);
  requireEnd(context, await createClaim(owner, "team", "data"), 0);
  const hasVolume = async (): Promise<boolean> => (await volumeOf(owner, "team")) !== "";
  await context.eventually("the claim has a volume", true, hasVolume);
  context.check("values in clear in the state", await valuesInClear(estate, owner), [firstValue]);
}

async function preview({ context }: Estate, owner: Owner): Promise<Typed> {
  const end = await owner.hybrid(["preview", "--live"]);
  context.measure("the preview", `\n${end.output}`);
  return end;
}

/** The owner has overlooked them in the changelog. */
async function replaceRemovedNames(estate: Estate, owner: Owner): Promise<void> {
  const { context } = estate;
  const [ofStackFile, key] = [await preview(estate, owner), "hybrid:policy.volumes"];
  checkEnd(context, ofStackFile, 1, `pulumi config rm --stack ${stack} --path ${key}`);
  requireEnd(context, await pulumi(owner, `config rm --path ${key}`), 0);
  checkEnd(context, await preview(estate, owner), 1, removedRule);
  owner.edit((file) => file.deleteIn(["config", "hybrid:policy", "rules", removedRule]));
}

async function deploy({ context }: Estate, owner: Owner): Promise<string> {
  const end = await owner.hybrid(up(true));
  context.measure("its output", `\n${end.output}`);
  requireEnd(context, end, 0, `${stack}: deployed`, ": healthy");
  return end.output;
}

/** @returns the allowances that the command prints */
async function update(estate: Estate, owner: Owner): Promise<JsonObject> {
  const { context } = estate;
  const [volume, pods] = [await volumeOf(owner, "team"), await podsOfApp(owner)];
  const output = await deploy(estate, owner);
  context.check("the volume of the claim", await volumeOf(owner, "team"), volume);
  context.check("the pods of the application", await podsOfApp(owner), pods);
  context.check("values in clear in the state", await valuesInClear(estate, owner), []);
  checkEnd(context, await createClaim(owner, "team", "more"), 1, allowancesKey);
  const [printed = ""] = /^( *)hybrid:hetznerVolumes:\n(\1 +\S.*\n)+/m.exec(output) ?? [];
  const allowances = objectAt(parse(printed) as JsonObject, allowancesKey);
  context.check("the printed allowances", allowances, { team: { count: 1, totalGiB: 10 } });
  return allowances;
}

async function allowAndRotate(estate: Estate, owner: Owner, allowances: JsonObject): Promise<void> {
  const { context } = estate;
  owner.edit((file) => {
    file.setIn(["config", allowancesKey], allowances);
  });
  requireEnd(context, await encryptVariable(owner, rotatedValue), 0);
  const output = await deploy(estate, owner);
  context.check("the claim is still listed", output.includes("team/data"), false);
  checkEnd(context, await createClaim(owner, "team", "more"), 1, "exceeded quota");
  await context.eventually("the values in the pods", [rotatedValue], async () => {
    const pods = await podsOfApp(owner);
    return [firstValue, rotatedValue].filter((value) => pods.includes(value));
  });
  context.check("values in clear in the state", await valuesInClear(estate, owner), []);
  context.check("a command prints the new value", owner.transcript.includes(rotatedValue), false);
}

export const releaseSteps: Declaration = {
  name: "release-steps",
  description:
    "the steps of the changelog update a stack of 0.8.0 with removed names, a claim without an allowance, and a secret in clear",
  tools: backupTools,
  run: (context) =>
    withEstate(context, async (estate) => {
      const owner = estate.newLaptop();
      await withRelease(context.stage, releaseCommits["0.8.0"], (sources) => {
        owner.install(sources);
        return context.step("0.8.0 deploys one VPS", () => deployRelease(estate, owner));
      });
      owner.install(root);
      await context.step("the removed names", () => replaceRemovedNames(estate, owner));
      const allowances = await context.step("'hybrid up'", () => update(estate, owner));
      await context.step("the allowances are stated, and the secret is rotated", () =>
        allowAndRotate(estate, owner, allowances),
      );
    }),
};
