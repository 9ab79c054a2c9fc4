import { uncordon } from "../../../cli/deploy/nodes/cordons";
import { drain } from "../../../cli/deploy/nodes/drain";
import type { NodeContext } from "../../../cli/deploy/nodes/context";
import { extended } from "../../../cli/stack/context";
import { type JsonObject, numberAt, objectsAt, textAt } from "../../../config/base/json";
import { seconds } from "../../../drills/grounds/daemons/command";
import { contextOfKubeconfig } from "../../../drills/harness/commandContext";
import type { Drill } from "../../../drills/harness/drill";
import { type Context, shellOf } from "../../../drills/grounds/realNode/pods/podDrill";
import { nodesDirectory } from "../../../drills/grounds/realNode/node";
import type { RealNodeStage } from "../../../drills/grounds/realNode/stage";
import { cloudNativePg } from "../chart";
import { namespace } from "../databases";
import {
  becomesHealthy,
  sectionsWith,
  sqlOf,
} from "../../../drills/grounds/realNode/postgres/deployment";
import { settingsOf } from "../../../drills/grounds/program";

/** Commits 20 rows a second, and reconnects. psql prints the key of a row after its commit has returned. */
const writer = `export PGCONNECT_TIMEOUT=5
while [ ! -e /tmp/stop ]; do
  while [ ! -e /tmp/stop ] && echo 'INSERT INTO writes DEFAULT VALUES RETURNING id;'; do sleep 0.05; done |
    psql -qAt -v ON_ERROR_STOP=1 -d 'tcp_user_timeout=10000 keepalives_idle=5 keepalives_interval=2'
  sleep 1
done`;

const inWiki = (context: Context) => shellOf(context, "wiki", "deployment/wiki");

const acknowledged = async (context: Context): Promise<readonly string[]> =>
  (await inWiki(context)("cat /tmp/acknowledged")).match(/^[\da-f-]{36}$/gm) ?? [];

async function writesContinue(context: Context): Promise<void> {
  const { length } = await acknowledged(context);
  const hasMore = async () => (await acknowledged(context)).length > length + 40;
  await context.eventually("writes continue", true, hasMore, 600);
}

async function nothingIsLost(context: Context): Promise<void> {
  const ids = await acknowledged(context);
  const stored = new Set((await sqlOf(context, "wiki")("SELECT id FROM writes")).split("\n"));
  context.check(
    `lost of ${ids.length} acknowledged writes`,
    ids.filter((id) => !stored.has(id)).length,
    0,
  );
  const pause =
    "SELECT max(gap)::interval(0) FROM (SELECT at - lag(at) OVER (ORDER BY at) AS gap FROM writes)";
  context.measure("longest pause so far", await sqlOf(context, "wiki")(pause));
}

/** The pods of the shared cluster with a role, and their nodes. */
async function withRole({ stage }: Context, role: "primary" | "replica") {
  const pods = await stage.pods(namespace, `cnpg.io/cluster=postgres,cnpg.io/instanceRole=${role}`);
  return pods.map((pod) => ({ pod: pod.metadata.name, node: textAt(pod, "spec", "nodeName") }));
}

const primaryNode = async (context: Context): Promise<string> =>
  (await withRole(context, "primary")).map(({ node }) => node).join();

/** The parts of a stack that a drain uses. */
function stackOf({ stage }: Context): NodeContext {
  const context = contextOfKubeconfig(stage.kubeconfigFile, { interruption: stage.signal });
  return extended(context, {
    settings: settingsOf(sectionsWith()),
    cluster: context.cluster.impatient,
    credentialFiles: { KUBECONFIG: stage.kubeconfigFile, TALOSCONFIG: "", HOME: nodesDirectory },
    command: "hybrid upgrade",
  }) as unknown as NodeContext;
}

