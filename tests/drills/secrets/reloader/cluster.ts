import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { charts } from "../../../../catalog";
import { uidOf } from "../../../../cli/stack/cluster/objects";
import { type JsonObject, mergeJson, objectAt } from "../../../../base/json";
import { fieldManager } from "../../../../base/kubernetes/fieldManager";
import type { RunResult } from "../../../../base/processes";
import { root } from "../../../../base/root";
import { fullKey } from "../../../../config/file/configKeys";
import { type ApiObject, referenceTo } from "../../../../lab/kubernetes/apiObject";
import { externalSecretsDefinitions } from "../../../../lab/kubernetes/definitions/secrets";
import { stackFileYaml } from "../../../../simulation/engine/dummyStack";
import { settingsInput } from "../../../support/settings";
import { programOf } from "../../grounds/daemons/prerequisites";
import { type Program, renderProgram } from "../../grounds/program";
import type { Image } from "../../grounds/realNode/images";
import type { Context } from "../../grounds/realNode/pods/podDrill";
import { renderChart } from "../../harness/charts";
import { shell } from "../../harness/hybrid";

/* The owner's project and cluster, and what Pulumi, Helm and External Secrets would write to it. */

export const stack = "drill";
/** `/run` is the drill's own. */
const project = "/run/project";
const pulumi = { manager: fieldManager, takesOver: true };

/** The module has the chart from before its release, with the tag of the former one. */
const tag =
  /Reloader (v[\d.]+)/.exec(
    readFileSync(path.join(root, "tools/go/reloader/go.mod"), "utf8"),
  )?.[1] ?? "";
const appImage = "ghcr.io/me/app:1";

export const images: readonly Image[] = [
  { name: appImage, user: "1234", entrypoint: ["sh", "-c", "trap exit TERM; sleep 9999 & wait"] },
  {
    name: `ghcr.io/stakater/reloader:${tag}`,
    files: { "/manager": programOf("reloader") },
    entrypoint: ["/manager"],
  },
];

const small = { image: appImage, site: "home", cpuCores: 0.01, stopSeconds: 10 } as const;
const fromVault = { ...small, secrets: { TOKEN: { vault: "token" } } };
const monthly = { ...fromVault, schedule: "0 3 1 * *", command: ["true"] };

/** @param color a variable of `wiki` */
const sectionsOf = (color: string) => ({
  ...settingsInput(),
  apps: [
    { ...small, name: "ledger", site: "vps", database: true },
    { ...fromVault, name: "shop" },
    { ...monthly, name: "billing" },
    { ...monthly, name: "paused", stopped: true },
    { name: "wiki", workloads: "external", site: "home", env: { COLOR: color } },
  ],
  postgres: {},
});

/** @param seed every generated password follows from it */
export const render = (color = "red", seed?: string): Promise<Program> =>
  renderProgram(sectionsOf(color), seed === undefined ? {} : { seed: btoa(seed.padEnd(32)) });

export function writeProject(): void {
  const config = Object.entries(sectionsOf("red")).map(
    ([key, value]) => [fullKey(key), value] as const,
  );
  mkdirSync(project);
  writeFileSync(path.join(project, "package.json"), "{}");
  writeFileSync(path.join(project, "Pulumi.yaml"), "name: hybrid\nruntime: nodejs\n");
  writeFileSync(
    path.join(project, `Pulumi.${stack}.yaml`),
    stackFileYaml({ config: Object.fromEntries(config) }),
  );
}

export const typed = ({ stage }: Context, line: string): Promise<RunResult> =>
  shell(line, {
    cwd: project,
    variables: {
      PATH: `${path.join(root, ".tools/bin")}:${process.env["PATH"] ?? ""}`,
      KUBECONFIG: stage.kubeconfigFile,
      KUBECACHEDIR: "/run/kubectl",
    },
  });

/** The objects of the chart, with the program's values and these. */
export function chartObjects(
  program: Program,
  more: JsonObject = {},
): Promise<readonly ApiObject[]> {
  const values = [{ image: { tag } }, more].reduce(
    mergeJson,
    objectAt(program.releasesOf(charts.reloader.release)[0], "values"),
  );
  return renderChart(charts.reloader, path.join(root, ".tools", "charts", "reloader"), values);
}

