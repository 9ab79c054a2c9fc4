import { readFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parse } from "yaml";
import { accounts, vaultNamespace } from "../../../../components/vault/names";
import { type Json, type JsonObject, textAt } from "../../../../base/json";
import { until } from "../../grounds/daemons/command";
import type { Program } from "../../grounds/program";
import {
  type Context,
  outcomeOfJob,
  restartsIn,
  shellOf,
  statesOf,
} from "../../grounds/realNode/pods/podDrill";
import { runAs } from "../../grounds/realNode/pods/vaultPod";
import { blocksOf } from "../../harness/runbooks/page";
import {
  installDriver,
  podsAgainstRemoval,
  render,
  uninstallDriver,
  vaultObjects,
} from "./deployment";
import { chart, chartDirectory, givenVersions } from "./programs";

export const appImage = "ghcr.io/me/shop:1.0.0";

/** It needs some seconds to stop, as a server does. With the exit code 0, `statesOf` would omit it too early. */
const shop = {
  name: "shop",
  image: appImage,
  user: 1_000,
  command: ["sh", "-c", "trap 'sleep 6; exit 1' TERM; while sleep 1; do :; done"],
};
const token = { "/run/token": { vault: "token" } };
const shopWithFiles = { ...shop, secretFiles: { ...token, "/run/mail": { vault: "mail" } } };
const report = {
  ...shop,
  name: "report",
  command: ["cat", "/run/token"],
  schedule: "0 3 29 2 *",
  secretFiles: token,
};

/** The kubelet repeats a failed mount or unmount after at most 122 seconds. */
const waitSeconds = 150;
const causeSeconds = 40;
/** Longer than `shop` needs to stop. */
const hangSeconds = 20;

const expectPods = (context: Context, namespace: string, ...states: readonly string[]) =>
  context.eventually(
    `pods of ${namespace}`,
    states,
    async () => (await statesOf(context, namespace)).toSorted(),
    waitSeconds,
  );

/** The server, the driver and the provider. */
const expectVaultPods = (context: Context): Promise<void> =>
  expectPods(context, vaultNamespace, "ready", "ready", "ready");

async function expectCause(context: Context, namespace: string, cause: RegExp): Promise<void> {
  const describe = (): Promise<string> =>
    context.stage.kubectl("-n", namespace, "describe", "pods");
  await until(async () => cause.test(await describe()), causeSeconds);
  const description = await describe();
  const seen = cause.test(description) || description.replace(/.*^Events:/ms, "");
  context.check(`the description of the pods of ${namespace} has ${cause.source}`, seen, true);
}

const inShop = (context: Context, script: string): Promise<string> =>
  shellOf(context, "shop", "deployment/shop")(script);

const deployApps = async ({ stage }: Context, ...apps: readonly JsonObject[]): Promise<void> =>
  stage.apply((await render(apps)).objectsOf("apps"));

const deleteShopPod = ({ stage }: Context): Promise<string> =>
  stage.kubectl("-n", "shop", "delete", "pods", "--all", "--wait=false");

/** Types the manual's command. The options replace its `put`, `shop` and `token`. */
async function writeSecret(
  context: Context,
  value: string,
  { verb = "put", app = "shop", key = "token" } = {},
): Promise<void> {
  const block = blocksOf("../applications/secrets.md").find(({ content }) =>
    content.startsWith("bao kv put"),
  );
  const command = (block?.content ?? "false")
    .replace(" put ", ` ${verb} `)
    .replace(" shop token=", ` ${app} ${key}=`);
  const script = `cd /tmp && printf %s '${value}' >token.txt && ${command} >/dev/null && echo written`;
  context.check(command, await runAs(context, accounts.admin, script), "written");
}

async function install(context: Context, program: Program): Promise<void> {
  const { stage } = context;
  const manifest = parse(readFileSync(path.join(chartDirectory, "Chart.yaml"), "utf8")) as Json;
  context.measure(
    chart.name,
    `${textAt(manifest, "appVersion")} and its chart, from its Go module`,
  );
  context.check("the chart is the pinned one", textAt(manifest, "version"), chart.version);
  for (const [name, version] of await givenVersions()) context.measure(name, version);
  await stage.apply(vaultObjects(program));
  await installDriver(stage, program);
  const job = () => outcomeOfJob(context, vaultNamespace);
  await context.eventually("the initialization of Vault", "Complete", job, waitSeconds);
  await expectVaultPods(context);
  context.measure("OpenBao", await runAs(context, accounts.admin, "bao version"));
}

async function firstSecret(context: Context): Promise<void> {
  await deployApps(context, shopWithFiles);
  await expectCause(context, "shop", /services\/data\/shop\s+Code: 404/);
  await writeSecret(context, "first-token");
  await expectCause(context, "shop", /FailedMount.*key "mail"/);
  await expectPods(context, "shop", "ContainerCreating");
  await writeSecret(context, "mail-password", { verb: "patch", key: "mail" });
  await expectPods(context, "shop", "ready");
  context.check(
    "the user of the pod reads the files",
    await inShop(context, "id -u; cat /run/token; echo; cat /run/mail"),
    "1000\nfirst-token\nmail-password",
  );
  const fileSystem = await inShop(context, "grep ' /run/token ' /proc/mounts | cut -d ' ' -f 3");
  context.check("their file system", fileSystem, "tmpfs");
  const kinds = "secrets,configmaps,events,secretproviderclasspodstatuses";
  const stored = await context.stage.kubectl("get", kinds, "--all-namespaces", "--output=json");
  const copies = ["first-token", btoa("first-token")].filter((form) => stored.includes(form));
  context.check("copies in etcd", copies, []);
}

