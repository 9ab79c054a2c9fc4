import { readFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { passphraseFile } from "../../../../cli/stack/passphrase";
import { type JsonObject, objectsAt, textAt, valueAt } from "../../../../base/json";
import { type Declaration, ownerTools } from "../../harness/declaration";
import { ApiClient } from "../../../../lab/kubernetes/apiClient";
import { isReady } from "../../../../lab/kubernetes/apiObject";
import { readRelease } from "../../../../lab/kubernetes/release";
import { enginesOf } from "../../../../lab/supervisor/labProcesses";
import { stack } from "../../harness/owner";
import { app, type Home, up, withHome } from "../../grounds/cluster/home";
import { checkEnd } from "../../harness/hybrid";

interface Cluster extends Home {
  readonly client: ApiClient;
}

const image = (tag: string): string => `ghcr.io/me/wiki:${tag}`;
const wiki = (more: JsonObject = {}): JsonObject =>
  app("wiki", { volumes: { "/data": 1 }, ...more });
const report = {
  name: "report",
  image: "ghcr.io/me/report:1.0.0",
  site: "home",
  user: 1_000,
  schedule: "0 3 1 1 *",
};
const deployment = { apiVersion: "apps/v1", kind: "Deployment", namespace: "wiki", name: "wiki" };
const repeated = "the state lacks the last change";

const mainOf = (podSpec: JsonObject): JsonObject | undefined => objectsAt(podSpec, "containers")[0];

async function variables({ client }: Cluster): Promise<readonly string[]> {
  const podSpec = valueAt(await client.get(deployment), "spec", "template", "spec") as JsonObject;
  return objectsAt(mainOf(podSpec), "env").map((one) => textAt(one, "name"));
}

async function checkRuns({ context, client }: Cluster): Promise<void> {
  const pods = await client.list("v1", "Pod", { namespace: "wiki" });
  const images = pods
    .filter(isReady)
    .map((pod) => textAt(mainOf(pod["spec"] as JsonObject), "image"));
  context.check("the images of the wiki's ready pods", images, [image("1.0.0")]);
}

/** Sends a signal to the engine of a command as soon as the cluster has its change. */
async function cancel(
  { context }: Cluster,
  command: Promise<unknown>,
  signal: NodeJS.Signals,
  isApplied: () => Promise<boolean>,
): Promise<void> {
  const run = { isOver: false };
  const finished = command.finally(() => (run.isOver = true));
  while (!run.isOver && !(await isApplied())) await sleep(100);
  const engines = enginesOf(context.stage.lab.directory);
  for (const { pid } of engines) process.kill(pid, signal);
  await finished;
  context.check(`engines that get ${signal}`, engines.length, 1);
}

async function wrongTag(cluster: Cluster): Promise<void> {
  const { context, owner, setApps } = cluster;
  setApps(wiki({ image: image("1.0.404") }), report);
  checkEnd(context, await owner.hybrid(up(true)), 1, "stopped waiting");
  setApps(wiki(), report);
  const end = await owner.hybrid(up(true));
  context.measure("its output", `\n${end.output}`);
  checkEnd(context, end, 0, `Deployment wiki/wiki: ${repeated}`, `${stack}: deployed`);
  await checkRuns(cluster);
}

/** A refresh would miss the variable, which ends its list. */
async function plainPulumi(cluster: Cluster): Promise<void> {
  const { context, owner, setApps, client } = cluster;
  const before = await variables(cluster);
  // It admits no new pod, so the run waits.
  const quota = { apiVersion: "v1", kind: "ResourceQuota", namespace: "wiki", name: "drill" };
  await client.apply(
    {
      apiVersion: "v1",
      kind: "ResourceQuota",
      metadata: { name: quota.name, namespace: "wiki" },
      spec: { hard: { pods: "0" } },
    },
    { manager: "drill" },
  );
  setApps(wiki({ env: { ZONE: "b" } }), report);
  const env = { PULUMI_CONFIG_PASSPHRASE_FILE: passphraseFile(owner.project, stack) };
  const run = owner.shell(`pulumi up --stack ${stack} --yes --skip-preview`, env);
  await cancel(cluster, run, "SIGINT", async () => (await variables(cluster)).includes("ZONE"));
  await client.delete(quota, { isForced: true });
  setApps(wiki(), report);
  checkEnd(context, await owner.hybrid(up(false)), 1, repeated, "not confirmed");
  checkEnd(context, await owner.hybrid([...up(true), "--refresh"]), 0, repeated);
  context.check("the variables", await variables(cluster), before);
  await checkRuns(cluster);
}

async function killedUpgrade(cluster: Cluster): Promise<void> {
  const { context, owner, client } = cluster;
  const release = { name: "cert-manager", namespace: "cert-manager" };
  const values = async () => (await readRelease(client, release))?.request.values;
  const before = await values();
  const undo = owner.edit((file) => {
    const nodeSelector = { "drill/absent": "true" };
    file.setIn(["config", "hybrid:helmValues"], { "cert-manager": { nodeSelector } });
  });
  const isApplied = async (): Promise<boolean> =>
    JSON.stringify(await values()).includes("drill/absent");
  await cancel(cluster, owner.hybrid(up(true)), "SIGKILL", isApplied);
  undo();
  checkEnd(context, await owner.hybrid(["recover"]), 0);
  checkEnd(
    context,
    await owner.hybrid(up(true)),
    0,
    `Release cert-manager/cert-manager: ${repeated}`,
  );
  context.check("the values of the release", await values(), before);
}

async function changesByHand({ context, owner, client }: Cluster): Promise<void> {
  const cronJob = { apiVersion: "batch/v1", kind: "CronJob", namespace: "report", name: "report" };
  const policy = { ...deployment, apiVersion: "cilium.io/v2", kind: "CiliumNetworkPolicy" };
  const egress = [
    ...objectsAt(await client.get(policy), "spec", "egress"),
    { toEntities: ["all"] },
  ];
  await client.patch(policy, { spec: { egress } });
  await client.patch(cronJob, { spec: { suspend: true } });
  const plain = await owner.hybrid(up(true));
  checkEnd(context, plain, 1, `${stack}: no changes`, "is suspended", "--refresh");
  context.check(
    "it refreshes without the flag",
    plain.output.includes("reading the objects"),
    false,
  );
  const end = await owner.hybrid([...up(true), "--refresh"]);
  checkEnd(
    context,
    end,
    0,
    "CiliumNetworkPolicy wiki/wiki: the cluster has further entries in spec.egress,",
  );
  context.check("warnings of further entries", end.output.match(/further entries/g)?.length, 1);
  context.check("suspend", valueAt(await client.get(cronJob), "spec", "suspend"), false);
}

async function run(home: Home): Promise<void> {
  const { context, owner } = home;
  const client = ApiClient.fromKubeconfig(
    readFileSync(path.join(owner.project, "kubeconfig"), "utf8"),
  );
  const cluster = { ...home, client };
  try {
    await context.step("a wrong tag, the early stop, and the former tag", () => wrongTag(cluster));
    await context.step("Ctrl-C in plain 'pulumi up', which adds a variable", () =>
      plainPulumi(cluster),
    );
    await context.step("a killed upgrade of a chart", () => killedUpgrade(cluster));
    await context.step("changes by hand stay until '--refresh'", () => changesByHand(cluster));
  } finally {
    client.close();
  }
}

export const cancelledRuns: Declaration = {
  name: "cancelled-runs",
  description:
    "an update is stopped, interrupted or killed, and undone: 'hybrid up' restores the cluster",
  tools: ownerTools,
  run: (context) => withHome(context, [wiki(), report], run),
};
