import { tcpError } from "../../../../cli/base/tcp";
import { publicCidrSetting } from "../../../../simulation/hetzner/addresses";
import { networkSettings } from "../../../../simulation/network/network";
import { changeSetting } from "../../../../simulation/settings";
import { seconds } from "../../grounds/daemons/command";
import { choosePlugins } from "../../harness/pluginChoice";
import { type Context, expectWholeCluster } from "../talosCluster/checks";
import { openVxlanAndClaims, withInputs } from "../talosCluster/earlierReleases";
import { initWith, up } from "../talosCluster/project";
import { runOperators } from "../talosCluster/standIns";
import { expectLimitedClaims } from "./allowances";
import { expectMesh, expectVerified } from "./checks";
import { nameDiscovery, startDiscovery } from "./discovery";
import { bootNewMachines } from "./machines";
import { buildSites, publicNetwork } from "./network";
import { brokenPairs, openToLan, podMtuBytes } from "./overlay";
import { isAtHome, isVps, shape } from "./shape";

/** One shape starts with the machine configs of 0.6.0, and takes the update. */
const startsOpen = shape === "entry";

const controlPlanesOf = ({ stage }: Context): readonly string[] =>
  stage.controlPlanes.map(({ name }) => name);

export async function join(context: Context): Promise<void> {
  const { stage: cluster } = context;
  const { lab, owner, nodes } = cluster;
  await buildSites();
  changeSetting(lab.world, publicCidrSetting, publicNetwork.servers);
  changeSetting(lab.world, networkSettings.homeAddress, publicNetwork.home);
  const patches = await nameDiscovery();
  await startDiscovery(context);
  choosePlugins(context, owner.env["PULUMI_HOME"] ?? "", { talos: "model" });
  const addresses = nodes.filter(isAtHome).map(({ address }) => address);
  const options = [
    "--shape",
    shape,
    "--addresses",
    addresses.join(),
    "--admin-cidr",
    publicNetwork.provider,
  ];
  await context.step("hybrid init", () => initWith(context, options, patches));
  await context.step("hybrid up", async () => {
    const deploy = (): Promise<string> => up(context);
    const [output] = await Promise.all([
      startsOpen ? withInputs(owner, openVxlanAndClaims(cluster.lastNode.name), deploy) : deploy(),
      bootNewMachines(cluster, nodes),
      runOperators(context, podMtuBytes),
    ]);
    context.measure("its output", `\n${output}`);
  });
  await context.step("the cluster is complete", async () => {
    await expectWholeCluster(context);
    await expectMesh(context);
    await expectLimitedClaims(
      context,
      startsOpen ? [cluster.lastNode.name] : controlPlanesOf(context),
    );
    for (const { name, address } of nodes.filter(isVps)) {
      const error = await tcpError(address, 10250, 3_000);
      context.check(`the firewall closes the kubelet of ${name}`, error !== undefined, true);
    }
  });
}

export async function verifyAll(context: Context): Promise<void> {
  const lines = await expectVerified(context, "kubespan", "etcd", "pods", "network");
  context.measure("its findings", `\n    ${lines.join("\n    ")}`);
  const full = lines.filter((line) =>
    line.includes(`every other node with packets of ${podMtuBytes} bytes`),
  );
  context.check(
    "nodes whose pods exchange packets of full size",
    full.length,
    context.stage.nodes.length,
  );
}

async function update(context: Context): Promise<void> {
  const { nodes } = context.stage;
  const before = nodes.map(({ applyModes }) => applyModes.length);
  const lost = new Set<string>();
  const deployment = up(context).then(() => true);
  do {
    // A busy machine can delay one packet.
    if ((await brokenPairs(nodes)).length === 0) continue;
    for (const pair of await brokenPairs(nodes)) lost.add(pair);
  } while (!(await Promise.race([deployment, seconds(2)])));
  context.check("pod networks that lost each other", [...lost], []);
  context.check(
    "machine configs that each node has got",
    nodes.map(({ applyModes }, index) => applyModes.slice(before[index])),
    nodes.map((node) => (isAtHome(node) ? ["auto(no_reboot)"] : [])),
  );
  await expectLimitedClaims(context, controlPlanesOf(context));
}

export async function vxlan(context: Context): Promise<void> {
  const home = context.stage.nodes.filter(isAtHome);
  const what = "nodes that answer the workstation's VXLAN";
  if (startsOpen) {
    context.check(
      `${what} in 0.6.0`,
      await openToLan(home),
      home.map(({ name }) => name),
    );
    await context.step("the tunnels work before the update", () => expectMesh(context));
    await context.step("the update", () => update(context));
  }
  context.check(what, await openToLan(home), []);
  await expectMesh(context);
}
