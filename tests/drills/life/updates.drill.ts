import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { parse, stringify } from "yaml";
import { Workloads } from "../../../cli/backups/data/workloads";
import { contextOfKubeconfig } from "../harness/commandContext";
import { Application } from "../../../cli/stack/cluster/application";
import { Connection } from "../../../components/shared/kubernetes/connection";
import { type JsonObject, objectAt, objectsAt, textAt, valueAt } from "../../../base/json";
import { images } from "../../../platform/features/postgres/chart";
import { ApiClient } from "../../../lab/kubernetes/apiClient";
import { type ApiObject, isReady, uidOf } from "../../../lab/kubernetes/apiObject";
import type { Finished } from "../../../lab/lab";
import { recoverKilled } from "../../../lab/recover/recoverLab";
import { supervisorStatus } from "../../../lab/supervisor/control";
import { enginesOf } from "../../../lab/supervisor/labProcesses";
import type { Declaration } from "../harness/declaration";
import type { DrillContext } from "../harness/drill";

/** What the owner has changed in the stack file. */
interface Edit {
  readonly apps: readonly JsonObject[];
  readonly powerDns?: string;
  readonly sections?: JsonObject;
}

const app = (name: string, version: string, volumes: JsonObject): JsonObject => ({
  name,
  image: `ghcr.io/me/${name}:${version}`,
  site: "home",
  user: 1_000,
  port: 8080,
  hostname: `${name}.example.org`,
  volumes,
});
const volume = { "/data": 1 };
const wiki = (version: string): JsonObject => app("wiki", version, volume);
const blog = (volumes: JsonObject): JsonObject => app("blog", "1.0.0", volumes);

function edited(stackFile: string, { apps, powerDns, sections }: Edit): string {
  const config = objectAt(parse(stackFile) as JsonObject, "config");
  return stringify({
    config: {
      ...config,
      "hybrid:dns": { ...objectAt(config, "hybrid:dns"), versions: { powerDns } },
      ...sections,
      "hybrid:apps": apps,
      "hybrid:appBackups": { bucket: "backups", endpoint: "https://127.20.1.251" },
    },
  });
}

/** Recovers a killed run, and runs `pulumi up` with an edited stack file. */
async function deployEdit({ stage }: DrillContext, edit: Edit): Promise<Finished> {
  const { lab, stackFile } = stage;
  await lab.start();
  lab.configure(edited(stackFile, edit));
  await recoverKilled(lab, () => undefined);
  return lab.deploy();
}

async function succeeds(context: DrillContext, edit: Edit): Promise<void> {
  const { code, output } = await deployEdit(context, edit);
  context.check("the run succeeds", code, 0);
  if (code !== 0) throw new Error(output);
}

async function fails(context: DrillContext, edit: Edit, message: string): Promise<void> {
  const { code, output } = await deployEdit(context, edit);
  const isReported = code !== 0 && output.includes(message);
  context.check(`the run fails with "${message}"`, isReported ? "" : output, "");
}

/** Nodes with a ready name server. */
async function answeringNodes(client: ApiClient): Promise<readonly string[]> {
  const labelSelector = "app.kubernetes.io/name=pdns,app.kubernetes.io/component=server";
  const pods = await client.list("v1", "Pod", { namespace: "dns", labelSelector });
  return pods
    .filter((pod) => isReady(pod) && !("deletionTimestamp" in pod.metadata))
    .map((pod) => textAt(pod, "spec", "nodeName"))
    .toSorted();
}

const deploymentOf = (client: ApiClient, name: string): Promise<ApiObject | undefined> =>
  client.get({ apiVersion: "apps/v1", kind: "Deployment", namespace: name, name });

const claimsOf = async (client: ApiClient, namespace: string): Promise<readonly string[]> =>
  (await client.list("v1", "PersistentVolumeClaim", { namespace })).map(uidOf);

async function readyImages(client: ApiClient, namespace: string): Promise<readonly string[]> {
  const pods = await client.list("v1", "Pod", { namespace });
  return pods
    .filter(isReady)
    .map((pod) => textAt(objectsAt(pod, "spec", "containers")[0], "image"));
}

/** Kills the engine while it waits for the new Deployment of the wiki, which the state then lacks. */
async function killRun(context: DrillContext, client: ApiClient, edit: Edit): Promise<void> {
  const command = { isOver: false };
  const finished = deployEdit(context, edit).finally(() => {
    command.isOver = true;
  });
  while (!command.isOver && (await deploymentOf(client, "wiki")) === undefined) await sleep(100);
  const engines = enginesOf(context.stage.lab.directory);
  for (const { pid } of engines) process.kill(pid, "SIGKILL");
  await finished;
  context.check("the engine is killed", engines.length, 1);
}

