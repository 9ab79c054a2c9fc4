import { ApiError } from "../../../components/shared/kubernetes/connection";
import { FixableError } from "../../../base/fixableError";
import { variablesSecret } from "../../../platform/apps/model/external";
import { stoppedAnnotation } from "../../../platform/apps/model/stopped";
import type {
  Container,
  CronJob,
  Deployment,
  Pod,
  PodSpec,
} from "../../../base/kubernetes/kinds/builtIn";
import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import { nearest } from "../../../base/nearest";
import { volumeName } from "../../../platform/apps/model/names";
import { knativeServiceName, servingApi } from "../../../platform/apps/model/scaleToZero";
import { formatValue } from "../../../config/problems/problem";
import { UsageError } from "../../base/command/exitCodes";
import type { Cluster } from "../../stack/cluster/cluster";
import { annotationOf, createdAt } from "../../stack/cluster/objects";
import type { Invocation } from "../../stack/command";
import { namesIn } from "../../stack/stackEntries";

/* An application as the cluster has it. So the commands also serve one in TypeScript, and need no valid stack file. */

/** A Deployment, a CronJob or a Knative Service. That has its pods in `template`, as a Deployment does. */
export type AppWorkload = KubernetesObject & {
  readonly spec?: NonNullable<Deployment["spec"]> & NonNullable<CronJob["spec"]>;
};

export interface DeployedApp {
  readonly cluster: Cluster;
  readonly name: string;
  readonly kind: "server" | "job" | "knative" | "external";
  /** Null for external pods. */
  readonly workload: AppWorkload | null;
}

export const pathOf = (api: string, app: string, resource: string): string =>
  `/${api === "v1" ? "api" : "apis"}/${api}/namespaces/${app}/${resource}`;

/** The spec of the pods of a Deployment, a CronJob or a Knative Service. */
export function podSpecOf(workload: AppWorkload | null | undefined): PodSpec {
  const spec = workload?.spec?.jobTemplate?.spec ?? workload?.spec;
  return spec?.template?.spec ?? {};
}

/** The containers of a pod, and then its setup steps. */
export const containersAndSteps = (podSpec: PodSpec): readonly Container[] => [
  ...(podSpec.containers ?? []),
  ...(podSpec.initContainers ?? []),
];

/** The path of a claim in `volumes`; its name if no container mounts it there. */
export const mountPathOf = (podSpec: PodSpec, claim: string): string =>
  containersAndSteps(podSpec)
    .flatMap((container) => container.volumeMounts ?? [])
    .map((mount) => mount.mountPath ?? "")
    .find((mountPath) => volumeName(mountPath) === claim) ?? claim;

function unknownApp({ args: [name = ""], directory, stack }: Invocation): Error {
  const names = namesIn(directory, "apps", stack || undefined);
  if (names.includes(name)) return new FixableError(`${name}: is not deployed`, "hybrid up");
  const meant = nearest(name, names);
  const choice = meant === undefined ? `choose from ${names.join(", ")}` : `write ${meant}`;
  return new UsageError(
    `<app>: expected a deployed application, got ${formatValue(name)}`,
    names.length === 0 ? "add it to hybrid:apps, and run 'hybrid up'" : choice,
  );
}

/** The application that the first argument names. */
export async function findApp(invocation: Invocation): Promise<DeployedApp> {
  const { cluster } = invocation;
  const [name = ""] = invocation.args;
  if (!/^[a-z0-9][a-z0-9-]*$/.test(name)) throw unknownApp(invocation);
  // A role for reading logs may lack Secrets and Knative.
  const ifPermitted = (path: string) =>
    cluster.find(path).catch((error: unknown) => {
      if (!(error instanceof ApiError && error.status === 403)) throw error;
    });
  const [secret, server, job, knative] = await Promise.all([
    ifPermitted(pathOf("v1", name, `secrets/${variablesSecret}`)),
    cluster.find(pathOf("apps/v1", name, `deployments/${name}`)),
    cluster.find(pathOf("batch/v1", name, `cronjobs/${name}`)),
    ifPermitted(pathOf(servingApi, name, `services/${knativeServiceName(name)}`)),
  ]);
  if (secret) return { cluster, name, kind: "external", workload: null };
  if (server) return { cluster, name, kind: "server", workload: server };
  if (knative) return { cluster, name, kind: "knative", workload: knative };
  if (job) return { cluster, name, kind: "job", workload: job };
  throw unknownApp(invocation);
}

/** The pods of an application, the oldest first, without those of its backups. */
export async function podsOfApp({ cluster, name, kind }: DeployedApp): Promise<readonly Pod[]> {
  const labelSelector = kind === "external" ? undefined : `app.kubernetes.io/name=${name}`;
  const pods: readonly Pod[] = await cluster.list(pathOf("v1", name, "pods"), { labelSelector });
  return pods.toSorted((a, b) => createdAt(a).localeCompare(createdAt(b)));
}

export const hasStoppedEntry = ({ workload }: DeployedApp): boolean =>
  annotationOf(workload ?? undefined, stoppedAnnotation) === "true";

export const isScaledDown = ({ workload }: DeployedApp): boolean => workload?.spec?.replicas === 0;

function absence(app: DeployedApp): string {
  if (hasStoppedEntry(app))
    return "is stopped. Fix: remove 'stopped: true' from its entry, and run 'hybrid up'";
  if (isScaledDown(app)) return `is scaled to 0. Fix: hybrid app restart ${app.name}`;
  return {
    job: `is a job, and has a pod only for a run, at '${app.workload?.spec?.schedule ?? ""}' in UTC`,
    knative: "sleeps, and has no pod. Fix: send it a request",
    external: "has no pod. Fix: deploy its manifests or its chart",
    server: "has no pod. Fix: 'hybrid status' names the cause",
  }[app.kind];
}

/** Why an application has no pod. */
export const withoutPod = (app: DeployedApp): string => `${app.name}: ${absence(app)}`;
