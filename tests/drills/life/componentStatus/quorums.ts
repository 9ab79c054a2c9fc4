import type { Report } from "../../../../cli/health/status/report";
import { dnsNamespace } from "../../../../components/galeraDns/names";
import { accounts, clusterPort, vaultNamespace } from "../../../../components/vault/names";
import { serverLabels } from "../../../../components/vault/values";
import { type JsonObject, mergeJson, objectAt, textAt } from "../../../../base/json";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import { settingsInput } from "../../../support/settings";
import { objectsIn, renderProgram } from "../../grounds/program";
import type { RealNode } from "../../grounds/realNode/node";
import { becomesReady, type Context, outcomeOfJob } from "../../grounds/realNode/pods/podDrill";
import { vaultChartObjects } from "../../grounds/realNode/pods/vaultChart";
import { flavor, runAs } from "../../grounds/realNode/pods/vaultPod";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import type { Drill } from "../../harness/drill";
import { apartBy, galeraObjects } from "./galeraPods";
import { becomes, typed } from "./look";

const works = { vault: [], dns: [] };
const galeraPort = 4567;
const diskMiB = 300;

/** A pod of Galera or Vault. */
interface Member {
  readonly name: string;
  readonly pod: ApiObject;
  readonly node: RealNode;
}

async function membersIn({ stage }: Context, namespace: string): Promise<readonly Member[]> {
  const pods = await stage.pods(namespace, "statefulset.kubernetes.io/pod-name");
  return pods.flatMap((pod) => {
    const node = stage.nodes.find(({ name }) => name === textAt(pod, "spec", "nodeName"));
    return node ? [{ name: pod.metadata.name, pod, node }] : [];
  });
}

async function lastIn(context: Context, namespace: string): Promise<Member> {
  const member = (await membersIn(context, namespace)).at(-1);
  if (member === undefined) throw new Error(`the namespace ${namespace} has no pod on a node`);
  return member;
}

const scale = ({ stage }: Context, namespace: string, count: number): Promise<string> =>
  stage.kubectl("scale", "-n", namespace, "statefulset", "--all", `--replicas=${count}`);

async function deploy(context: Context): Promise<void> {
  const program = await renderProgram(settingsInput());
  const [release] = program.releasesOf(flavor.chart.release);
  const apart = { spec: { template: { spec: { affinity: apartBy(serverLabels(flavor)) } } } };
  const ofChart = vaultChartObjects(objectAt(release, "values", "server")).map((object) =>
    object["kind"] === "StatefulSet" ? (mergeJson(object, apart) as JsonObject) : object,
  );
  const ofVault = objectsIn([vaultNamespace], program.objectsOf("vault"));
  await context.stage.apply([...ofVault, ...ofChart, ...galeraObjects]);
  for (const count of [1, 2]) {
    await becomesReady(context, dnsNamespace, count);
    await scale(context, dnsNamespace, count + 1);
  }
  await context.eventually("Vault's job", "Complete", () => outcomeOfJob(context, vaultNamespace));
  await becomesReady(context, vaultNamespace, 3);
  await becomesReady(context, dnsNamespace, 3);
  await becomes(context, "the status", works, "working");
}

/** Types the command with which the step of a row begins. */
async function followStep({ stage }: Context, { platform }: Report, row: string): Promise<void> {
  const { problems = [] } = platform.find(({ name }) => name === row) ?? {};
  const { next = "" } = problems.find(({ impact }) => impact !== undefined) ?? {};
  const [, command = ""] = /^kubectl (.*?)\. /.exec(next) ?? [];
  await stage.kubectl(...command.split(" "));
}

async function seal(context: Context): Promise<void> {
  const [active] = await context.stage.pods(vaultNamespace, "openbao-active=true");
  await runAs(context, accounts.admin, "bao operator seal");
  const vault = [`degraded: ${active?.metadata.name} is sealed`];
  const report = await becomes(context, "the status", { vault }, "vaultSealed");
  await followStep(context, report, "vault");
  await becomesReady(context, vaultNamespace, 3);
  await becomes(context, "after the printed step", works);
}

/** Adds (`-A`) or deletes (`-D`) the rules with which a pod drops the packets of a port. */
async function filter({ pod, node }: Member, action: "-A" | "-D", port: number): Promise<void> {
  const script = `for net in /run/netns/*; do
    nsenter --net=$net ip address | grep -qF " ${textAt(pod, "status", "podIP")}/" || continue
    for side in dport sport; do nsenter --net=$net iptables ${action} INPUT -p tcp --$side ${port} -j DROP; done
  done`;
  await node.run("sh", "-ec", script);
}