/** Neither Helm nor the provider waits for these changes. */
async function updateLogin(context: DrillContext, client: ApiClient, edit: Edit): Promise<void> {
  const people = [{ username: "ada", email: "ada@example.org", groups: ["admins"] }];
  const withLogin = (sections: JsonObject): Edit => ({
    ...edit,
    sections: { "hybrid:login": { hostname: "id.example.org", people }, ...sections },
  });
  await context.step("the login is switched on", () => succeeds(context, withLogin({})));
  await context.step("a broken version of Authentik, with one server", () => {
    const authentik = { server: { replicas: 1 }, global: { image: { tag: "2026.8.999" } } };
    return fails(
      context,
      withLogin({ "hybrid:helmValues": { authentik } }),
      "authentik-worker: timed out",
    );
  });
  await context.step("its repair, and a new version of PostgreSQL", async () => {
    const image = images.postgres.replace(/:(\d+)\.\d+/, ":$1.98");
    await succeeds(context, withLogin({ "hybrid:postgres": { image } }));
    context.check("ready instances", await readyImages(client, "databases"), [image, image, image]);
  });
  await context.step("a version of PostgreSQL that does not exist", async () => {
    const image = images.postgres.replace(/:(\d+)\..*/, ":$1.404");
    await fails(context, withLogin({ "hybrid:postgres": { image } }), `got "${image}"`);
  });
  await context.step("the login is switched off", () => succeeds(context, edit));
}

async function takeUpdates(
  context: DrillContext,
  connection: Connection,
  kubeconfigFile: string,
): Promise<void> {
  const client = new ApiClient(connection);
  const [first, second] = ["lab-vps-cp-0", "lab-vps-cp-1"];
  const wikiClaims = await claimsOf(client, "wiki");
  for (const step of ["a broken PowerDNS version", "the same version again"]) {
    await context.step(step, async () => {
      const edit = { apps: [wiki("1.0.0"), blog({})], powerDns: "5.0.999" };
      await fails(context, edit, `Deployment dns/pdns-${first}: timed out`);
      context.check("name servers that are ready", await answeringNodes(client), [second]);
    });
  }
  await context.step("the repair, a first volume and a removed application", async () => {
    const before = await deploymentOf(client, "blog");
    await succeeds(context, { apps: [blog(volume)] });
    context.check("name servers that are ready", await answeringNodes(client), [first, second]);
    const after = await deploymentOf(client, "blog");
    context.check("the strategy", valueAt(after, "spec", "strategy"), { type: "Recreate" });
    context.check("the Deployment is not replaced", after && uidOf(after), before && uidOf(before));
  });
  await context.step("a run that adds the application again is killed", () =>
    killRun(context, client, { apps: [wiki("1.0.999"), blog(volume)] }),
  );
  await context.step("the next run continues with another version", async () => {
    await succeeds(context, { apps: [wiki("1.0.1"), blog(volume)] });
    context.check("ready pods", await readyImages(client, "wiki"), ["ghcr.io/me/wiki:1.0.1"]);
    context.check("the volume of before the removal", await claimsOf(client, "wiki"), wikiClaims);
  });
  const last = { apps: [wiki("1.0.2"), blog(volume)] };
  const app = new Application(
    contextOfKubeconfig(kubeconfigFile, { interruption: context.stage.signal }),
    "wiki",
    () => undefined,
  );
  const restored = new Workloads(app, { isApplication: true });
  await context.step("a new version after an interrupted restore", async () => {
    await restored.stop();
    await fails(context, last, "hybrid app restore wiki");
    context.check("replicas", valueAt(await deploymentOf(client, "wiki"), "spec", "replicas"), 0);
  });
  await context.step("the same version after the restore", async () => {
    await restored.start();
    await succeeds(context, last);
    context.check("ready pods", await readyImages(client, "wiki"), ["ghcr.io/me/wiki:1.0.2"]);
  });
  await updateLogin(context, client, last);
  await context.step("the last preview", async () => {
    const { code, output } = await context.stage.lab.pulumi(["preview", "--expect-no-changes"]);
    context.check("it shows no changes", code === 0 ? "" : output, "");
  });
}

export const updates: Declaration = {
  name: "updates",
  description:
    "a broken version stops at the first name server; its repair and a killed run continue",
  tools: ["cluster", "kubectl"],
  run: async (context) => {
    await context.step("the first deployment", () =>
      succeeds(context, { apps: [wiki("1.0.0"), blog({})] }),
    );
    const { adminKubeconfig = "" } = supervisorStatus(context.stage.lab.directory) ?? {};
    const connection = Connection.fromKubeconfig(readFileSync(adminKubeconfig, "utf8"));
    try {
      await takeUpdates(context, connection, adminKubeconfig);
    } finally {
      connection.close();
    }
  },
};
