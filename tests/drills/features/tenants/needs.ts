import { writeFileSync } from "node:fs";
import path from "node:path";
import { textAt, valueAt } from "../../../../base/json";
import { attempt } from "../../grounds/daemons/command";
import type { Drill, DrillContext } from "../../harness/drill";
import { type ApiObject, referenceTo } from "../../../../lab/kubernetes/apiObject";
import { toolDirectory } from "../../../../simulation/installation";
import { agentName } from "../../../../platform/features/tenants/agent";
import { releasedPrefix } from "../../../../platform/features/tenants/releasedVolumes";
import { accepted, claim, namespace, object, pod, withoutPods } from "./cases";
import { becomesReady } from "./isolation";
import { withBusyPods } from "./metricsApi";
import { agentContext, alice, bob, type Stage } from "./stage";

type Context = DrillContext<Stage>;
/** Runs a command as alice. @returns its exit code, and its errors and warnings */
type Shell = (line: string, input?: ApiObject) => Promise<string>;

async function shellOf(stage: Stage): Promise<Shell> {
  const cwd = stage.directory;
  const env = { HOME: cwd, KUBECONFIG: path.join(cwd, "alice.json") };
  const access = {
    ...(await stage.accountKubeconfig(namespace, agentName)),
    "current-context": agentContext,
  };
  writeFileSync(env.KUBECONFIG, JSON.stringify(access), { mode: 0o600 });
  return async (line, input) => {
    const [tool = "", ...args] = line.split(" ");
    const { code, stderr } = await attempt(
      path.join(toolDirectory, tool),
      args,
      input && JSON.stringify(input),
      { cwd, env },
    );
    return `${String(code)} ${stderr}`.trim();
  };
}

const tried = "kubectl create --dry-run=server -f -";
/** The part if the text has it, or else the text. */
const partOf = (text: string, part: string): string => (text.includes(part) ? part : text);

/** The chart of `helm create`, with a claim. Its pods have no label `owner`. */
async function chart(context: Context, shell: Shell): Promise<void> {
  const { admin, directory } = context.stage;
  const data = claim({ resources: { requests: { storage: "11Gi" } } }, { name: "shop" });
  await shell("helm create shop");
  writeFileSync(path.join(directory, "shop", "templates", "claim.yaml"), JSON.stringify(data));
  const volumeOf = (name: string): ApiObject => ({
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name },
    spec: {
      storageClassName: "proxmox",
      accessModes: ["ReadWriteOnce"],
      capacity: { storage: "11Gi" },
      hostPath: { path: `/var/mnt/${name}` },
    },
  });
  const install =
    "helm install shop ./shop --set autoscaling.enabled=true,autoscaling.maxReplicas=3";
  for (const name of ["first", "second"]) {
    const phase = async (): Promise<string> =>
      textAt(await admin.get(referenceTo(volumeOf(name))), "status", "phase");
    await context.stage.create([volumeOf(name)]);
    context.check(`the ${name} installation`, await shell("helm install shop ./shop"), "0");
    await context.eventually("its volume", "Bound", phase);
    context.check("helm uninstall", await shell("helm uninstall shop"), "0");
    await context.eventually("its volume stays", "Released", phase);
  }
  const full = "ask the owner of the cluster to delete them";
  for (const one of [claim(), claim({}, { annotations: { [`${releasedPrefix}x`]: "-9Ti" } })]) {
    await context.eventually("with 22 GiB released, she gets no claim", full, async () =>
      partOf(await shell(tried, one), full),
    );
  }
  const ofBob = await (
    await context.stage.person("bob")
  ).apply(claim({}, { namespace: "tenant-bob" }), { manager: "tenant", isDryRun: true });
  context.check("bob gets one", ofBob.metadata.name, "case");
  await admin.delete(referenceTo(volumeOf("first")));
  await context.eventually("the owner has deleted one", "0", () => shell(tried, data));

  context.check("with an autoscaler", await shell(install), "0");
  await becomesReady(context, "shop");
  const pods = () =>
    admin.list("v1", "Pod", {
      namespace,
      labelSelector: "app.kubernetes.io/name=shop,owner=alice",
    });
  await withBusyPods(context.stage, pods, () =>
    context.eventually(
      "under load, it has three pods with her label",
      3,
      async () => (await pods()).length,
      120,
    ),
  );
  context.check("helm uninstall", await shell("helm uninstall shop"), "0");
}

async function commands(context: Context, shell: Shell): Promise<void> {
  const image = "--image=registry.example.org/web:1.0.0";
  for (const line of [
    `run once ${image} --labels=owner=carol`,
    `debug once ${image} --profile=restricted -c debug`,
    "get all",
  ]) {
    context.check(`kubectl ${line}`, await shell(`kubectl ${line}`), "0");
  }
  const once = await context.stage.admin.get(referenceTo(object("Pod", {}, "once")));
  context.check("her own label stays", valueAt(once, "metadata", "labels", "owner"), "carol");
  for (const [line, part] of [
    [`debug once ${image} --profile=sysadmin`, "violates PodSecurity"],
    ["label pod once owner-", "lack the label owner"],
  ] as const) {
    context.check(`refuses kubectl ${line}`, partOf(await shell(`kubectl ${line}`), part), part);
  }
}

async function warnings(context: Context, shell: Shell): Promise<void> {
  for (const [what, one] of Object.entries(accepted)) {
    if (/^(apps|batch)/.test(one.apiVersion))
      context.check(`none for ${what}`, await shell(tried, one), "0");
  }
  for (const [part, [workload, created]] of Object.entries(withoutPods)) {
    const text = await shell(tried, workload);
    const isRefused = (await shell(tried, created)).startsWith("1 ");
    context.check(
      `warns: ${part}`,
      [text.slice(0, 9), partOf(text, part), isRefused],
      ["0 Warning", part, true],
    );
  }
}

export const ordinaryNeeds: Drill<Stage> = {
  name: "tenant-needs",
  description:
    "Helm and kubectl with required labels, an autoscaler, and warnings of workloads without pods",
  run: async (context) => {
    const { stage } = context;
    const admission = { requiredLabels: ["owner", "example.org/team"] };
    await stage.deploy(stage.settingsWith({ tenants: [alice, bob], admission }));
    const shell = await shellOf(stage);
    const lacks = "lack the label owner. Fix";
    await context.eventually("the policies hold", lacks, async () =>
      partOf(await shell(tried, pod({}, { labels: { owner: "" } })), lacks),
    );
    await context.step("kubectl", () => commands(context, shell));
    await context.step("warnings", () => warnings(context, shell));
    await context.step("Helm", () => chart(context, shell));
  },
};
