import { messageOf } from "../../../base/messageOf";
import { Faults } from "../../../simulation/faults";
import { HetznerCloud, revokedToken } from "../../../simulation/hetzner/cloud";
import { deleteServer, protectServer } from "../../../simulation/hetzner/servers";
import { Outages } from "../../../simulation/outages";
import { etcdEvents } from "../../../simulation/talos/records";
import type { Variables } from "../harness/runbooks/runCommands";
import type { Cluster } from "../grounds/cluster/cluster";
import { type Declaration, ownerTools } from "../harness/declaration";
import type { DrillContext } from "../harness/drill";
import { withStateBackups } from "../grounds/cluster/stateBackups";
import { Terminal } from "../grounds/cluster/terminal";
import { runReplaceNode } from "./upgrade/command";

export interface Replacement {
  readonly node: string;
  /** Options of the command that succeeds, such as `--lost`. */
  readonly switches?: readonly string[];
  /** What happens before the command that succeeds. */
  readonly prepare?: (context: DrillContext, terminal: Terminal, cluster: Cluster) => Promise<void>;
  /** More checks after it. */
  readonly verify?: (context: DrillContext, cluster: Cluster) => Promise<void>;
}

/** Runs `hybrid replace-node`. @returns its output if it fails, otherwise nothing */
export const replaceNode = (
  terminal: Terminal,
  values: Variables = {},
  answer = "yes",
): Promise<string> =>
  terminal.run("replace-control-plane#replace", values, `${answer}\n`).then(() => "", messageOf);

/** Runs the preview after a replacement. */
export async function checkNothingLeft(context: DrillContext, terminal: Terminal): Promise<void> {
  const report = await terminal.run("replace-control-plane#nothing-left");
  context.check("the preview shows no changes", report.includes(": no changes") || report, true);
}

function checkFailure(context: DrillContext, what: string, output: string, message: string): void {
  context.check(what, output.includes(message) ? message : output, message);
}

/** The state has a token that Hetzner rejects, and the stack file has a new one. */
async function renewToken(context: DrillContext, terminal: Terminal): Promise<void> {
  const { lab } = context.stage;
  const setToken = (token = ""): Promise<string> =>
    terminal.run("rotate-secrets#set-hetzner-token", {}, token);
  const storeTokens = (): Promise<string> => terminal.run("replace-lost-vps#store-tokens");
  await setToken(revokedToken);
  await storeTokens();
  checkFailure(
    context,
    "the token is refused",
    await replaceNode(terminal),
    "hybrid secret set hcloudToken",
  );
  await setToken(lab.secrets["hybrid:hcloudToken"]);
  checkFailure(
    context,
    "the token in the state is refused",
    await replaceNode(terminal),
    "the previous token, which is invalid",
  );
  await storeTokens();
}

const [firstVps, secondVps] = ["lab-vps-cp-0", "lab-vps-cp-1"] as const;

const healthyVps: Replacement = { node: firstVps };
const homeControlPlane: Replacement = { node: "lab-pve-cp-0" };
const worker: Replacement = {
  node: "lab-pve-worker-0",
  prepare: async (context, terminal) => {
    const output = await replaceNode(terminal, {}, "no");
    checkFailure(context, "the plan is to drain the node", output, "1. drain the node");
    checkFailure(context, "the command ends after a no", output, "Not confirmed");
  },
};
/** The node is removed by hand, and the first order of its server fails. */
const soldOutVps: Replacement = {
  node: firstVps,
  prepare: async (context, terminal) => {
    const run = (step: string): Promise<string> => terminal.run(`replace-control-planes#${step}`);
    for (const step of ["drain", "list-volumes", "give-up-volumes", "leave", "unprotect"])
      await run(step);
    await context.eventually("no volume is left on the disk", "", () => run("list-volumes"));
    const memberCount = async () => (await run("members")).match(/:2379/g)?.length;
    await context.eventually("two etcd members are left", 2, memberCount);
    const faults = new Faults(context.stage.lab.world);
    const fault = {
      vendor: "hetzner",
      operation: "create_server",
      kind: "stockExhausted",
    } as const;
    const id = faults.inject({ ...fault, times: "until removed" });
    const output = await replaceNode(terminal);
    faults.remove(id);
    checkFailure(context, "the order fails", output, "To continue: hybrid replace-node");
  },
};
const deadVps: Replacement = {
  node: firstVps,
  prepare: async (context, terminal, cluster) => {
    const machine = cluster.machine(firstVps).id;
    new Outages(context.stage.lab.world).begin({ kind: "machineDown", machine });
    await context.eventually("the others have a quorum", 0, () => cluster.etcd().margin);
    const output = await replaceNode(terminal, { NODE: secondVps });
    checkFailure(
      context,
      "the other VPS is not replaced",
      output,
      `etcd: ${firstVps} is not ready`,
    );
    await renewToken(context, terminal);
  },
};
const deletedVps: Replacement = {
  node: secondVps,
  prepare: async (context, _, cluster) => {
    const cloud = new HetznerCloud(context.stage.lab.world);
    const id = cloud.all("server").find(({ name }) => name === secondVps)?.id ?? 0;
    protectServer(cloud, id, { delete: false, rebuild: false });
    deleteServer(cloud, id);
    await context.eventually("the others have a quorum", 0, () => cluster.etcd().margin);
  },
};

