import { spawn } from "node:child_process";
import { mkdirSync, openSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { type Json, type JsonObject, objectsAt } from "../../../../../base/json";
import { programOf } from "../../daemons/prerequisites";
import { applyDefinitions } from "../../../harness/controller";
import { nodesDirectory } from "../node";
import type { RealNodeStage } from "../stage";
import { writeVerbs } from "../../../../../platform/features/tenants/requests";
import { namespace } from "../../../../../platform/features/selfService/chart";
import { templating } from "../../../../../platform/features/selfService/packages";

/* Crossplane and its function run as processes of the drill: no registry has their packages here. */

const rbac = "rbac.authorization.k8s.io";
const functionAddress = "127.0.0.1:9443";
const aggregated = { "rbac.crossplane.io/aggregate-to-crossplane": "true" };

/** What the chart and its RBAC manager give the ServiceAccount of Crossplane. */
const chartRights: Readonly<Record<string, readonly string[]>> = {
  "": ["events", "secrets", "serviceaccounts", "services", "configmaps"],
  apps: ["deployments"],
  "apiextensions.k8s.io": ["customresourcedefinitions", "customresourcedefinitions/status"],
  "apiextensions.crossplane.io": ["*"],
  "hybrid.cluster": ["*"],
  "ops.crossplane.io": ["*"],
  "pkg.crossplane.io": ["*"],
  "protection.crossplane.io": ["*"],
};

const account = { kind: "ServiceAccount", name: "crossplane", namespace };

const access: readonly JsonObject[] = [
  { apiVersion: "v1", kind: account.kind, metadata: { name: account.name, namespace } },
  {
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRole",
    metadata: { name: "crossplane" },
    aggregationRule: { clusterRoleSelectors: [{ matchLabels: aggregated }] },
  },
  {
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRole",
    metadata: { name: "crossplane:chart", labels: aggregated },
    rules: Object.entries(chartRights).map(([group, resources]) => ({
      apiGroups: [group],
      resources,
      verbs: writeVerbs,
    })),
  },
  {
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRoleBinding",
    metadata: { name: "crossplane" },
    roleRef: { apiGroup: rbac, kind: "ClusterRole", name: "crossplane" },
    subjects: [account],
  },
];

/** Keeps Crossplane from downloading a package. */
export const paused = { "crossplane.io/paused": "true" };

/** What Crossplane creates once it has downloaded the function. */
async function registerFunction({ client }: RealNodeStage): Promise<void> {
  const { name, image } = templating;
  const revision = { apiVersion: "pkg.crossplane.io/v1", kind: "FunctionRevision" };
  const metadata = { name, labels: { "pkg.crossplane.io/package": name }, annotations: paused };
  const spec = { desiredState: "Active", image, revision: 1 };
  await client.awaitKind(revision.apiVersion, revision.kind);
  await client.apply({ ...revision, metadata, spec }, { manager: "drill" });
  const status = { endpoint: functionAddress, capabilities: ["composition"] };
  await client.patch({ ...revision, name }, { status }, "status");
}

/** @returns the path of a kubeconfig */
function kubeconfigFor(stage: RealNodeStage, user: JsonObject): string {
  const admin = parse(readFileSync(stage.kubeconfigFile, "utf8")) as JsonObject;
  const users: Json = objectsAt(admin, "users").map((one) => ({ ...one, user }));
  const file = path.join(nodesDirectory, "crossplane.kubeconfig");
  writeFileSync(file, JSON.stringify({ ...admin, users }));
  return file;
}

/** Starts Crossplane with the rights of its ServiceAccount, and the function. */
export async function startCrossplane(stage: RealNodeStage): Promise<void> {
  await applyDefinitions(stage.client, "crossplane");
  await stage.apply(access);
  await registerFunction(stage);
  const directory = path.join(nodesDirectory, "crossplane");
  mkdirSync(directory, { recursive: true });
  const signed = await stage.authority.sign({ subject: "CN=crossplane", names: ["127.0.0.1"] });
  writeFileSync(path.join(directory, "ca.crt"), stage.authority.certificatePem);
  writeFileSync(path.join(directory, "tls.crt"), signed.certificatePem);
  writeFileSync(path.join(directory, "tls.key"), signed.privateKeyPem);
  const token = await stage.kubectl(
    "create",
    "token",
    "-n",
    namespace,
    account.name,
    "--duration=9h",
  );
  const start = (name: string, program: string, args: readonly string[], kubeconfig = ""): void => {
    // The diagnosis of a failed drill shows the logs in this directory.
    const log = openSync(path.join(stage.nodes[0].directory, "var", "log", `${name}.log`), "a");
    const env = {
      KUBECONFIG: kubeconfig,
      ENABLE_WEBHOOKS: "false",
      XPKG_CACHE_DIR: directory,
      TLS_CLIENT_CERTS_DIR: directory,
      TLS_SERVER_CERTS_DIR: directory,
    };
    const child = spawn(programOf(program), args, { env, stdio: ["ignore", log, log] });
    stage.atLoss.push(() => child.kill("SIGKILL"));
  };
  start("function", templating.name, [`--address=${functionAddress}`]);
  const own = kubeconfigFor(stage, { token: token.trim() });
  start("crossplane", "crossplane", ["core", "start", "--metrics-port=8090"], own);
}
