import { globSync, readFileSync } from "node:fs";
import type { ChildProcess } from "node:child_process";
import { fileURLToPath } from "node:url";
import type { YAMLSeq } from "yaml";
import { defaultVersions } from "../../catalog/images";
import { parseSheet } from "../../cli/backups/sheet/sheet";
import { textAt } from "../../config/base/json";
import { enginesOf } from "../../lab/supervisor/labProcesses";
import { HetznerCloud } from "../../simulation/hetzner/cloud";
import { disableProtections } from "../../simulation/hetzner/protection";
import { deleteServer } from "../../simulation/hetzner/servers";
import { ProxmoxCluster } from "../../simulation/proxmox/cluster";
import { stopVm } from "../../simulation/proxmox/vmPower";
import { deleteVm } from "../../simulation/proxmox/vms";
import {
  agree,
  deployFirst,
  type Estate,
  initStack,
  killCommand,
  objectsOf as liveObjects,
  withEstate,
} from "../grounds/cluster/estate";
import { up } from "../grounds/cluster/home";
import {
  addChart,
  type ChartServer,
  chartVersion,
  emptyChartCache,
  folderOf,
  withChartServer,
} from "../grounds/ownCode/charts";
import { plainResource, resource, writeProgram } from "../grounds/ownCode/program";
import {
  containers,
  objectsOf,
  valuesOf,
  type Workload,
  workloadTemplate,
} from "../grounds/ownCode/workloads";
import { backupTools, type Declaration } from "../harness/declaration";
import type { DrillContext } from "../harness/drill";
import { checkEnd, requireEnd } from "../harness/hybrid";
import { type Owner, stack, type Typed } from "../harness/owner";
import { findingsIn, summaryFile, summaryOf } from "./summary";

interface Bench {
  readonly context: DrillContext;
  readonly owner: Owner;
  readonly charts: ChartServer;
  readonly sheet: string;
}

const [chart, worker] = ["workload", "main-home-1"];
const formerKubernetes = defaultVersions.kubernetes.replace(/\d+$/, "0");

const atHome = { kind: "Deployment", replicas: 1, podSite: "home", volumeSite: "home" } as const;
const login: Workload = { ...atHome, name: "login", container: containers.authentik, gib: 1 };
const notes: Workload = { ...login, name: "notes", container: containers.unknown };
/** Exceeds the default number, size and budget of Hetzner's volumes. */
const archive: Workload = {
  name: "archive",
  kind: "StatefulSet",
  replicas: 4,
  container: containers.unknown,
  podSite: "vps",
  volumeSite: "vps",
  gib: 10,
};

const plain = (workload: Workload): readonly string[] =>
  objectsOf(workload).map((object) => plainResource(workload.name, object));

const release = (workload: Workload, source: object = { chart: folderOf(chart) }): string =>
  resource("k8s.helm.v3.Release", workload.name, {
    ...source,
    name: workload.name,
    namespace: "default",
    values: valuesOf(workload),
  });

/** The price table has no price for it. */
const server = (name: string): string =>
  resource(
    "hcloud.Server",
    name,
    { name, serverType: "cpx51", location: "hil", image: "debian-12" },
    "{ provider: providers.hetzner }",
  );

const harmless = (name: string): string =>
  resource("k8s.core.v1.ConfigMap", name, { metadata: { name, namespace: "default" } });

interface Edit {
  readonly login?: Workload;
  readonly archive?: Workload;
  readonly added?: readonly string[];
}

/** Without an edit, release 0.7.0 accepted this code. */
function writeCode({ owner, charts }: Bench, edit: Edit = {}): void {
  const repositoryOpts = { repo: `http://${charts.host}` };
  writeProgram(owner, [
    ...plain(edit.login ?? login),
    server("builder"),
    release(edit.archive ?? archive),
    release(notes, { chart, version: chartVersion, repositoryOpts }),
    ...(edit.added ?? []),
  ]);
}

function setKubernetes(owner: Owner, version: string): void {
  owner.edit((file) => {
    file.setIn(["config", "hybrid:cluster", "kubernetesVersion"], version);
  });
}

function makeMandatory(owner: Owner, ...rules: readonly string[]): void {
  owner.edit((file) => {
    for (const rule of rules) file.setIn(["config", "hybrid:policy", "rules", rule], "mandatory");
  });
}

