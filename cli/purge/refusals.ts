import { readsSecretsLabel } from "../../components/secrets/serviceSecret";
import { isKeptNamespace } from "../../config/apps/keptNamespace";
import { dnsLabel } from "../../config/formats";
import { textAt } from "../../config/json";
import { coreNamespaces, namespaceOwners } from "../../config/planning/installedParts";
import { formatValue } from "../../config/problem";
import { type ExportedState, pendingOperations } from "../../config/pulumi/state";
import { resourceType } from "../../config/resourceTypes";
import type { Settings } from "../../config/schema";
import { valueAt } from "../../config/values";
import { UsageError } from "../commandLine/exitCodes";
import { list, type PurgeContext, read } from "./leftover";

/* Only what a removed application has left may be deleted. Each function throws a UsageError otherwise. */

const refusal = (name: string, what: string, fix: string): UsageError =>
  new UsageError(
    `<name>: expected a removed application, got ${formatValue(name)}, ${what}. Fix: ${fix}`,
  );

const otherName = "give the name that the application had in hybrid:apps";

export function requireAbsentFromStackFile(name: string, settings: Settings, stack: string): void {
  if (!dnsLabel.safeParse(name).success) throw refusal(name, "which is no valid name", otherName);
  if (settings.apps.some((app) => app.name === name)) {
    const fix = `remove its entry, and run 'hybrid up --stack ${stack}' first`;
    throw refusal(name, `which is in Pulumi.${stack}.yaml`, fix);
  }
  if (coreNamespaces.includes(name) || namespaceOwners(settings).has(name)) {
    throw refusal(name, "which is a namespace of the platform", otherName);
  }
}

/** The state also has the applications and the resources of the owner's code. */
export function requireAbsentFromState(name: string, state: ExportedState, stack: string): void {
  const isUsed = state.deployment.resources.some(({ urn, type, inputs }) => {
    if (type === resourceType.app) return inputs?.["app"] === name;
    if (type === "kubernetes:core/v1:Namespace") {
      return valueAt(inputs, "metadata", "name") === name && !isKeptNamespace(urn);
    }
    return [valueAt(inputs, "metadata", "namespace"), inputs?.["namespace"]].includes(name);
  });
  if (isUsed) {
    const fix = `run 'hybrid up --stack ${stack}' first. If your own code creates it, remove it there`;
    throw refusal(name, "which is still deployed", fix);
  }
  if (pendingOperations(state).length > 0) {
    throw new UsageError(
      `${stack}: a run is active or was interrupted. Fix: wait for its end, or run 'hybrid recover --stack ${stack}'`,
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

export async function requireUnusedNamespace(context: PurgeContext): Promise<void> {
  const { name } = context;
  const namespace = await read(context, `/api/v1/namespaces/${name}`);
  if (namespace === undefined) return;
  const isOfApp = Object.entries(readsSecretsLabel).every(
    ([key, value]) => textAt(namespace, "metadata", "labels", key) === value,
  );
  if (!isOfApp) throw refusal(name, "a namespace that no application has created", otherName);
  for (const [kind, api, resource] of workloads) {
    const running = (await list(context, `/${api}/namespaces/${name}/${resource}`)).find(
      (one) =>
        textAt(one, "metadata", "deletionTimestamp") === "" &&
        valueAt(one, "metadata", "ownerReferences") === undefined &&
        !["Succeeded", "Failed"].includes(textAt(one, "status", "phase")),
    );
    if (running === undefined) continue;
    const what = `whose namespace still has the ${kind} ${textAt(running, "metadata", "name")}`;
    throw refusal(name, what, "remove it from Git, or uninstall its chart");
  }
}