/** Pulumi replaces a Secret whose data differs. */
export async function applySecret({ stage }: Context, secret: ApiObject): Promise<void> {
  const existing = await stage.client.get(referenceTo(secret));
  const next = await stage.client.apply(secret, { ...pulumi, isDryRun: true });
  if (existing && JSON.stringify(existing["data"]) !== JSON.stringify(next["data"]))
    await stage.client.delete(referenceTo(secret), { isForced: true });
  await stage.client.apply(secret, pulumi);
}

/** Applies the objects of the applications. The Secrets from Vault wait for `synchronize`. */
export async function deploy(context: Context, program: Program): Promise<void> {
  const { stage } = context;
  const objects = program.objectsOf("apps") as readonly ApiObject[];
  const ofKinds = (...kinds: readonly string[]) =>
    objects.filter(({ kind }) => kinds.includes(kind));
  await stage.apply([...externalSecretsDefinitions, ...ofKinds("Namespace")]);
  await stage.client.awaitKind("external-secrets.io/v1", "ExternalSecret");
  for (const object of ofKinds("ExternalSecret")) await stage.client.apply(object, pulumi);
  for (const secret of ofKinds("Secret")) await applySecret(context, secret);
  await stage.apply(ofKinds("ConfigMap", "Service", "Deployment", "CronJob"));
}

/** Writes the Secret of an application as External Secrets does: with the annotations of its ExternalSecret. */
export async function synchronize({ stage }: Context, app: string, token: string): Promise<void> {
  const owner = { apiVersion: "external-secrets.io/v1", kind: "ExternalSecret", name: app };
  const source = (await stage.client.get({ ...owner, namespace: app })) ?? null;
  const manager = `--field-manager=externalsecrets.external-secrets.io/${app}`;
  const kubectl = (...args: readonly string[]) => stage.kubectl("-n", app, ...args, manager);
  if (!(await stage.client.get({ apiVersion: "v1", kind: "Secret", namespace: app, name: app })))
    await kubectl("create", "secret", "generic", app, `--from-literal=token=${token}`);
  const metadata = {
    annotations: objectAt(source, "metadata", "annotations"),
    ownerReferences: [{ ...owner, uid: uidOf(objectAt(source)), controller: true }],
  };
  const patch = JSON.stringify({ metadata, data: { token: btoa(token) } });
  await kubectl("patch", "secret", app, "--type=merge", `--patch=${patch}`);
}

const reloadsFor = (secret: string) => ({ "secret.reloader.stakater.com/reload": secret });

function templateOf(name: string, container: JsonObject, more: JsonObject = {}): JsonObject {
  const securityContext = {
    runAsNonRoot: true,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ["ALL"] },
    seccompProfile: { type: "RuntimeDefault" },
  };
  const containers = [{ name, image: appImage, securityContext, ...container }];
  return {
    metadata: { labels: { "app.kubernetes.io/name": name } },
    spec: { containers, ...more },
  };
}

const jobSpec = { template: templateOf("own", { command: ["true"] }, { restartPolicy: "Never" }) };
const ofJob = { namespace: "billing", annotations: reloadsFor("billing") };

/** The owner's manifests: the pods of `wiki`, and two jobs that ask for Reloader. */
export const ownObjects: readonly JsonObject[] = [
  {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "theme", namespace: "wiki" },
    data: { THEME: "light" },
  },
  {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: {
      name: "wiki",
      namespace: "wiki",
      annotations: {
        ...reloadsFor("hybrid-env"),
        "configmap.reloader.stakater.com/reload": "theme",
      },
    },
    spec: {
      selector: { matchLabels: { "app.kubernetes.io/name": "wiki" } },
      template: templateOf("wiki", {
        envFrom: [{ secretRef: { name: "hybrid-env" } }, { configMapRef: { name: "theme" } }],
      }),
    },
  },
  { apiVersion: "batch/v1", kind: "Job", metadata: { ...ofJob, name: "once" }, spec: jobSpec },
  {
    apiVersion: "batch/v1",
    kind: "CronJob",
    metadata: { ...ofJob, name: "own" },
    spec: { schedule: monthly.schedule, jobTemplate: { spec: jobSpec } },
  },
];