/** IDs of the servers and VMs, and of the etcd members. */
const idsOf = (cluster: Cluster): ReadonlyMap<string, string> =>
  new Map([
    ...cluster.named().map((node) => [`machine ${node}`, cluster.machine(node).id] as const),
    ...cluster.etcd().members.map(({ name, id }) => [`etcd member ${name}`, id] as const),
  ]);

/** Replaces a node, and checks that nothing else has changed. */
export async function replace(
  context: DrillContext,
  cluster: Cluster,
  { node, switches, prepare, verify }: Replacement,
): Promise<void> {
  const { lab } = context.stage;
  const terminal = await Terminal.open(context, {
    NODE: node,
    NODE_ADDRESS: cluster.addressOf(node),
    OTHER_ADDRESS: cluster.addressOf(secondVps),
  });
  const before = idsOf(cluster);
  const eventCount = etcdEvents(lab.world).length;
  await prepare?.(context, terminal, cluster);
  const failure = await (switches === undefined
    ? replaceNode(terminal)
    : withStateBackups(context, () => runReplaceNode(context.stage, node, switches)).then(
        ({ code, output }) => (code === 0 ? "" : output),
      ));
  if (failure !== "") throw new Error(failure);
  await context.stage.cluster();
  await verify?.(context, cluster);
  await checkNothingLeft(context, terminal);
  const after = idsOf(cluster);
  context.check(
    "exactly this machine and its etcd member are new",
    [...before].flatMap(([name, id]) => (after.get(name) === id ? [] : [name])),
    [...before.keys()].filter((name) => name.endsWith(` ${node}`)),
  );
  const events = etcdEvents(lab.world).slice(eventCount);
  const withoutQuorum = events.filter(({ margin }) => margin < 0);
  context.check("etcd always had a quorum", withoutQuorum, []);
  const { deployment } = await lab.cli.state();
  const isProtected = deployment.resources.some(
    ({ urn, protect }) => protect && /:(Server|VmLegacy)::/.test(urn) && urn.endsWith(`::${node}`),
  );
  context.check("the new machine is protected", isProtected, true);
}

const drillOf = (
  declared: Pick<Declaration, "name" | "follows">,
  description: string,
  ...replacements: readonly Replacement[]
): Declaration => ({
  ...declared,
  description,
  tools: [...ownerTools, "etcdctl"],
  run: async (context) => {
    const cluster = await context.step("every pod is ready", () => context.stage.cluster());
    for (const replacement of replacements) {
      await context.step(`replace ${replacement.node}`, () =>
        replace(context, cluster, replacement),
      );
    }
  },
});

export const replacements: readonly Declaration[] = [
  drillOf(
    { name: "replace-worker", follows: "cut-link" },
    "a worker with volumes on its disk is drained and replaced",
    worker,
  ),
  drillOf(
    { name: "replace-control-plane", follows: "replace-worker" },
    "a VPS is drained, leaves etcd and is replaced; etcd always has a quorum",
    healthyVps,
  ),
  drillOf(
    { name: "replace-control-planes", follows: "replace-control-plane" },
    "the control plane at home is replaced, then a VPS whose server type is sold out",
    homeControlPlane,
    soldOutVps,
  ),
  drillOf(
    { name: "replace-lost-vps", follows: "replace-control-planes" },
    "a VPS never responds again, then the server of the other one is deleted: both are replaced",
    deadVps,
    deletedVps,
  ),
];
