import { readFileSync } from "node:fs";
import { failureImpact } from "../../../../config/model/cluster/failureImpact";
import { parseSettings } from "../../../../platform/stackFile/stackSettings";
import { cutHome, nft, reconnectHome } from "../../grounds/daemons/mesh/network";
import { drillAddress } from "../../grounds/realNode/network";
import { stack } from "../../harness/owner";
import type { Context } from "../talosCluster/checks";
import { expectMesh, expectNamed, expectQuorumOn, expectVerified } from "./checks";
import { startDiscovery, stopDiscovery } from "./discovery";
import { boot } from "./machines";
import { losing, powerOff, publicNetwork } from "./network";
import { brokenPairs, openToLan } from "./overlay";
import { isAtHome, isVps, shape, workers } from "./shape";

async function expectRecovery(context: Context): Promise<void> {
  await context.step("the tunnels return", () => expectMesh(context));
  await context.step("verify passes again", () => expectVerified(context, "kubespan", "etcd"));
}

export async function newAddress(context: Context): Promise<void> {
  await reconnectHome(publicNetwork.movedHome);
  await expectRecovery(context);
  const { nodes } = context.stage;
  await context.eventually("a server has the new address of its peers", true, async () =>
    (await context.stage.talosctl(nodes[0], "get", "kubespanpeerstatuses")).includes(
      `${publicNetwork.movedHome}:`,
    ),
  );
}

export async function cutLink(context: Context): Promise<void> {
  const { nodes, owner } = context.stage;
  const [servers, home] = [nodes.filter(isVps), nodes.filter(isAtHome)];
  const settings = parseSettings(readFileSync(`${owner.project}/Pulumi.${stack}.yaml`, "utf8"));
  const cause = "the link between the sites is down";
  // The workstation still reaches both sites.
  await losing(["iifname router ip protocol udp", "oifname router ip protocol udp"], async () => {
    const lines = await expectNamed(context, shape === "hybrid" ? nodes : servers, cause);
    await context.step("the failure impact of the plan", async () => {
      const { writableOn } = failureImpact(settings, { siteLink: true });
      await expectQuorumOn(context, writableOn);
      const voters = lines.flatMap((line) => /^ok etcd (\S+)/.exec(line)?.[1] ?? []);
      const wrong = voters.filter((name) => !writableOn.includes(name));
      context.check("members without a quorum that verify has passed", wrong, []);
      await expectMesh(context, home);
    });
  });
  await context.step("home has no internet", cutHome);
  const lines = await expectNamed(context, servers, cause);
  const judged = lines.filter((line) => /^(ok|problem) etcd \S+-vps-/.test(line));
  context.check("verdicts on the etcd of a server that does not respond", judged, []);
  await reconnectHome(publicNetwork.home);
  await expectRecovery(context);
}

/** The patch of docs/operate/network.md. */
async function routePastTunnels(context: Context): Promise<void> {
  const home = context.stage.nodes.filter(isAtHome);
  const patch = async (fields: object): Promise<void> => {
    const text = JSON.stringify({
      apiVersion: "v1alpha1",
      kind: "RoutingRuleConfig",
      name: "1000",
      ...fields,
    });
    for (const node of home)
      await context.stage.talosctl(
        node,
        "patch",
        "machineconfig",
        "--mode=no-reboot",
        "--patch",
        text,
      );
  };
  await patch({ dst: "10.250.0.0/24", table: "main" });
  await expectMesh(context, home);
  await patch({ $patch: "delete" });
}

export async function discoveryReturnsEmpty(context: Context): Promise<void> {
  const { nodes, lastNode } = context.stage;
  await context.step("the service is away", async () => {
    const failures = (): number => lastNode.console().split("hello failed").length;
    const before = failures();
    await stopDiscovery();
    await context.eventually("a node misses it", true, () => failures() > before);
    context.check("pod networks that lost each other", await brokenPairs(nodes), []);
    await expectVerified(context, "kubespan", "etcd");
  });
  await context.step("it is back without entries, and one node reaches it first", async () => {
    const others = `ip daddr ${publicNetwork.discovery} ip saddr != { ${lastNode.address}, ${drillAddress} }`;
    await nft(
      "router",
      `table inet late { chain wait { type filter hook forward priority 0; ${others} drop; }; }`,
    );
    await losing(["oifname discovery iifname != router"], async () => {
      await startDiscovery(context);
      const all = nodes.slice(0, -1).map(({ name }) => `${name} ${lastNode.name}`);
      await context.eventually("it loses all peers, also in the LAN", all, () =>
        brokenPairs(nodes),
      );
      await expectNamed(context, [lastNode], "does not reach the discovery service");
      if (shape === "entry") await routePastTunnels(context);
    });
    await nft("router", "delete table inet late");
  });
  await expectRecovery(context);
}

/** With all control planes at home, they restart too: they then work without their tunnels. */
export async function bootWithoutDiscovery(context: Context): Promise<void> {
  const { stage: cluster } = context;
  const { nodes, controlPlanes } = cluster;
  const worker = nodes.filter(({ name }) => workers.includes(name));
  const restarted = shape === "entry" ? nodes : worker;
  await stopDiscovery();
  await context.step("a power failure", async () => {
    for (const node of restarted) await powerOff(node);
    for (const node of restarted) await boot(cluster, node);
    await expectQuorumOn(
      context,
      controlPlanes.map(({ name }) => name),
    );
    await expectMesh(context, controlPlanes);
    context.check(
      "nodes that answer the workstation's VXLAN",
      await openToLan(controlPlanes.filter(isAtHome)),
      [],
    );
  });
  await expectNamed(context, worker, "'hello failed'");
  await startDiscovery(context);
  await expectRecovery(context);
}
