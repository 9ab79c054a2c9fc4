import { messageOf } from "../../../base/messageOf";
import { failureImpact } from "../../../config/model/cluster/failureImpact";
import { topologyOf } from "../../../config/model/nodes/topology";
import type { NodeSettings } from "../../../config/sections/settings";
import { networkSettings } from "../../../simulation/network/network";
import { Outages } from "../../../simulation/outages";
import { changeSetting } from "../../../simulation/settings";
import { uidOf } from "../../../lab/kubernetes/apiObject";
import { clusterView } from "../../../lab/summary/clusterView";
import type { Cluster } from "../grounds/cluster/cluster";
import { type Declaration, ownerTools } from "../harness/declaration";
import type { DrillContext } from "../harness/drill";
import { remoteAdminAddress } from "../grounds/cluster/stage";
import { Terminal } from "../grounds/cluster/terminal";

/** A step of a runbook, and what it prints. */
type Follow = readonly (readonly [step: string, prints: RegExp])[];

interface Loss {
  readonly name: string;
  readonly description: string;
  readonly follows: string;
  /** Nodes that lose power. If absent, the link between the sites fails instead. */
  readonly isLost?: (node: NodeSettings) => boolean;
  readonly during?: Follow;
  readonly afterwards?: Follow;
}

const isHome = ({ site }: NodeSettings): boolean => site === "home";
const isVps = ({ site }: NodeSettings): boolean => site === "vps";
const everyNodeIsReady = /^(?![^]* NotReady )[^]* Ready /;

const cases: readonly Loss[] = [
  {
    name: "lose-vps",
    follows: "again",
    description: "one VPS fails: quorum, API, ingress and DNS stay on the other, and it returns",
    isLost: ({ name }) => name === "lab-vps-cp-0",
    during: [
      ["lose-vps#other-way-in", /^lab-vps-cp-0 +NotReady/m],
      ["lose-vps#describe", /lab-vps-cp-0/],
    ],
    afterwards: [["lose-vps#look", everyNodeIsReady]],
  },
  {
    name: "lose-both-vps",
    follows: "renew",
    description: "both VPS fail: no quorum, no API, no ingress; pods at home keep running",
    isLost: isVps,
    during: [
      ["lose-both-vps#servers", /lab-vps-cp-0/],
      ["lose-both-vps#no-leader", /no leader/],
    ],
    afterwards: [
      ["lose-both-vps#look", everyNodeIsReady],
      ["lose-both-vps#back", everyNodeIsReady],
    ],
  },
  {
    name: "lose-home",
    follows: "lose-vps",
    description: "every VM at home fails: quorum, ingress and DNS stay on the VPS, home pods wait",
    isLost: isHome,
    during: [
      ["lose-home#look", /^lab-pve-cp-0 +NotReady/m],
      ["lose-home#waiting-pods", /Pending/],
    ],
    afterwards: [["lose-home#look-again", everyNodeIsReady]],
  },
  {
    name: "lose-home-control-plane",
    follows: "lose-both-vps",
    description: "the control plane at home fails: quorum on the VPS, and no pod at home moves",
    isLost: ({ name }) => name === "lab-pve-cp-0",
  },
  {
    name: "cut-link",
    follows: "lose-home-control-plane",
    description:
      "the link between the sites fails: the VPS keep the quorum, and home rejects changes",
  },
];

/** What the API server reports, in the terms of the output `survival`. */
async function observed(cluster: Cluster): Promise<unknown> {
  const { nodes, workloads } = await clusterView(cluster.client());
  const readyOn = (name: RegExp): readonly string[] =>
    workloads
      .filter((workload) => name.test(workload.name))
      .flatMap((workload) => workload.readyOn)
      .sort();
  const vps = cluster.named(isVps);
  return {
    notReady: nodes.flatMap(({ name, isReady }) => (isReady ? [] : [name])).sort(),
    writableOn: await cluster.writableOn(),
    ingressOn: readyOn(/^cilium-envoy$/).filter((node) => vps.includes(node)),
    dnsOn: readyOn(/^pdns-lab-vps-/),
    galeraOn: readyOn(/^galera$/),
  };
}

/** Pods that a loss elsewhere must neither move nor restart. */
const podsAtHome = async (cluster: Cluster): Promise<readonly string[]> =>
  (await cluster.client().list("v1", "Pod", { namespace: "csi-proxmox" })).map(uidOf).sort();

async function follow(
  context: DrillContext,
  terminal: Terminal,
  steps: Follow = [],
): Promise<void> {
  for (const [step, prints] of steps) {
    await context.eventually(`${step} prints ${prints.source}`, true, async () => {
      // Without a quorum a command fails, and its error is what the runbook describes.
      const output = await terminal.run(step).catch(messageOf);
      return prints.test(output) || output;
    });
  }
}

async function lose(context: DrillContext, { isLost, during, afterwards }: Loss): Promise<void> {
  const { world } = context.stage.lab;
  const outages = new Outages(world);
  const cluster = await context.step("every pod is ready", () => context.stage.cluster());
  const [NODE = "", OTHER = ""] = cluster.named(isVps);
  const terminal = await Terminal.open(context, {
    NODE,
    OTHER,
    OTHER_ADDRESS: cluster.addressOf(OTHER),
    LEFT_ADDRESS: cluster.addressOf("lab-pve-cp-0"),
  });
  const homePods = await podsAtHome(cluster);
  const lost = isLost === undefined ? [] : cluster.named(isLost);
  const away = isLost === undefined ? cluster.named(isHome) : lost;
  const expected = failureImpact(
    { nodes: cluster.nodes },
    { nodes: lost, siteLink: isLost === undefined },
  );

  await context.step("the loss", async () => {
    if (isLost === undefined) {
      changeSetting(world, networkSettings.operatorAddress, remoteAdminAddress);
      outages.begin({ kind: "linkDown" });
    }
    for (const node of lost) {
      outages.begin({ kind: "machineDown", machine: cluster.machine(node).id });
    }
    if (expected.etcdHasQuorum) {
      const { writableOn, ingressOn, dnsOn } = expected;
      const galeraOn = topologyOf({ nodes: cluster.nodes }).quorum.flatMap(({ name }) =>
        away.includes(name) ? [] : [name],
      );
      await context.eventually(
        "the failure impact matches the stack output 'survival'",
        { notReady: [...away].sort(), writableOn, ingressOn, dnsOn, galeraOn: galeraOn.sort() },
        () => observed(cluster),
      );
    }
    changeSetting(world, networkSettings.operatorAddress, null);
    const reachable = isLost === undefined ? [] : expected.writableOn;
    await context.eventually("control planes that accept writes from home", reachable, () =>
      cluster.writableOn(),
    );
    await follow(context, terminal, during);
  });

  await context.step("the return", async () => {
    outages.endAll();
    await context.stage.cluster();
    await follow(context, terminal, afterwards);
    if (!away.includes("lab-pve-worker-0")) {
      context.check("pods at home were not replaced", await podsAtHome(cluster), homePods);
    }
  });
}

export const losses: readonly Declaration[] = cases.map((loss) => ({
  name: loss.name,
  description: loss.description,
  follows: loss.follows,
  tools: ownerTools,
  run: (context) => lose(context, loss),
}));
