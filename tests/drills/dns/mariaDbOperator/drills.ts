import { randomUUID } from "node:crypto";
import { rollOutGalera } from "../../../../components/galeraDns/galera/rollout";
import { mariaDbSpec } from "../../../../components/galeraDns/mariaDb";
import { dnsNamespace, galeraPrimary } from "../../../../components/galeraDns/names";
import { Connection } from "../../../../components/shared/kubernetes/connection";
import { containerStatuses } from "../../../../components/shared/kubernetes/imagePulls";
import type { Pod } from "../../../../base/kubernetes/kinds/builtIn";
import { configHashKey } from "../../../../components/shared/workloads/configHash";
import { textAt, valueAt } from "../../../../base/json";
import { isReady } from "../../../../components/shared/kubernetes/readiness";
import { type ApiObject, uidOf } from "../../../../lab/kubernetes/apiObject";
import { merged, settings } from "../../../support/settings";
import type { Drill } from "../../harness/drill";
import { blocksOf, stepOf } from "../../harness/runbooks/page";
import { runCommands, type Variables } from "../../harness/runbooks/runCommands";
import { galeraOperator } from "../../harness/runbooks/services";
import { attempt, seconds } from "../../grounds/daemons/command";
import { interruptedTransferState } from "../../grounds/daemons/galera/cluster";
import { programOf } from "../../grounds/daemons/prerequisites";
import { nodesDirectory, type RealNode } from "../../grounds/realNode/node";
import type { Context } from "../../grounds/realNode/pods/podDrill";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { ofKinds, render, sql, zone } from "./setup";

/** A Galera pod and its node. */
interface Member {
  readonly pod: string;
  readonly node: RealNode;
}

const longSeconds = 900;
/** The runbook's command, which ends their back-off. */
const restartNameServers = "kubectl -n dns delete pod -l app.kubernetes.io/name=pdns --wait=false";
const ownTimeout = mariaDbSpec(settings()).galera.recovery.clusterHealthyTimeout;
/** For scenarios that only wait for the operator's recovery. */
const shortTimeout = "20s";

const galeraPods = ({ stage }: Context) =>
  stage.pods(dnsNamespace, "app.kubernetes.io/name=mariadb");
const podNamed = async (context: Context, name: string) =>
  (await galeraPods(context)).find(({ metadata }) => metadata.name === name);
const kubectl = ({ stage }: Context, ...args: readonly string[]) =>
  stage.kubectl("-n", dnsNamespace, ...args);
const patch = (context: Context, spec: object) =>
  kubectl(context, "patch", "mariadb", "galera", "--type=merge", "-p", JSON.stringify({ spec }));
const conditionOf = (context: Context, type: string) =>
  kubectl(
    context,
    "get",
    "mariadb",
    "galera",
    `-o=jsonpath={.status.conditions[?(@.type=="${type}")].status}`,
  );

/** The first VPS, the second VPS, and home. */
async function membersOf(context: Context) {
  const pods = await galeraPods(context);
  return context.stage.nodes.map((node) => {
    const pod = pods.find((one) => textAt(one, "spec", "nodeName") === node.name);
    return { node, pod: textAt(pod, "metadata", "name") };
  }) as unknown as readonly [Member, Member, Member];
}

/** Types a step of the runbook, after its block of values. */
function type({ stage }: Context, step: string, values: Variables = {}): Promise<string> {
  const [functions] = blocksOf("dns-database.md").map(({ content }) =>
    content.replaceAll(/^[A-Z]+=.*/gm, ""),
  );
  const PATH = `${programOf("")}:${process.env["PATH"] ?? ""}`;
  const variables = { PATH, KUBECONFIG: stage.kubeconfigFile, HOME: nodesDirectory, ...values };
  return runCommands(`${functions ?? ""}\n${step}`, variables);
}

/** Asks for a name that no cache has. */
async function answers({ address }: RealNode): Promise<boolean> {
  const query = [`@${address}`, "+short", "+time=3", "+tries=2", `${randomUUID()}.${zone}`];
  return (await attempt("dig", query)).stdout === "192.0.2.1\n";
}

