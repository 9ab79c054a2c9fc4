import { textAt } from "../../base/json";
import { VendorError } from "../../simulation/vendorError";
import type { ApiClient } from "./apiClient";
import { type ApiObject, type ObjectReference, referenceTo } from "./apiObject";
import { isHookJob, manifestsOf, type ReleaseRequest } from "./chart";
import { isAwaitedByHelm, missingPods, remove, untilReady, type Waiting } from "./readiness";

/** A release in the cluster. */
export interface InstalledRelease {
  readonly request: ReleaseRequest;
  readonly revision: number;
  /** What the next revision or a deletion removes. */
  readonly objects: readonly ObjectReference[];
}

/** Helm stores its releases in Secrets whose names begin like this one. */
const recordOf = ({ name, namespace }: Pick<ReleaseRequest, "name" | "namespace">) =>
  ({ apiVersion: "v1", kind: "Secret", namespace, name: `sh.helm.release.v1.${name}` }) as const;

const labelsOf = ({ name }: ReleaseRequest, revision: number, status: string) => ({
  owner: "helm",
  name,
  version: String(revision),
  status,
});

export async function readRelease(
  client: ApiClient,
  release: Pick<ReleaseRequest, "name" | "namespace">,
): Promise<InstalledRelease | undefined> {
  const content = textAt(await client.get(recordOf(release)), "data", "release");
  if (content === "") return undefined;
  return JSON.parse(Buffer.from(content, "base64").toString()) as InstalledRelease;
}

/** Uses a list, which a `WatchedClient` answers from memory. */
export async function isInstalled(
  client: ApiClient,
  release: Pick<ReleaseRequest, "name" | "namespace">,
): Promise<boolean> {
  const { apiVersion, kind, name, namespace } = recordOf(release);
  const secrets = await client.list(apiVersion, kind, { namespace });
  return secrets.some(({ metadata }) => metadata.name === name);
}

/** Helm names its field manager after the executable, which is the Kubernetes plugin. */
const manager = "pulumi-resource-kubernetes";

/**
 * Applies the objects of a release, and deletes those that only the previous revision had.
 *
 * @throws NotReadyError when a workload does not become ready in time
 */
export async function installRelease(
  client: ApiClient,
  request: ReleaseRequest,
  { skipAwait, ...waiting }: Waiting & { readonly skipAwait: boolean },
): Promise<InstalledRelease> {
  const { namespace } = request;
  const previous = await readRelease(client, request);
  const applied: ApiObject[] = [];
  for (const object of await manifestsOf(request)) {
    if (isHookJob(object)) continue;
    await client.awaitKind(object.apiVersion, object.kind, waiting.signal);
    applied.push(await client.apply(object, { manager, takesOver: true, namespace }));
  }
  // Deleting a CRD would delete all its objects.
  const objects = applied
    .filter(({ kind }) => kind !== "CustomResourceDefinition")
    .map(referenceTo);
  const present = new Set(objects.map((reference) => JSON.stringify(reference)));
  for (const reference of previous?.objects ?? []) {
    if (!present.has(JSON.stringify(reference))) await client.delete(reference);
  }
  const release = { request, revision: (previous?.revision ?? 0) + 1, objects };
  const { apiVersion, kind, name } = recordOf(request);
  const stringData = { release: JSON.stringify(release) };
  const labels = labelsOf(request, release.revision, "deployed");
  const record = { apiVersion, kind, metadata: { name, namespace, labels }, stringData };
  await client.apply(record, { manager, takesOver: true });
  if (!skipAwait) {
    await Promise.all(
      applied
        .filter(isAwaitedByHelm)
        .map((object) => untilReady(client, object, waiting, missingPods)),
    );
  }
  return release;
}

/** Runs an upgrade beside a record that a killed run leaves. Helm then refuses the next upgrade. */
export async function asPendingUpgrade<Result>(
  client: ApiClient,
  request: ReleaseRequest,
  upgrade: () => Promise<Result>,
): Promise<Result> {
  const { apiVersion, kind, namespace, name: prefix } = recordOf(request);
  const pending = { apiVersion, kind, namespace, name: `${prefix}.pending` };
  if ((await client.get(pending)) !== undefined)
    throw new VendorError("another operation (install/upgrade/rollback) is in progress");
  const { revision = 0 } = (await readRelease(client, request)) ?? {};
  const labels = labelsOf(request, revision + 1, "pending-upgrade");
  const metadata = { name: pending.name, namespace, labels };
  await client.apply({ apiVersion, kind, metadata }, { manager, takesOver: true });
  try {
    return await upgrade();
  } finally {
    await client.delete(pending, { isForced: true });
  }
}

export async function removeRelease(
  client: ApiClient,
  release: Pick<ReleaseRequest, "name" | "namespace">,
  waiting: Waiting,
): Promise<void> {
  const { objects = [] } = (await readRelease(client, release)) ?? {};
  await Promise.all(objects.map((reference) => remove(client, reference, waiting)));
  await client.delete(recordOf(release), { isForced: true });
}
