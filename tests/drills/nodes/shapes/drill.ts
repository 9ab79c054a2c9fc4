import { desiredOf } from "../../../../simulation/desired";
import { machineVendors } from "../../../../simulation/machineVendors";
import { networkSettings } from "../../../../simulation/network/network";
import { Outages } from "../../../../simulation/outages";
import { runHaManager } from "../../../../simulation/proxmox/haManager";
import { changeSetting, setting } from "../../../../simulation/settings";
import { exampleNames, exampleText } from "../../../support/examples";
import type { Cluster } from "../../grounds/cluster/cluster";
import type { Declaration } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { isUnchanged } from "../../../../lab/lab";
import { type ClusterView, clusterView } from "../../../../lab/summary/clusterView";
import { supervisorStatus } from "../../../../lab/supervisor/control";
import { type Loss, lossesOf } from "./losses";
import { entryOf, observe, probe } from "./observation";
import { checkHealthy, checkLostNodes } from "./status";

/** Waits until Kubernetes has noticed which nodes are gone. Undefined if the control plane has stopped. */
async function noticed(context: DrillContext, cluster: Cluster): Promise<ClusterView | undefined> {
  const { world, directory } = context.stage.lab;
  let view: ClusterView | undefined;
  await context.eventually("Kubernetes has noticed it", true, async () => {
    const desired = desiredOf(world, machineVendors(world));
    if (desired.cluster?.etcdHasQuorum !== true) {
      view = undefined;
      return supervisorStatus(directory)?.phase === "noQuorum";
    }
    view = await clusterView(cluster.client());
    const alive = desired.nodes.filter(({ isAlive }) => isAlive).map(({ name }) => name);
    return (
      view.nodes.every(({ name, isReady }) => isReady === alive.includes(name)) &&
      view.workloads.every(({ readyOn }) => readyOn.every((node) => alive.includes(node)))
    );
  });
  return view;
}

async function takeAway(context: DrillContext, loss: Loss, printed = "no line"): Promise<void> {
  const { world } = context.stage.lab;
  const cluster = await context.stage.cluster();
  const [before, entry] = [await clusterView(cluster.client()), await entryOf(cluster.client())];
  const outages = new Outages(world);
  const controlPlanes = before.nodes.filter(({ role }) => role === "control plane");
  const isApiOnVps = controlPlanes.some(({ site }) => site === "vps");
  if (isApiOnVps && loss.outages.some(({ kind }) => kind === "linkDown")) {
    // The administrator connects from outside, with the same public address.
    const address = setting(world, networkSettings.homeAddress, "");
    changeSetting(world, networkSettings.operatorAddress, address);
  }
  for (const outage of loss.outages) outages.begin(outage);
  const now = await noticed(context, cluster);
  if (now !== undefined) await checkLostNodes(context, cluster, now);
  const seen = await observe({ world, cluster, entry, before, now });
  // Beside an API on VPS, the preview leaves out their pods.
  const shown = seen.filter((part) => !(isApiOnVps && part.startsWith("VPS pods")));
  context.check(`the lab shows "${printed}"`, shown.join("; "), printed);

  const sites = context.stage.lab.adopted?.sites;
  if (loss.outages.some(({ kind }) => kind === "hostDown") && sites?.home.proxmox.ha === true) {
    runHaManager(world);
    await context.stage.cluster();
    context.check(
      "HA has restarted the VMs",
      await cluster.writableOn(),
      cluster.named(({ role }) => role === "controlplane"),
    );
  }
  changeSetting(world, networkSettings.operatorAddress, null);
  outages.endAll();
  runHaManager(world);
  await context.stage.cluster();
}

/** An example shows its applications as a comment. */
export const withApps = (text: string): string => text.replace(/# *(?=hybrid:apps:)/, "");

/** Makes the application of an example public, and then takes it back. */
async function switchAccess(context: DrillContext, text: string): Promise<void> {
  const { lab } = context.stage;
  for (const [access, expected] of [
    ["public", { isWarned: true, routes: 1, proxies: 0 }],
    ["home", { isWarned: false, routes: 0, proxies: 1 }],
  ] as const) {
    lab.configure(lab.adopt(text.replace("access: home", `access: ${access}`)));
    const { code, output } = await lab.up();
    context.check(`the update to ${access} succeeds`, code === 0 || output, true);
    const client = (await context.stage.cluster()).client();
    const routes = await client.list("gateway.networking.k8s.io/v1", "HTTPRoute");
    const daemons = await client.list("apps/v1", "DaemonSet");
    const seen = {
      isWarned: output.includes("becomes public"),
      routes: routes.filter(({ metadata }) => metadata["namespace"] !== "gateway").length,
      proxies: daemons.filter(({ metadata }) => metadata.name === "home-proxy").length,
    };
    context.check("warning, route and proxy", seen, expected);
  }
}

/** Deploys a stack file, and compares each loss with its failure impact. */
export async function surviveLosses(context: DrillContext, text: string): Promise<Cluster> {
  const { stage } = context;
  const { lab } = stage;
  const cluster = await context.step("deployment with the policy pack", () =>
    stage.cluster(lab.adopt(text)),
  );
  const survival = await context.step("a preview after a refresh", async () => {
    const refresh = await lab.pulumi(["refresh", "--yes", "--skip-preview"]);
    context.check("the refresh succeeds", refresh.code === 0 || refresh.output, true);
    const preview = ["preview", "--expect-no-changes", ...lab.forOperators.policies];
    const { code, output } = await lab.pulumi(preview);
    context.check("it shows no change", (code === 0 && isUnchanged(output)) || output, true);
    return (await lab.outputs())["survival"] as Readonly<Record<string, string>>;
  });
  await checkHealthy(context, cluster);
  await cluster.client().apply(probe, { manager: "drill" });
  const losses = lossesOf(cluster.named().map((node) => cluster.machine(node)));
  context.check(
    "the failure impact has a line for each loss",
    Object.keys(survival).sort(),
    [...new Set(losses.map(({ line }) => line))].sort(),
  );
  for (const loss of losses) {
    await context.step(`without ${loss.title}`, () => takeAway(context, loss, survival[loss.line]));
  }
  return cluster;
}

async function runShape(context: DrillContext, example: string): Promise<void> {
  const text = withApps(exampleText(example));
  await surviveLosses(context, text);
  if (!text.includes("access: home")) return;
  await context.step("another access", () => switchAccess(context, text));
}

/** A drill for each stack file in `examples/`. */
export const shapeDrills: readonly Declaration[] = exampleNames.map((name) => ({
  name: `shape-${name}`,
  description: `the example '${name}' loses each node, host and site, with the impact that its preview prints`,
  tools: ["cluster"],
  group: "shapes",
  run: (context) => runShape(context, name),
}));