/** The target of the switchover is behind when the drain begins: the other standby has confirmed the last commits. */
async function drainPrimary(context: Context): Promise<void> {
  const node = await primaryNode(context);
  const target = (await withRole(context, "replica")).find((one) => one.node.startsWith("vps"));
  const inTarget = shellOf(context, namespace, target?.pod ?? "", "postgres");
  const receiver = await inTarget("psql -qAtc 'SELECT pid FROM pg_stat_wal_receiver'");
  context.check(
    "stops the WAL receiver of a standby",
    await inTarget(`kill -STOP ${receiver}`),
    "",
  );
  await writesContinue(context);
  const stack = stackOf(context);
  const resumes = async (): Promise<void> => {
    await seconds(15);
    context.check("primary while the standby is behind", await primaryNode(context), node);
    await inTarget(`kill -CONT ${receiver}`);
  };
  await Promise.all([drain(stack, node), resumes()]);
  context.check("primary after the drain", await primaryNode(context), target?.node);
  await writesContinue(context);
  await nothingIsLost(context);
  await uncordon(stack, node);
  await becomesHealthy(context, "postgres", 3);
}

async function killPrimary(context: Context): Promise<void> {
  const name = await primaryNode(context);
  const node = context.stage.nodes.find((one) => one.name === name);
  await node?.kill();
  await writesContinue(context);
  context.check("the primary is elsewhere", (await primaryNode(context)) === name, false);
  await nothingIsLost(context);
  await node?.start();
  await context.stage.kubectl("wait", `node/${name}`, "--for=condition=Ready", "--timeout=300s");
  await becomesHealthy(context, "postgres", 3);
  await nothingIsLost(context);
}

/** As the manual advises before a drain by hand. */
async function deletePrimary(context: Context): Promise<void> {
  const [{ pod, node } = { pod: "", node: "" }] = await withRole(context, "primary");
  await context.stage.kubectl("delete", "-n", namespace, `pod/${pod}`);
  await writesContinue(context);
  await becomesHealthy(context, "postgres", 3);
  context.check("the primary is elsewhere", (await primaryNode(context)) === node, false);
  await nothingIsLost(context);
}

/** As `hybrid replace-node` and the manual do. */
async function deleteStandby(context: Context): Promise<void> {
  const [{ pod } = { pod: "" }] = await withRole(context, "replica");
  await context.stage.kubectl("delete", "-n", namespace, `pvc/${pod}`, `pod/${pod}`);
  await writesContinue(context);
  await context.eventually("standbys", 2, async () => (await withRole(context, "replica")).length);
  await becomesHealthy(context, "postgres", 3);
}

/** The working set of the pods of PostgreSQL and its operators on each VPS. */
async function measureMemory(context: Context): Promise<void> {
  for (const node of ["vps-0", "vps-1"]) {
    const text = await context.stage.kubectl(
      "get",
      "--raw",
      `/api/v1/nodes/${node}/proxy/stats/summary`,
    );
    const sizes = objectsAt(JSON.parse(text) as JsonObject, "pods")
      .filter((pod) =>
        [namespace, cloudNativePg.namespace].includes(textAt(pod, "podRef", "namespace")),
      )
      .map(
        (pod) =>
          `${textAt(pod, "podRef", "name")} ${(numberAt(pod, "memory", "workingSetBytes") / 2 ** 20).toFixed(0)}`,
      );
    context.measure(`MiB on ${node}`, sizes.join(", "));
  }
}

export const failures: Drill<RealNodeStage> = {
  name: "failures",
  description: "no acknowledged write is lost when the primary's node is drained or fails",
  run: async (context) => {
    const table = "CREATE TABLE writes (id uuid DEFAULT uuidv4(), at timestamptz DEFAULT now())";
    context.check("table", await sqlOf(context, "wiki")(table), "");
    await inWiki(context)(`cat >/tmp/writer <<'END'\n${writer}\nEND`);
    // A subshell would keep the output of kubectl open.
    await inWiki(context)("sh /tmp/writer </dev/null >/tmp/acknowledged 2>/tmp/errors &");
    await writesContinue(context);
    await measureMemory(context);
    await context.step("drain", () => drainPrimary(context));
    await context.step("power failure", () => killPrimary(context));
    await context.step("the pod of the primary is deleted", () => deletePrimary(context));
    await context.step("a standby loses its volume", () => deleteStandby(context));
    await inWiki(context)("touch /tmp/stop");
  },
};
