import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { ChartWorkload, InstalledChart } from "../../catalog/chart";
import type { ChartValues } from "../../catalog/values";
import { textOrEmpty, valueAt } from "../../config/values";
import { fieldManagerKey, rolloutWaitFor, waitForKey } from "../kubernetes/objectAnnotations";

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
): void {
  const { replicas } = workload;
  const count = replicas && (valueAt(overrides, ...replicas.path.split(".")) ?? replicas.count);
  // `replicas` includes old pods, which are still ready at the start of a rolling update.
  const counts = ["replicas", "updatedReplicas", "readyReplicas"];
  const waitFor = rolloutWaitFor(Number(count ?? 1), counts);
  if (waitFor === undefined) return;
  const revision = release.status.apply((status?: { readonly revision?: number }) =>
    String(status?.revision ?? 0),
  );
  new k8s.apps.v1.DeploymentPatch(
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
    { ...opts, dependsOn: [release], retainOnDelete: true },
  );
}
