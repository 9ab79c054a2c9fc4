import type { ContainerSize } from "../../../catalog/chart";
import type { PlannedPods } from "../../../config/model/plans/plan";
import type { PlannedObject } from "../../../base/kubernetes/object";
import type { Site } from "../../../config/sections/settings";
import { onSite } from "../../../config/names/siteLabel";

export const operatorApi = "operator.knative.dev/v1beta1";

/** A Deployment that the operator creates. */
export interface KnativeWorkload {
  readonly name: string;
  /** Default: its name. */
  readonly container?: string;
  /** With a HorizontalPodAutoscaler, a lower CPU request than 50m would add pods for little load. */
  readonly size: ContainerSize;
  /** Its disruption budget. The default of 80 % would block every drain. */
  readonly budget?: string;
}

/** Serving or Eventing. */
export interface Installation {
  readonly kind: string;
  readonly namespace: string;
  readonly workloads: readonly KnativeWorkload[];
  /** Workloads that nothing here uses. */
  readonly stopped: readonly string[];
}

/** The object from which the operator installs it. */
export function installationObject(
  { kind, namespace, workloads, stopped }: Installation,
  site: Site,
  spec: object,
): PlannedObject {
  const running = workloads.map(({ name, container = name, size }) => ({
    name,
    nodeSelector: onSite(site),
    resources: [
      {
        container,
        requests: { cpu: `${size.requestMillicores}m`, memory: `${size.requestMiB}Mi` },
        limits: { memory: `${size.limitMiB}Mi` },
      },
    ],
  }));
  return {
    apiVersion: operatorApi,
    kind,
    metadata: {
      name: namespace,
      namespace,
      annotations: { "pulumi.com/waitFor": "condition=Ready" },
    },
    spec: {
      ...spec,
      workloads: [...running, ...stopped.map((name) => ({ name, replicas: 0 }))],
      podDisruptionBudgets: workloads.flatMap(({ budget: name }) =>
        name === undefined ? [] : [{ name, maxUnavailable: 1 }],
      ),
    },
  };
}

export const plannedPods = ({ workloads }: Installation, site: Site): readonly PlannedPods[] =>
  workloads.map(({ name, size: { requestMiB, limitMiB } }) => ({
    name,
    placement: site,
    site,
    size: { requestMiB, limitMiB },
  }));
