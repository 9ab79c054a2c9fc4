import { readsSecretsLabel } from "../../../../components/vault/secrets/serviceSecret";
import { isKeptNamespace } from "../../../../migrations/state/keptNamespace";
import { dnsLabel } from "../../../../config/sections/values/formats";
import type { Namespace } from "../../../../base/kubernetes/kinds/builtIn";
import type { KubernetesObject } from "../../../../base/kubernetes/kinds/live";
import { coreNamespaces, namespaceOwners } from "../../../../config/model/cluster/installedParts";
import { formatValue } from "../../../../config/problems/problem";
import { type ExportedState, pendingOperations } from "../../../../base/pulumi/state";
import { resourceType } from "../../../../base/pulumi/resourceTypes";
import type { Settings } from "../../../../config/sections/settings";
import { stackNames } from "../../../../base/pulumi/stackNames";
import { isInCode, settingsPlace } from "../../../../config/problems/wording";
import type { PurgeContext } from "../../../backups/leftovers/leftover";
import { UsageError } from "../../../base/command/exitCodes";
import { backupFoldersOf } from "../../../stack/bucket/folders";
import { isActive, labelOf, nameOf } from "../../../stack/cluster/objects";
import { labStack } from "../../../stack/selectStack";
import { namesIn } from "../../../stack/stackEntries";

/* Only what a removed application has left may be deleted. Each function throws a UsageError otherwise. */

const refusal = (name: string, what: string, fix: string): UsageError =>
  new UsageError(`<name>: expected a removed application, got ${formatValue(name)}, ${what}`, fix);

const otherName = "give the name that the application had in hybrid:apps";

export function requireAbsentFromStackFile(name: string, settings: Settings, stack: string): void {
  if (!dnsLabel.safeParse(name).success) throw refusal(name, "which is no valid name", otherName);
  if (settings.apps.some((app) => app.name === name)) {
    const fix = `remove it from hybrid:apps, and run 'hybrid up --stack ${stack}' first`;
    throw refusal(name, `which is in ${settingsPlace(stack)}`, fix);
  }
  if (coreNamespaces.includes(name) || namespaceOwners(settings).has(name)) {
    throw refusal(name, "which is a namespace of the platform", otherName);
  }
}

/** The folders that have the backups of applications. */
const appFoldersOf = (directory: string, stack: string): readonly string[] =>
  backupFoldersOf(directory, stack)
    .filter(({ kind }) => kind === "appBackups" || kind === "postgres.backup")
    .map(({ folder }) => folder)
    .sort();

/** A copy of a stack file names the same folder, in which only the application's name tells backups apart. */
export function requireOwnBackups(name: string, directory: string, stack: string): void {
  const own = appFoldersOf(directory, stack);
  for (const otherStack of stackNames(directory)) {
    if (
      [stack, labStack].includes(otherStack) ||
      !namesIn(directory, "apps", otherStack).includes(name)
    )
      continue;
    const folder = appFoldersOf(directory, otherStack).find((candidate) => own.includes(candidate));
    if (folder === undefined) continue;
    const what = `which is in ${isInCode() ? `the stack ${otherStack}` : `Pulumi.${otherStack}.yaml`}, with its backups in the same folder, ${folder}`;
    throw refusal(name, what, "add --keep-backups, and give each stack its own 'prefix'");
  }
}

/** The state also has the applications and the resources of the owner's code. */
export function requireAbsentFromState(name: string, state: ExportedState, stack: string): void {
  const isUsed = state.deployment.resources.some(({ urn, type, inputs }) => {
    if (type === resourceType.app) return inputs?.["app"] === name;
    const { metadata }: KubernetesObject = inputs ?? {};
    if (type === "kubernetes:core/v1:Namespace")
      return metadata?.name === name && !isKeptNamespace(urn);
    // A Helm release has no metadata.
    return [metadata?.namespace, inputs?.["namespace"]].includes(name);
  });
  if (isUsed) {
    const fix = `run 'hybrid up --stack ${stack}' first. If your own code creates it, remove it there`;
    throw refusal(name, "which is still deployed", fix);
  }
  if (pendingOperations(state).length > 0) {
    throw new UsageError(
      `${stack}: a deployment is running or was interrupted`,
      `wait for its end, or run 'hybrid recover --stack ${stack}'`,
    );
  }
}

const workloads = [
  ["Deployment", "apis/apps/v1", "deployments"],
  ["StatefulSet", "apis/apps/v1", "statefulsets"],
  ["DaemonSet", "apis/apps/v1", "daemonsets"],
  ["CronJob", "apis/batch/v1", "cronjobs"],
  ["Pod", "api/v1", "pods"],
] as const;

/** Their pods are judged by their workload, or end by themselves. Any other owner is an object of an operator. */
const podOwners = ["ReplicaSet", "StatefulSet", "DaemonSet", "Job"];

const isJudgedByOwner = (object: KubernetesObject): boolean =>
  (object.metadata?.ownerReferences ?? []).some(({ kind = "" }) => podOwners.includes(kind));

export async function requireUnusedNamespace(context: PurgeContext): Promise<void> {
  const { name } = context;
  const namespace: Namespace | undefined = await context.cluster.find(`/api/v1/namespaces/${name}`);
  if (namespace === undefined) return;
  const isOfApp = Object.entries(readsSecretsLabel).every(
    ([key, value]) => labelOf(namespace, key) === value,
  );
  if (!isOfApp) throw refusal(name, "a namespace that no application has created", otherName);
  for (const [kind, api, resource] of workloads) {
    const objects: readonly KubernetesObject[] = await context.cluster.findAll(
      `/${api}/namespaces/${name}/${resource}`,
    );
    const running = objects.find((object) => isActive(object) && !isJudgedByOwner(object));
    if (running === undefined) continue;
    const what = `whose namespace still has the ${kind} ${nameOf(running)}`;
    throw refusal(name, what, "remove it from Git, or uninstall its chart");
  }
}
