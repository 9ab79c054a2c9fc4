import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { ChartWorkload, InstalledChart } from "../../../catalog/chart";
import { type ChartValues, releaseValues } from "../../../catalog/values";
import { mergeValues, textOrEmpty, toText, valueAt } from "../../../base/values";
import {
  fieldManagerKey,
  rollingCounts,
  rolloutWaitFor,
  waitForKey,
} from "../kubernetes/objectAnnotations";

interface RolloutArgs {
  readonly release: k8s.helm.v3.Release;
  readonly chart: InstalledChart;
  /** A Deployment whose name starts with that of the release. */
  readonly workload: ChartWorkload;
  /** Values of the chart in the stack file. */
  readonly overrides: ChartValues | undefined;
}

/** The prefix of the objects' names, by the convention of `helm create`. */
function fullName({ release }: InstalledChart, overrides: ChartValues | undefined): string {
  const name = textOrEmpty(overrides?.["nameOverride"]);
  return (
    textOrEmpty(overrides?.["fullnameOverride"]) ||
    (release.includes(name) ? release : `${release}-${name}`)
  );
}

/**
 * Waits for a Deployment of a chart after each revision of its release. Helm waits for no pod if
 * `maxUnavailable` is as large as the number of replicas.
 */
export function awaitRollout(
  name: string,
  { release, chart, workload, overrides }: RolloutArgs,
  opts: pulumi.CustomResourceOptions,
): pulumi.Resource | undefined {
  const { replicas } = workload;
  const count = replicas && (valueAt(overrides, ...replicas.path.split(".")) ?? replicas.count);
  const waitFor = rolloutWaitFor(Number(count ?? 1), rollingCounts);
  if (waitFor === undefined) return undefined;
  const revision = release.status.apply((status?: { readonly revision?: number }) =>
    String(status?.revision ?? 0),
  );
  const timeout = `${chart.timeoutSeconds}s`;
  return new k8s.apps.v1.DeploymentPatch(
    name,
    {
      metadata: {
        name: fullName(chart, overrides) + workload.name.slice(chart.release.length),
        namespace: chart.namespace,
        annotations: {
          [fieldManagerKey]: "chart-rollout",
          [waitForKey]: waitFor,
          "hybrid.cluster/release-revision": revision,
        },
      },
    },
    // Helm deletes the Deployment with its release.
    {
      ...opts,
      dependsOn: [release],
      retainOnDelete: true,
      customTimeouts: { create: timeout, update: timeout },
    },
  );
}

/** Whether the values give a workload a fixed number of pods, of which Helm waits for none. */
function isSkippedByHelm(workload: ChartWorkload, values: ChartValues): boolean {
  const { kind, strategy, replicas, enabledBy = [] } = workload;
  if (kind !== "Deployment" || strategy === undefined || replicas === undefined) return false;
  const at = (path: string): unknown => valueAt(values, ...path.split("."));
  const isScaled = at(replicas.path.replace(/\w+$/, "autoscaling.enabled")) === true;
  if (
    isScaled ||
    !enabledBy.every((condition) => (at(condition.path) ?? condition.default) === true)
  )
    return false;
  const count = Number(at(replicas.path) ?? replicas.default);
  const limit = toText(at(`${strategy}.rollingUpdate.maxUnavailable`) ?? 0);
  return Number.parseInt(limit) >= (limit.endsWith("%") ? 100 : count);
}

/** Calls `awaitRollout` for each Deployment of a release that needs it. */
export function awaitRollouts(
  name: string,
  {
    release,
    chart,
    values,
    overrides,
  }: Omit<RolloutArgs, "workload"> & { readonly values: object },
  opts: pulumi.CustomResourceOptions,
): readonly pulumi.Resource[] {
  const merged = mergeValues(chart.defaults ?? {}, releaseValues(chart, values, overrides));
  return chart.workloads
    .filter((workload) => isSkippedByHelm(workload, merged))
    .flatMap((workload) => {
      const args = { release, chart, workload, overrides: merged };
      return awaitRollout(`${name}-${workload.name}-rollout`, args, opts) ?? [];
    });
}