async function cutLinks(context: Context): Promise<void> {
  const [servers, cut] = [
    await membersIn(context, vaultNamespace),
    await lastIn(context, dnsNamespace),
  ];
  const change = async (action: "-A" | "-D"): Promise<void> => {
    for (const server of servers) await filter(server, action, clusterPort);
    await filter(cut, action, galeraPort);
  };
  await change("-A");
  const expected = {
    vault: ["down: Vault is unsealed, but has no leader"],
    dns: [`degraded: ${cut.name} is cut off from the other Galera nodes`],
  };
  await becomes(context, "the status", expected, "linksCut");
  await change("-D");
  await becomes(context, "after the links are repaired", works);
}

async function loseNodes(context: Context): Promise<void> {
  const [, second, third] = context.stage.nodes;
  if (!second || !third) throw new Error("expected three nodes");
  const [servers, databases] = [
    await membersIn(context, vaultNamespace),
    await membersIn(context, dnsNamespace),
  ];
  const on = (members: readonly Member[], ...nodes: readonly RealNode[]): string =>
    members
      .filter(({ node }) => nodes.includes(node))
      .map(({ name }) => name)
      .join(" and ");
  const lost = (members: readonly Member[]): readonly string[] => [
    `degraded: ${on(members, third)} is lost: its volume is on ${third.name}, which does not respond`,
  ];
  await third.kill();
  await becomes(
    context,
    "with two of three",
    { vault: lost(servers), dns: lost(databases) },
    "memberLost",
  );

  await second.kill();
  const expected = {
    vault: [`down: Vault has lost its quorum with ${on(servers, second, third)}`],
    dns: [`down: Galera has no quorum, and has lost ${on(databases, second, third)}`],
  };
  await becomes(context, "with one of three", expected, "quorumLost");
  const { code, stdout } = await typed(context, "status");
  const runbooks = ["#two-vault-pods-are-lost", "#two-galera-nodes-are-lost"];
  context.check(
    "the whole command",
    [code, runbooks.filter((anchor) => stdout.includes(anchor))],
    [1, runbooks],
  );

  await second.start();
  await becomes(context, "after one has returned", { vault: lost(servers), dns: lost(databases) });
  await third.start();
  await becomes(context, "after both have returned", works);
}

/** Gives the last member an empty file system of its own, and replaces its pod. @returns its path on the node */
async function newDisk(
  context: Context,
  { name, pod, node }: Member,
  claim: string,
): Promise<string> {
  const { stage } = context;
  const namespace = textAt(pod, "metadata", "namespace");
  const volume = await stage.kubectl(
    "get",
    "-n",
    namespace,
    "pvc",
    `${claim}-${name}`,
    "-o=jsonpath={.spec.volumeName}",
  );
  const directory = await stage.kubectl("get", "pv", volume, "-o=jsonpath={.spec.local.path}");
  // The end of the old pod would unmount it again.
  await scale(context, namespace, 2);
  await stage.kubectl("wait", "-n", namespace, "pod", name, "--for=delete", "--timeout=2m");
  await node.run("mount", "-t", "tmpfs", "-o", `size=${diskMiB}m`, "disk", directory);
  await scale(context, namespace, 3);
  return directory;
}

async function fillDisks(context: Context): Promise<void> {
  const [server, database] = [
    await lastIn(context, vaultNamespace),
    await lastIn(context, dnsNamespace),
  ];
  const disks = [
    { ...server, directory: await newDisk(context, server, "data") },
    { ...database, directory: await newDisk(context, database, "storage") },
  ];
  const copies = [`starting: ${database.name} copies the data of the other Galera nodes`];
  await becomes(context, "a full state transfer", { dns: copies }, "stateTransfer");
  await becomesReady(context, dnsNamespace, 3);
  await becomesReady(context, vaultNamespace, 3);

  for (const { node, directory } of disks)
    await node.run(
      "sh",
      "-c",
      `dd if=/dev/zero of=${directory}/filler bs=1M count=${diskMiB} || true`,
    );
  const full = ({ name, node }: Member) => [
    `degraded: the disk of ${name} on ${node.name} is full`,
  ];
  await becomes(context, "the status", { vault: full(server), dns: full(database) }, "disksFull");
  for (const { node, directory } of disks) await node.run("rm", `${directory}/filler`);
  await becomes(context, "after what fills them is deleted", works);
}

export const quorums: Drill<RealNodeStage> = {
  name: "quorums",
  description: "each failure of Galera and OpenBao gets its name, and its step ends it",
  run: async (context) => {
    await context.step("the first start", () => deploy(context));
    await context.step("a pod of Vault is sealed", () => seal(context));
    await context.step("links are cut", () => cutLinks(context));
    await context.step("nodes are lost", () => loseNodes(context));
    await context.step("disks fill", () => fillDisks(context));
  },
};