async function otherNamespace(context: Context): Promise<void> {
  const { stage } = context;
  const objects = (await render([{ ...shop, name: "other", secretFiles: token }])).objectsOf(
    "apps",
  );
  const text = JSON.stringify(objects).replace("services/data/other", "services/data/shop");
  await stage.apply(JSON.parse(text) as JsonObject[]);
  await expectCause(context, "other", /Code: 403/);
  await stage.kubectl("delete", "namespace", "other", "--wait=false");
  await expectPods(context, "other");
}

async function changeAndRestart(context: Context): Promise<void> {
  const { stage } = context;
  await writeSecret(context, "second-token", { verb: "patch" });
  context.check("crashed containers", await restartsIn(context, vaultNamespace), 0);
  const ofCsi = `app.kubernetes.io/name in (${chart.name}, openbao-csi-provider)`;
  const deleted = await stage.kubectl(
    "-n",
    vaultNamespace,
    "delete",
    "pods",
    "-l",
    ofCsi,
    "-o=name",
  );
  context.check("restarted pods", deleted.trim().split("\n").length, 2);
  await expectVaultPods(context);
  context.check("the running pod", await inShop(context, "cat /run/token"), "first-token");
  await deleteShopPod(context);
  await expectPods(context, "shop", "ready");
  context.check("the restarted pod", await inShop(context, "cat /run/token"), "second-token");
}

async function outage(context: Context, program: Program): Promise<void> {
  const { stage } = context;
  await stage.kubectl("-n", vaultNamespace, "scale", "statefulset", "--all", "--replicas=0");
  await expectPods(context, vaultNamespace, "ready", "ready");
  context.check("the running pod", await inShop(context, "cat /run/token"), "second-token");
  await deleteShopPod(context);
  await expectCause(context, "shop", /FailedMount.*failed to login/);
  await stage.kubectl("-n", vaultNamespace, "delete", "daemonset", "openbao-csi-provider");
  await expectPods(context, "shop", "ContainerCreating");
  await stage.apply(vaultObjects(program));
  await expectVaultPods(context);
  await expectPods(context, "shop", "ready");
}

async function removeTooEarly(context: Context, program: Program): Promise<void> {
  const { stage } = context;
  context.check("the program would refuse for", await podsAgainstRemoval(stage), ["shop/shop"]);
  await uninstallDriver(stage);
  await expectPods(context, vaultNamespace, "ready", "ready");
  await deleteShopPod(context);
  await sleep(hangSeconds * 1_000);
  const states = (await statesOf(context, "shop")).toSorted();
  context.check("without the driver", states, ["ContainerCreating", "Terminating"]);
  const named = (await podsAgainstRemoval(stage)).toSorted();
  context.check("the program would name", named, ["shop/shop", "shop/shop (terminating)"]);
  context.measure(
    "their phases",
    await stage.kubectl("-n", "shop", "get", "pods", "-o=jsonpath={..phase}"),
  );
  await installDriver(stage, program);
  await expectPods(context, "shop", "ready");
}

async function remove(context: Context): Promise<void> {
  const { stage } = context;
  const expectRefusalFor = (...pods: readonly string[]): Promise<void> =>
    context.eventually("the program would refuse for", pods, () => podsAgainstRemoval(stage), 60);
  await writeSecret(context, "of-report", { app: "report" });
  await deployApps(context, report);
  await stage.kubectl("-n", "report", "create", "job", "once", "--from=cronjob/report");
  await context.eventually(
    "a job with a file",
    "Complete",
    () => outcomeOfJob(context, "report"),
    60,
  );
  await deployApps(context, shop);
  await stage.kubectl("-n", "shop", "delete", "secretproviderclass", "--all");
  await expectRefusalFor("shop/shop (terminating)");
  await expectRefusalFor();
  await uninstallDriver(stage);
  await stage.kubectl("-n", vaultNamespace, "delete", "daemonset", "openbao-csi-provider");
  await expectPods(context, vaultNamespace, "ready");
  await expectPods(context, "shop", "ready");
  await stage.kubectl("delete", "namespace", "shop", "report", "--timeout=2m");
  const mounts = await stage.nodes[0].run("cat", "/proc/mounts");
  context.check("mounts of the driver on the node", mounts.match(/\S+~csi\S+/g), null);
}

/** "Secrets as files" of docs/applications/secrets.md. */
export async function runDays(context: Context): Promise<void> {
  const program = await render();
  await context.step("the installation", () => install(context, program));
  await context.step("an application waits for its secret", () => firstSecret(context));
  await context.step("another namespace is denied that secret", () => otherNamespace(context));
  await context.step("the value changes, and driver and provider restart", () =>
    changeAndRestart(context),
  );
  await context.step("Vault is down", () => outage(context, program));
  await context.step("a pod hangs without the driver, until it is back", () =>
    removeTooEarly(context, program),
  );
  await context.step("the driver is removed after its last pod", () => remove(context));
}