/** @returns for how many of the queries during `work`, one a second, no name server had an answer */
async function unansweredDuring({ stage }: Context, work: () => Promise<unknown>): Promise<number> {
  const state = { isDone: false, count: 0 };
  const ask = async (): Promise<void> => {
    while (!state.isDone) {
      await seconds(1);
      const servers = stage.nodes.slice(0, 2).filter(({ isRunning }) => isRunning);
      if ((await Promise.all(servers.map(answers))).includes(true)) continue;
      state.count += 1;
      if (state.count === 1)
        console.log(`  first query without an answer: ${new Date().toISOString()}`);
    }
  };
  await Promise.all([ask(), work().finally(() => (state.isDone = true))]);
  return state.count;
}

const acknowledged: string[] = [];

/** Writes a record through the Service that PowerDNS writes to. */
const write = (context: Context, { pod }: Member): Promise<void> =>
  context.eventually(`${galeraPrimary} accepts a write`, true, async () => {
    const id = randomUUID();
    const row = `(domain_id, name, type, content, ttl) VALUES (1, 'log.${zone}', 'TXT', '${id}', 60)`;
    await sql(context.stage, pod, `INSERT INTO powerdns.records ${row}`, galeraPrimary);
    acknowledged.push(id);
    return true;
  });

const statusOf = ({ stage }: Context, { pod }: Member, name: string): Promise<string> =>
  sql(
    stage,
    pod,
    `SELECT variable_value FROM information_schema.global_status WHERE variable_name = 'wsrep_${name}'`,
  );

/** These Galera nodes form a cluster with every write, and the name servers among them answer. */
async function serves(context: Context, members: readonly Member[]): Promise<void> {
  for (const member of members) {
    const state = async () => [
      await statusOf(context, member, "cluster_size"),
      await statusOf(context, member, "local_state_comment"),
      isReady(await podNamed(context, member.pod)),
    ];
    await context.eventually(
      `${member.pod} is synced`,
      [String(members.length), "Synced", true],
      state,
      longSeconds,
    );
  }
  for (const member of members) {
    await write(context, member);
    const rows = await sql(
      context.stage,
      member.pod,
      "SET wsrep_sync_wait = 1; SELECT content FROM powerdns.records",
    );
    context.check(
      `${member.pod} has every acknowledged write`,
      acknowledged.filter((id) => !rows.includes(id)),
      [],
    );
    if (context.stage.nodes.indexOf(member.node) === 2) continue;
    await context.eventually(
      `${member.node.name} answers`,
      true,
      () => answers(member.node),
      longSeconds,
    );
  }
}

async function isWhole(context: Context, members?: readonly Member[]): Promise<void> {
  await serves(context, members ?? (await membersOf(context)));
  await context.eventually("the operator reports Ready", "True", () =>
    conditionOf(context, "Ready"),
  );
}

const setTimeoutOfOperator = (context: Context, clusterHealthyTimeout: string) =>
  patch(context, { galera: { recovery: { clusterHealthyTimeout } } });

const recoveryBegins = (context: Context): Promise<void> =>
  context.eventually(
    "the operator begins a recovery",
    "False",
    () => conditionOf(context, "GaleraReady"),
    longSeconds,
  );

/** Does what the program does with the object and its hook. @returns the pods that the hook deleted */
async function deploy({ stage }: Context, dns?: object, awaits = true): Promise<readonly string[]> {
  const [cluster = {}] = ofKinds(await render(dns), "MariaDB");
  // `stage.apply` rejects an image that the nodes lack.
  const storage = { storageClassName: "real-node" };
  const adapted = merged(cluster, { spec: { storage } }) as ApiObject;
  await stage.client.apply(adapted, { manager: "drill", takesOver: true });
  const deleted: string[] = [];
  if (!awaits) return deleted;
  const api = Connection.fromKubeconfigFiles(stage.kubeconfigFile);
  const ask: Connection["ask"] = async (call) => {
    const response = await api.ask(call);
    if (call.method === "DELETE") deleted.push(textAt(response, "metadata", "name"));
    return response;
  };
  await rollOutGalera(
    { ask },
    textAt(cluster, "spec", "podMetadata", "annotations", configHashKey),
  );
  api.close();
  return deleted;
}

