import { passphraseFile } from "../../../../cli/stack/passphrase";
import { listEtcdMembers } from "../../../../components/talosNode/gate/etcdMembers";
import { run } from "../../grounds/daemons/command";
import { stack } from "../../harness/owner";
import { choosePlugins } from "../../harness/pluginChoice";
import { checkEnd } from "../../harness/hybrid";
import { clientsOf, type Context, eventually, expectWholeCluster } from "./checks";
import { ownEndpoints, partialTimeouts, withInputs } from "./earlierReleases";
import { init, up, upArguments } from "./project";
import { bootWithVm, runOperators } from "./standIns";

async function failedDeployment(context: Context): Promise<void> {
  const { owner, nodes } = context.stage;
  const end = await withInputs(owner, partialTimeouts, () => owner.hybrid(upArguments));
  checkEnd(context, end, 1, "does not byte-for-byte match");
  context.check("the node has taken its config", nodes[0].machineConfig !== undefined, true);
}

async function firstDeployment(context: Context): Promise<void> {
  const { owner, nodes } = context.stage;
  if (process.argv.includes("--stopped")) {
    await context.step("'hybrid up' with the inputs of 0.5.0", () => failedDeployment(context));
  }
  await context.step("hybrid up", async () => {
    const output = await (process.argv.includes("--release")
      ? withInputs(owner, ownEndpoints, () => up(context))
      : up(context));
    context.measure("its output", `\n${output}`);
    const ready = output.match(/ {2}ready +(controlplane|worker) /g)?.length;
    context.check("nodes that it shows as ready", ready, nodes.length);
  });
}

/** Only a worker waits long enough for this query: the plugin configures a control plane at once. */
async function expectMaintenanceMode(context: Context): Promise<void> {
  const { lastNode, controlPlanes } = context.stage;
  if (controlPlanes.includes(lastNode)) return;
  const { talos } = await clientsOf(context.stage);
  await eventually(
    context,
    "the gate's client sees maintenance mode",
    "foreign machine",
    async () => (await listEtcdMembers(lastNode.address, talos)).kind,
  );
}

export async function join(context: Context): Promise<void> {
  const { stage: cluster } = context;
  const links = (await run("ip", ["route"])).match(/^default|(?<= dev )\S+/gm);
  context.check("links with a route", [...new Set(links)], ["nodes"]);
  choosePlugins(context, cluster.owner.env["PULUMI_HOME"] ?? "", { talos: "model" });
  await context.step("hybrid init", () => init(context));
  await Promise.all([
    firstDeployment(context),
    runOperators(context).then(() => expectMaintenanceMode(context)),
    ...cluster.nodes.map((node) => bootWithVm(context, node)),
  ]);
  await context.step("the cluster is complete", async () => {
    await expectWholeCluster(context);
    const [beforeBootstrap = ""] = cluster.nodes[0].console().split("bootstrap request received");
    context.check("etcd waits", beforeBootstrap.includes("service[etcd](Running)"), false);
    for (const node of cluster.nodes) {
      const isNew = node.console().includes("entering maintenance service");
      context.check(`${node.name} has started in maintenance mode`, isNew, true);
      const query = ["get", "members", "--output=jsonpath={.metadata.id}"];
      const found = await cluster.talosctl(node, ...query);
      context.check(`members that ${node.name} has discovered`, found, node.name);
    }
  });
}

export async function again(context: Context): Promise<void> {
  const requests = (): readonly number[] =>
    context.stage.nodes.map(({ applyModes }) => applyModes.length);
  const before = requests();
  await up(context, `${stack}: no changes`);
  context.check("machine configs that each node has got", requests(), before);
}

export async function refresh(context: Context): Promise<void> {
  const { owner } = context.stage;
  const env = { PULUMI_CONFIG_PASSPHRASE_FILE: passphraseFile(owner.project, stack) };
  checkEnd(
    context,
    await owner.shell(`pulumi refresh --stack ${stack} --yes`, env),
    0,
    "unchanged",
  );
  await again(context);
  await expectWholeCluster(context);
}