/** One control plane on a VPS, and one worker at home. */
async function deployTwoNodes(estate: Estate, owner: Owner): Promise<void> {
  await initStack(estate, owner, { shape: "hybrid", sections: {} });
  owner.edit((file) => {
    const nodes = file.getIn(["config", "hybrid:nodes"]) as YAMLSeq;
    nodes.items = [nodes.items[0], nodes.items.at(-1)];
  });
  setKubernetes(owner, formerKubernetes);
  await deployFirst(estate, owner);
}

function plainUpdate({ owner, sheet }: Bench, options = ""): Promise<Typed> {
  const { passphrase } = parseSheet(readFileSync(sheet, "utf8"));
  const command = `pulumi up --stack ${stack} --yes --skip-preview ${options}`;
  return owner.shell(command, { PULUMI_CONFIG_PASSPHRASE: passphrase });
}

async function deployWithoutPack(bench: Bench): Promise<void> {
  await addChart(bench.owner, chart, workloadTemplate);
  writeCode(bench);
  requireEnd(bench.context, await plainUpdate(bench), 0);
  await checkPods(bench);
}

function checkPods({ context, owner }: Bench): Promise<void> {
  const expected = [login, notes, archive].map(({ name, replicas }) => [name, replicas]);
  return context.eventually("running pods", expected, async () => {
    const apps = (await liveObjects(owner, "Pod"))
      .filter((pod) => textAt(pod, "status", "phase") === "Running")
      .map((pod) => textAt(pod, "metadata", "labels", "app"));
    return expected.map(([name]) => [name, apps.filter((app) => app === name).length]);
  });
}

/** Checks the exit code of a live preview, and that one section of its verdict has these findings. */
async function checkPreview(
  { context, owner }: Bench,
  code: number,
  expected: readonly RegExp[],
): Promise<void> {
  checkEnd(context, await owner.hybrid(["preview", "--live", "--summary", summaryFile]), code);
  const findings = findingsIn(summaryOf(owner), code === 0 ? "Advisories" : "Violations").map(
    ({ rule, message }) => `${rule}: ${message}`,
  );
  for (const pattern of expected)
    context.check(pattern.source, findings.some((text) => pattern.test(text)) || findings, true);
}

const tolerated = (subject: string, rule: string): RegExp =>
  RegExp(`^tolerated-violations-are-listed: .*${subject}.* ${rule} does not refuse this`);

async function unchangedCode(bench: Bench): Promise<void> {
  const { context, owner } = bench;
  writeCode(bench, { added: [harmless("first")] });
  await checkPreview(bench, 0, [
    tolerated("default/login", "critical-services-stay-on-vps"),
    tolerated("builder': has no price", "monthly-cost-is-within-budget"),
    tolerated("default/archive': has 40 GiB", "heavy-services-stay-at-home"),
    /^volumes-are-counted: .*raises the program to 4 Hetzner volumes/,
    /^charts-are-known: release 'notes'.*503/,
  ]);
  requireEnd(context, await owner.hybrid(up(true)), 0, "tolerated-violations-are-listed");
  const maps = (await liveObjects(owner, "ConfigMap")).map(({ metadata }) => metadata.name);
  context.check("another change is deployed", maps.includes("first"), true);
}

async function changedCode(bench: Bench): Promise<void> {
  const { context, owner } = bench;
  writeCode(bench, {
    login: { ...login, container: { ...containers.authentik, args: ["worker"] } },
    archive: { ...archive, replicas: 5 },
    added: [server("second"), ...plain({ ...login, name: "second" })],
  });
  await checkPreview(bench, 1, [
    /^critical-services-stay-on-vps: Deployment 'default\/login'/,
    /^critical-services-stay-on-vps: Deployment 'default\/second'/,
    /^monthly-cost-is-within-budget: server 'second': has no price/,
    /^heavy-services-stay-at-home: .*default\/archive': has 50 GiB/,
    /^hetzner-volumes-are-capped: .*raises the program to 5 Hetzner volumes/,
  ]);
  checkEnd(context, await owner.hybrid(up(true)), 1, "server 'second': has no price");
  const servers = new HetznerCloud(context.stage.lab.world).all("server").map(({ name }) => name);
  context.check("the second server is ordered", servers.includes("second"), false);
}

/** Kills an update while it has the lock of the state. */
async function killUpdate(bench: Bench): Promise<void> {
  const { context, owner } = bench;
  writeCode(bench, { added: [harmless("second")] });
  const cwd = fileURLToPath(owner.env["PULUMI_BACKEND_URL"] ?? "");
  const isLocked = (): boolean => globSync(".pulumi/locks/**/*.json", { cwd }).length > 0;
  let command: ChildProcess | undefined;
  const end = owner.hybrid(up(true), { onStart: (child) => (command = child) });
  await context.eventually("the state is locked", true, isLocked);
  if (command) killCommand(command);
  requireEnd(context, await end, 137);
  await context.eventually("engines", [], () => enginesOf(context.stage.lab.directory));
}