const update: Drill<RealNodeStage> = {
  name: "update",
  description: "the spec of 0.5.0 is updated while a pod copies the data: that pod is not deleted",
  run: async (context) => {
    const [, , home] = await membersOf(context);
    await isWhole(context);
    const unanswered = await unansweredDuring(context, async () => {
      const old = await podNamed(context, home.pod);
      await home.node.kill();
      await type(context, galeraOperator.deleteVolume, { LOST: home.pod });
      await home.node.start();
      await context.eventually("a new pod runs, and is not ready", true, async () => {
        const pod = await podNamed(context, home.pod);
        const runs = containerStatuses(pod as Pod | undefined).some(
          (one) => one["name"] === "mariadb" && valueAt(one, "state", "running"),
        );
        return pod && old && uidOf(pod) !== uidOf(old) && runs && !isReady(pod);
      });
      context.check("pods that the deployment deletes", await deploy(context), []);
    });
    context.check("queries without an answer", unanswered, 0);
    await isWhole(context);
  },
};

const wrongVersion: Drill<RealNodeStage> = {
  name: "wrong version",
  description:
    "a version that does not exist is set back: the deployment replaces the one pod that has it",
  run: async (context) => {
    await deploy(context, { versions: { mariaDb: "10.11.999" } }, false);
    const stuck = async () =>
      (await galeraPods(context))
        .filter((pod) =>
          containerStatuses(pod as Pod).some((one) =>
            textAt(one, "state", "waiting", "reason").includes("ImagePull"),
          ),
        )
        .map(({ metadata }) => metadata.name);
    await context.eventually(
      "pods that cannot pull their image",
      1,
      async () => (await stuck()).length,
    );
    const expected = await stuck();
    await deploy(context, undefined, false);
    await seconds(20);
    context.check("the operator leaves that pod", await stuck(), expected);
    context.check("pods that the deployment deletes", await deploy(context), expected);
    await isWhole(context);
  },
};

const powerCut: Drill<RealNodeStage> = {
  name: "power cut",
  description:
    "all nodes lose power, one of them earlier, and return: no position and no write is lost",
  run: async (context) => {
    const members = await membersOf(context);
    const [first, second, home] = members;
    const uuid = await statusOf(context, first, "cluster_state_uuid");
    await setTimeoutOfOperator(context, shortTimeout);
    await home.node.kill();
    await serves(context, [first, second]);
    await Promise.all([first.node.kill(), second.node.kill()]);
    await context.step("all return", async () => {
      for (const { node } of members.toReversed()) await node.start();
      const size = () => statusOf(context, first, "cluster_size");
      await context.eventually("Galera nodes", "3", size, longSeconds);
      await type(context, restartNameServers);
      await isWhole(context);
    });
    context.check(
      "the cluster keeps its UUID",
      await statusOf(context, home, "cluster_state_uuid"),
      uuid,
    );
  },
};

const interruptedTransfer: Drill<RealNodeStage> = {
  name: "interrupted transfer",
  description:
    "all nodes lose power, and a pod without a position has safe_to_bootstrap: the recovery starts from another pod",
  run: async (context) => {
    const members = await membersOf(context);
    // The operator reads the pods in the order of their names.
    const hit = members.find(({ pod }) => pod === "galera-0") ?? members[0];
    const others = members.filter((member) => member !== hit);
    const uuid = await statusOf(context, hit, "cluster_state_uuid");
    await setTimeoutOfOperator(context, shortTimeout);
    // MariaDB keeps the old file open, and so cannot change the new one.
    const replace = `cd /var/lib/mysql && rm grastate.dat gvwstate.dat && printf %s "$0" >grastate.dat && sync`;
    const command = ["sh", "-c", replace, interruptedTransferState];
    await kubectl(context, "exec", hit.pod, "-c", "mariadb", "--", ...command);
    await hit.node.kill();
    // Only the others have these writes.
    await serves(context, others);
    await Promise.all(others.map(({ node }) => node.kill()));
    await context.step("that pod returns first", async () => {
      await hit.node.start();
      await recoveryBegins(context);
      for (const { node } of others) await node.start();
      const size = () => statusOf(context, hit, "cluster_size");
      await context.eventually("Galera nodes", "3", size, longSeconds);
      await type(context, restartNameServers);
      await isWhole(context);
    });
    context.check(
      "the cluster keeps its UUID",
      await statusOf(context, hit, "cluster_state_uuid"),
      uuid,
    );
  },
};

