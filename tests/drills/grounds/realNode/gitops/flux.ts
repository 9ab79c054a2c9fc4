import { mkdirSync } from "node:fs";
import path from "node:path";
import { type JsonObject, objectAt, textAt, valueAt } from "../../../../../base/json";
import { freePorts } from "../../../../../lab/controlPlane/ports";
import type { Cluster } from "../../cluster/cluster";
import type { Stoppable } from "../../../harness/confinedProcess";
import { applyDefinitions, startController } from "../../../harness/controller";
import type { ApiClient } from "../../../../../lab/kubernetes/apiClient";
import { conditionsOf, type ObjectReference } from "../../../../../lab/kubernetes/apiObject";
import { readRelease } from "../../../../../lab/kubernetes/release";
import { flux } from "../../../../../platform/features/gitops/chart";

const { namespace } = flux;

export const programs = ["source-controller", "kustomize-controller"] as const;

export const repository: ObjectReference = {
  apiVersion: "source.toolkit.fluxcd.io/v1",
  kind: "GitRepository",
  namespace,
  name: "hybrid",
};

export const kustomization = (name: string): ObjectReference => ({
  apiVersion: "kustomize.toolkit.fluxcd.io/v1",
  kind: "Kustomization",
  namespace,
  name,
});

/** The arguments that the chart gives to a controller, by its key in the values. */
const chartArguments = (values: JsonObject, key: string): readonly string[] => [
  "--enable-leader-election",
  ...((valueAt(objectAt(values, key, "container"), "additionalArgs") ?? []) as readonly string[]),
];

/** Nothing listens beyond 127.0.0.1, and failures are retried within seconds. */
const drillArguments = [
  "--metrics-addr=0",
  "--health-addr=0",
  "--requeue-dependency=2s",
  "--max-retry-delay=5s",
];

interface FluxOptions {
  readonly directory: string;
  /** The only certificate authority that Flux trusts. */
  readonly certificateFile: string;
  /** Receives each process, which the caller stops. */
  readonly started: Stoppable[];
}

/** Starts both controllers with the values of the installed release. */
export async function startFlux(cluster: Cluster, options: FluxOptions): Promise<void> {
  const release = await readRelease(cluster.client(), { name: flux.release, namespace });
  if (release === undefined) throw new Error("the release of Flux is not installed");
  await startControllers(cluster, programs, release.request.values, options);
}

/** @param values those of the chart */
export async function startControllers(
  cluster: Pick<Cluster, "adminKubeconfig" | "client">,
  controllers: readonly ((typeof programs)[number] | "helm-controller")[],
  values: JsonObject,
  { directory, certificateFile, started }: FluxOptions,
): Promise<void> {
  const [port = 0] = await freePorts(1);
  const artifacts = path.join(directory, "artifacts");
  mkdirSync(artifacts, { recursive: true });
  const argumentsOf = {
    "source-controller": [
      ...chartArguments(values, "sourceController"),
      `--storage-path=${artifacts}`,
      `--storage-addr=127.0.0.1:${port}`,
      `--storage-adv-addr=127.0.0.1:${port}`,
    ],
    "kustomize-controller": chartArguments(values, "kustomizeController"),
    "helm-controller": chartArguments(values, "helmController"),
  };
  for (const program of controllers) await applyDefinitions(cluster.client(), program);
  for (const program of controllers) {
    const args = [...argumentsOf[program], ...drillArguments];
    const env = { RUNTIME_NAMESPACE: namespace, SSL_CERT_FILE: certificateFile };
    const controller = { program, namespace, serviceAccount: program, args, env };
    started.push(await startController(cluster, directory, controller));
  }
}

/** Makes Flux fetch the repository now, as `flux reconcile` does. */
export function fetchNow(client: ApiClient): Promise<void> {
  const annotations = { "reconcile.fluxcd.io/requestedAt": new Date().toISOString() };
  return client.patch(repository, { metadata: { annotations } });
}

/**
 * The state of a Flux object as `kubectl get` prints it: `True: Applied revision: …`.
 *
 * @param revision that a Kustomization must have attempted
 */
export async function stateOf(
  client: ApiClient,
  reference: ObjectReference,
  revision?: string,
): Promise<string> {
  const object = (await client.get(reference)) ?? {};
  const attempted = textAt(object, "status", "lastAttemptedRevision");
  const ready = conditionsOf(object).find(({ type }) => type === "Ready");
  if (ready === undefined) return "no status";
  const state = `${ready.status}: ${ready.message}`;
  return revision === undefined || attempted === revision ? state : `at revision '${attempted}'`;
}