/** The sums of the volumes now stop an ordinary preview. So the later commands pass only because of what they are. */
async function mandatorySums(bench: Bench): Promise<void> {
  await checkPreview(bench, 1, [/^volumes-are-counted: .*4 Hetzner volumes/]);
  const end = await plainUpdate(bench, "--policy-pack policies");
  requireEnd(bench.context, end, 0, "because the update has ended");
}

/** Runs a command that loads the pack. */
async function checkCommand(bench: Bench, args: readonly string[], text: string): Promise<void> {
  const { context, owner, charts } = bench;
  charts.requests.length = 0;
  requireEnd(context, await owner.hybrid(args, { at: agree }), 0, text);
  context.check("the pack has tried the download", charts.requests.length > 0, true);
  await checkPods(bench);
}

async function upgrade(bench: Bench): Promise<void> {
  const { context, owner } = bench;
  setKubernetes(owner, defaultVersions.kubernetes);
  await checkCommand(bench, ["upgrade"], defaultVersions.kubernetes);
  const nodes = await liveObjects(owner, "Node");
  const versions = new Set(
    nodes.map((node) => textAt(node, "status", "nodeInfo", "kubeletVersion")),
  );
  context.check("the versions of the kubelets", [...versions], [defaultVersions.kubernetes]);
}

async function restoreWorker(bench: Bench): Promise<void> {
  const proxmox = new ProxmoxCluster(bench.context.stage.lab.world);
  for (const { vmId } of proxmox.all("vm")) {
    stopVm(proxmox, vmId);
    deleteVm(proxmox, vmId, { destroysUnreferencedDisks: false });
  }
  await checkCommand(bench, ["restore"], `${stack}: restored`);
}

/** The state then lacks the objects of the code. The new cluster needs the chart, so its repository is up again. */
async function restoreCluster(bench: Bench): Promise<void> {
  const cloud = new HetznerCloud(bench.context.stage.lab.world);
  disableProtections(cloud);
  for (const { id, name } of cloud.all("server")) if (name !== "builder") deleteServer(cloud, id);
  bench.charts.isDown = false;
  await checkCommand(bench, ["restore"], `${stack}: restored`);
}

async function destroy({ context, owner }: Bench): Promise<void> {
  const { world } = context.stage.lab;
  checkEnd(context, await owner.hybrid(["destroy", "--confirm", stack]), 0);
  const machines = [
    ...new HetznerCloud(world).all("server"),
    ...new ProxmoxCluster(world).all("vm"),
  ];
  context.check("servers and VMs", machines.length, 0);
}

async function run(estate: Estate): Promise<void> {
  const { context, sheet } = estate;
  const owner = estate.newLaptop();
  await context.step("a cluster of two nodes", () => deployTwoNodes(estate, owner));
  await withChartServer(owner, async (charts) => {
    const bench = { context, owner, charts, sheet };
    await context.step("the code is deployed without the pack", () => deployWithoutPack(bench));
    charts.isDown = true;
    emptyChartCache(owner);
    makeMandatory(owner, "heavy-services-stay-at-home");
    await context.step("unchanged violations pass", () => unchangedCode(bench));
    await context.step("changed and new violations are refused", () => changedCode(bench));
    await context.step("an update is killed", () => killUpdate(bench));

    makeMandatory(owner, "charts-are-known", "placement-is-checked", "volumes-are-counted");
    await context.step("hybrid recover", async () => {
      requireEnd(context, await owner.hybrid(["recover"]), 0, "removed the lock");
    });
    await context.step("what stops a preview fails no update", () => mandatorySums(bench));
    await context.step("hybrid upgrade", () => upgrade(bench));
    await context.step("hybrid replace-node", () =>
      checkCommand(bench, ["replace-node", worker], `${worker} is replaced`),
    );
    await context.step("the restore of the worker", () => restoreWorker(bench));
    await context.step("the restore of the cluster", () => restoreCluster(bench));
    charts.isDown = true;
    emptyChartCache(owner);
    await context.step("hybrid destroy", () => destroy(bench));
  });
}

export const toleratedDrill: Declaration = {
  name: "tolerated",
  description:
    "deployed violations and a chart repository that is down stop no update, recover, upgrade, replace-node, restore or destroy",
  tools: [...backupTools, "etcdctl"],
  run: (context) => withEstate(context, run),
};
