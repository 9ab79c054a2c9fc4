import { probeApiServer } from "../../../../components/talosNode/gate/apiServer";
import { apiUrl } from "../../../../components/shared/certificates/kubeconfig";
import { seconds } from "../../grounds/daemons/command";
import { stack } from "../../harness/owner";
import { clientsOf, type Context, eventually, expectWholeCluster } from "./checks";
import type { TalosCluster } from "./cluster";
import { ownEndpoints, withInputs } from "./earlierReleases";
import type { TalosContainer } from "./node";
import { addPatch, up, upArguments } from "./project";

/** Talos replaces the pod of the API server for it. */
const newFlag = { cluster: { apiServer: { extraArgs: { "event-ttl": "2h" } } } };

/** Asks all API servers without a pause while `work` runs. @returns the names of the ready ones in each round */
async function readyDuring(
  cluster: TalosCluster,
  work: () => Promise<unknown>,
): Promise<readonly (readonly string[])[]> {
  const { kubernetes } = await clientsOf(cluster);
  const rounds: string[][] = [];
  const done = new AbortController();
  const watch = async (): Promise<void> => {
    while (!done.signal.aborted) {
      const answers = cluster.controlPlanes.map(async ({ name, address }) =>
        (await probeApiServer(address, kubernetes)).ready ? [name] : [],
      );
      rounds.push((await Promise.all(answers)).flat());
      await seconds(0.5);
    }
  };
  await Promise.all([
    watch(),
    work().finally(() => {
      done.abort();
    }),
  ]);
  return rounds;
}

/**
 * Without discovery, a node with the endpoint of 0.4.0 knows only its own API server. After a slow restart of that
 * server, its pods are not ready yet when `hybrid up` reads the cluster.
 */
async function upAndSettle(context: Context): Promise<void> {
  const { owner } = context.stage;
  const { code, output } = await owner.hybrid(upArguments);
  if (!output.includes(`\n${stack}: deployed\n`)) throw new Error(`not deployed:\n${output}`);
  context.measure("exit code of 'hybrid up'", `${code}`);
  await eventually(context, "'hybrid status' succeeds", true, async () => {
    const status = await owner.hybrid(["status"]);
    return status.code === 0 || status.output;
  });
}

/** Runs `hybrid up`, which must change the machine config of these nodes alone. @returns the API servers that were not ready at some time */
async function update(
  context: Context,
  changed: readonly TalosContainer[],
  deploy: (context: Context) => Promise<unknown> = up,
): Promise<readonly string[]> {
  const { stage: cluster } = context;
  const before = cluster.nodes.map(({ applyModes }) => applyModes.length);
  const rounds = await readyDuring(cluster, () => deploy(context));
  context.check(
    "how each node has applied its config",
    cluster.nodes.map(({ applyModes }, at) => [...new Set(applyModes.slice(before[at]))]),
    cluster.nodes.map((node) => (changed.includes(node) ? ["auto(no_reboot)"] : [])),
  );
  const counts = rounds.map(({ length }) => length);
  context.measure(
    "ready API servers",
    `at least ${Math.min(...counts)} in ${counts.length} rounds`,
  );
  context.check("rounds without a ready API server", counts.filter((one) => one === 0).length, 0);
  // Nothing starts a node again that Talos has ended for a reboot.
  const ended = cluster.nodes.filter(({ isRunning }) => !isRunning).map(({ name }) => name);
  context.check("nodes that have ended", ended, []);
  return cluster.controlPlanes
    .map(({ name }) => name)
    .filter((name) => rounds.some((ready) => !ready.includes(name)));
}

/** Waits until the control planes with their own address as cluster endpoint are the expected ones. */
const expectOwnEndpoints = (context: Context, expected: readonly string[]): Promise<void> =>
  eventually(context, "control planes that are their own endpoint", expected, async () => {
    const names = context.stage.controlPlanes.map(async (node) => {
      const query = ["get", "kubernetesrootsecrets", "--output=jsonpath={.spec.endpoint.host}"];
      const endpoint = await context.stage.talosctl(node, ...query);
      return endpoint === new URL(apiUrl(node)).host ? [node.name] : [];
    });
    return (await Promise.all(names)).flat();
  });

export async function patch(context: Context): Promise<void> {
  const { stage: cluster } = context;
  const { lastNode } = cluster;
  addPatch(cluster.owner, lastNode.name, { machine: { nodeLabels: { patched: "once" } } });
  await update(context, [lastNode]);
  await eventually(context, "nodes with the label", `node/${lastNode.name}`, () =>
    cluster.kubectl("get", "nodes", "--selector=patched=once", "--output=name"),
  );
}

export async function changes(context: Context): Promise<void> {
  const { owner, controlPlanes } = context.stage;
  const names = controlPlanes.map(({ name }) => name);
  await context.step("a new flag of the API servers, and the endpoints of 0.4.0", async () => {
    addPatch(owner, "controlplane", newFlag);
    const away = await withInputs(owner, ownEndpoints, () =>
      update(context, controlPlanes, upAndSettle),
    );
    context.check("API servers that have restarted", away, names);
    await expectOwnEndpoints(context, names);
  });
  await context.step("the update from 0.4.0: today's endpoints", async () => {
    const away = await update(context, controlPlanes, upAndSettle);
    context.measure("API servers that were not ready", away.join(", ") || "none");
    await expectOwnEndpoints(context, []);
    await expectWholeCluster(context);
  });
}