const allDown: Drill<RealNodeStage> = {
  name: "all down",
  description:
    "all nodes lose power, and home stays lost: the runbook starts the newer of two copies",
  run: async (context) => {
    const [older, newer, home] = await membersOf(context);
    await setTimeoutOfOperator(context, shortTimeout);
    await older.node.kill();
    await serves(context, [newer, home]);
    await Promise.all([newer.node.kill(), home.node.kill()]);
    for (const { node } of [older, newer]) await node.start();
    await recoveryBegins(context);
    await context.step("the runbook", async () => {
      await context.eventually("the operator is suspended", true, async () =>
        Boolean(await type(context, galeraOperator.suspend)),
      );
      const positions = async () =>
        [...(await type(context, galeraOperator.positions)).matchAll(/^(\S+) (\S+):(\d+)$/gm)]
          .toSorted((a, b) => Number(b[3]) - Number(a[3]))
          .map(([, pod]) => pod);
      await context.eventually("the copies, newest first", [newer.pod, older.pod], positions);
      await type(context, galeraOperator.bootstrap, { POD: newer.pod });
      await type(context, galeraOperator.resume, { POD: newer.pod });
      await type(context, restartNameServers);
      await serves(context, [newer, older]);
    });
    await context.step("the operator moves the primary while home is still lost", async () => {
      await setTimeoutOfOperator(context, ownTimeout);
      await kubectl(context, "delete", "pod", newer.pod);
      await context.eventually("the primary", older.pod, () =>
        sql(context.stage, older.pod, "SELECT @@wsrep_node_name", galeraPrimary),
      );
      await serves(context, [newer, older]);
    });
    await context.step("home returns without its volume", async () => {
      await type(context, galeraOperator.deleteVolume, { LOST: home.pod });
      await home.node.start();
      await isWhole(context, [older, newer, home]);
    });
  },
};

/** Kills home and the first VPS, which has the primary. */
async function loseMajority(context: Context, timeout: string) {
  const [lost, left, home] = await membersOf(context);
  await setTimeoutOfOperator(context, timeout);
  await patch(context, { galera: { primary: { podIndex: Number(lost.pod.slice(-1)) } } });
  await context.eventually("the primary", lost.pod, () =>
    sql(context.stage, left.pod, "SELECT @@wsrep_node_name", galeraPrimary),
  );
  await write(context, left);
  await Promise.all([lost.node.kill(), home.node.kill()]);
  await context.eventually(
    "ready pods",
    0,
    async () => (await galeraPods(context)).filter(isReady).length,
  );
  return { left, lost: [lost, home] as const };
}

const twoLost: Drill<RealNodeStage> = {
  name: "two lost",
  description:
    "two nodes are lost for good: the runbook continues with the third, whose name server always answers",
  run: async (context) => {
    const { left, lost } = await loseMajority(context, shortTimeout);
    const values = { POD: left.pod };
    const unanswered = await unansweredDuring(context, async () => {
      await recoveryBegins(context);
      await type(context, galeraOperator.suspend);
      context.check(
        "its status",
        await type(context, stepOf("galera#status"), values),
        "wsrep_cluster_status\tnon-Primary",
      );
      await type(context, stepOf("galera#continue-alone"), values);
      await type(context, galeraOperator.resume, values);
      await serves(context, [left]);
      for (const { pod } of lost) await type(context, galeraOperator.deleteVolume, { LOST: pod });
      await lost[0].node.start();
      // Without their volumes, the two pods can swap their nodes.
      const readyCount = async () => (await galeraPods(context)).filter(isReady).length;
      await context.eventually("ready pods with one new node", 2, readyCount, longSeconds);
      await lost[1].node.start();
      await context.eventually("ready pods with both", 3, readyCount, longSeconds);
      await isWhole(context);
    });
    context.check("queries without an answer", unanswered, 0);
  },
};

const twoReturn: Drill<RealNodeStage> = {
  name: "two return early",
  description: "two nodes return before a recovery begins: Galera rejoins them without an outage",
  run: async (context) => {
    const { left, lost } = await loseMajority(context, ownTimeout);
    const uid = async () => textAt(await podNamed(context, left.pod), "metadata", "uid");
    const before = await uid();
    const unanswered = await unansweredDuring(context, async () => {
      for (const { node } of lost) await node.start();
      await isWhole(context);
    });
    context.check("the last pod keeps running", await uid(), before);
    context.check("queries without an answer", unanswered, 0);
  },
};

export const drills = [
  update,
  wrongVersion,
  powerCut,
  interruptedTransfer,
  allDown,
  twoLost,
  twoReturn,
];
