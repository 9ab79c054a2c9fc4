import { rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { parse } from "yaml";
import { messageOf } from "../../../base/messageOf";
import { parseState, type StateResource } from "../../../base/pulumi/state";
import { machineVendors } from "../../../simulation/machineVendors";
import { powerEvents } from "../../../simulation/powerLog";
import type { Target } from "../../../simulation/talos/connection";
import { MachineApi } from "../../../simulation/talos/machineApi";
import { generateConfiguration, generateSecrets } from "../../../simulation/talos/talosctl";
import { recoverLab } from "../../../lab/recover/recoverLab";
import type { Cluster } from "../grounds/cluster/cluster";
import { type Declaration, ownerTools } from "../harness/declaration";
import type { DrillContext } from "../harness/drill";
import { Terminal } from "../grounds/cluster/terminal";
import { checkNothingLeft, replaceNode } from "./replacements.drill";
import { disagreements, vendorObjects } from "../grounds/cluster/convergence";

/** Created after the backup of the state. */
const newerNode = "lab-pve-gpu-0";
/** A running control plane whose server and address the backup lacks. */
const newerServer = "lab-vps-cp-1";
/** Its VM runs the Talos of another cluster. */
const oldNode = "lab-pve-worker-0";

const missingIn = (text: string, ...parts: readonly string[]): readonly string[] =>
  parts.filter((part) => !text.includes(part));

interface Kubeconfig {
  readonly clusters: readonly [{ readonly cluster: object }];
}
interface Talosconfig {
  readonly contexts: { readonly lab: Readonly<Record<"ca" | "crt" | "key", string>> };
}

const talosconfigOf = async ({ stage }: DrillContext): Promise<Talosconfig["contexts"]["lab"]> =>
  (parse(String((await stage.lab.outputs())["talosconfig"])) as Talosconfig).contexts.lab;

/** What must stay the same: objects at the vendors, etcd and its members, and both CAs. */
async function identityOf(context: DrillContext, cluster: Cluster): Promise<unknown> {
  const { lab } = context.stage;
  const { bootstrapId, members } = cluster.etcd();
  const { clusters } = parse(String((await lab.outputs())["kubeconfig"])) as Kubeconfig;
  const cas = [clusters[0].cluster, (await talosconfigOf(context)).ca];
  return [vendorObjects(lab), bootstrapId, members.map(({ id }) => id), cas];
}

/** Tries to bootstrap etcd again, with `talosctl` and with the program. */
async function bootstrapAgain(
  context: DrillContext,
  api: MachineApi,
  target: Target,
): Promise<void> {
  const { lab } = context.stage;
  let refusal = "";
  try {
    api.bootstrap(target);
  } catch (error) {
    refusal = messageOf(error);
  }
  const missing = missingIn(refusal, "etcd data directory is not empty");
  context.check("Talos rejects a manual bootstrap", missing, []);
  const { output: urns } = await lab.pulumi(["stack", "--show-urns"]);
  const urn = /urn:\S*machine\/bootstrap:Bootstrap::\S*/.exec(urns)?.[0] ?? "";
  await lab.pulumi(["state", "unprotect", urn, "--yes"]);
  const { output } = await lab.upAgain("--replace", urn);
  context.check(
    "the program does not bootstrap again",
    missingIn(output, "this cluster was bootstrapped before", "'hybrid recover --stack main'"),
    [],
  );
}

/** Installs the machine config of another cluster. */
async function giveToOtherCluster(api: MachineApi, target: Target): Promise<void> {
  const configuration = await generateConfiguration({
    clusterName: "old",
    endpoint: "https://192.0.2.1:6443",
    // A worker has no Talos API without a control plane of its cluster.
    role: "controlplane",
    patches: [],
    secrets: await generateSecrets(""),
    talosVersion: "",
    kubernetesVersion: "",
    hasDocs: false,
    hasExamples: false,
  });
  api.reset(target, { isGraceful: true, reboots: true });
  await api.applyConfiguration(target, configuration, "auto");
}

async function loseState(context: DrillContext): Promise<void> {
  const { lab } = context.stage;
  const before = vendorObjects(lab);
  rmSync(fileURLToPath(`${lab.backendUrl}/.pulumi`), { recursive: true });
  await lab.initStack();
  const { code } = await lab.upAgain();
  context.check("'pulumi up' without the state fails", code === 0, false);
  context.check("it creates and deletes nothing", vendorObjects(lab), before);
  const message = await recoverLab(lab).then(() => "", messageOf);
  context.check(
    "'hybrid recover' stops without the machine secrets, and names the runbook",
    missingIn(
      message,
      "machine secrets are not those of the state",
      "runbooks/disaster.md#the-state-is-lost-or-corrupted",
    ),
    [],
  );
}

/** The state as it was before the bootstrap and before the machines of three nodes were created. */
function olderState(exported: string): string {
  const state = parseState(exported);
  const { resources } = state.deployment;
  const isYounger = ({ urn }: StateResource): boolean =>
    urn.includes("machine/bootstrap:Bootstrap::") ||
    urn.includes(`::${newerNode}`) ||
    (/:(Server|PrimaryIp)::/.test(urn) && urn.includes(`::${newerServer}`)) ||
    (/(VmLegacy|ConfigurationApply)::/.test(urn) && urn.endsWith(`::${oldNode}`));
  const removed = new Set<unknown>(resources.filter(isYounger).map(({ urn }) => urn));
  const kept = resources.filter(({ urn }) => !removed.has(urn));
  // Dependencies are lists of URNs.
  const text = JSON.stringify(kept, (_, value: unknown) =>
    Array.isArray(value) ? value.filter((item) => !removed.has(item)) : value,
  );
  const deployment = { ...state.deployment, resources: JSON.parse(text) as unknown };
  return JSON.stringify({ ...state, deployment });
}

/** Follows the runbooks of a lost state, and of a machine that belongs to another cluster. */
async function restore(context: DrillContext, exported: string): Promise<void> {
  const { lab } = context.stage;
  const terminal = await Terminal.open(context, { NODE: oldNode });
  const copy = path.join(terminal.directory, "copy.json");
  writeFileSync(copy, olderState(exported), { mode: 0o600 });
  await terminal.run("lost-state#import");
  const powerOfServer = (): unknown =>
    powerEvents(lab.world).filter(({ name }) => name === newerServer);
  const power = powerOfServer();
  const { adopted, problems } = await recoverLab(lab);
  context.check(
    "'hybrid recover' imports resources that are newer than the backup",
    [adopted.map(({ urn }) => urn.split("::").at(-1) ?? "").sort(), problems],
    [["lab", newerNode, `${newerNode}-gpu`, oldNode, newerServer, `${newerServer}-ipv4`], []],
  );
  const { output } = await lab.upAgain();
  context.check(
    "'pulumi up' names the machine of another cluster, and the command that resets it",
    missingIn(output, `${oldNode} (`, "the machine belongs to another", "reset --graceful=false"),
    [],
  );
  context.check("'hybrid replace-node' replaces it", await replaceNode(terminal), "");
  await terminal.run("lost-state#up", {}, "yes\n");
  context.check("the imported server keeps its power", powerOfServer(), power);
  await checkNothingLeft(context, terminal);
}

export const identity: Declaration = {
  name: "identity",
  aliases: ["bootstrap-twice", "lost-state", "old-data"],
  description: "second bootstrap, state lost, VM of another cluster: it stays the same cluster",
  tools: ownerTools,
  follows: "faults",
  run: async (context) => {
    const { lab } = context.stage;
    const cluster = await context.step("every pod is ready", () => context.stage.cluster());
    const before = await identityOf(context, cluster);
    const api = new MachineApi(lab.world, machineVendors(lab.world));
    const { ca, crt, key } = await talosconfigOf(context);
    const client = { caCertificate: ca, clientCertificate: crt, clientKey: key };
    const target = (name: string): Target => {
      const node = cluster.addressOf(name);
      return { node, endpoint: node, client };
    };
    await context.step("etcd is bootstrapped again", () =>
      bootstrapAgain(context, api, target("lab-vps-cp-1")),
    );
    await context.step("a VM belongs to another cluster", () =>
      giveToOtherCluster(api, target(oldNode)),
    );
    const { output: exported } = await lab.pulumi(["stack", "export"]);
    await context.step("the state is lost", () => loseState(context));
    await context.step("an old backup is restored", () => restore(context, exported));
    await context.step("every pod is ready again", () => context.stage.cluster());
    context.check("it is the same cluster", await identityOf(context, cluster), before);
    context.check("the state matches the vendors", await disagreements(lab), []);
  },
};
