import { createHash } from "node:crypto";
import type * as k8s from "@pulumi/kubernetes";
import type { PlannedObject } from "../../../base/kubernetes/object";
import { containerSecurity, nonRootPod } from "../../../base/kubernetes/containerSecurity";
import { homeNamespace } from "../../../config/model/network/appAccess";
import type { ClusterPlacement } from "../../../config/model/nodes/placement";
import { labelsOf } from "../../apps/components/appNames";
import { onWorkloadNodes } from "../../../components/shared/workloads/placement";
import { configHashKey } from "../../../components/shared/workloads/configHash";

type Container = k8s.types.input.core.v1.Container;
type PodSpec = k8s.types.input.core.v1.PodSpec;

const user = 65_532;

/** An object in the namespace of the proxy and the resolver. */
export const homeObject = (
  apiVersion: string,
  kind: string,
  name: string,
  fields: object,
): PlannedObject => ({
  apiVersion,
  kind,
  metadata: {
    name,
    namespace: homeNamespace,
    // Pulumi waits for ready pods at the DaemonSet.
    ...(kind === "Service" && { annotations: { "pulumi.com/skipAwait": "true" } }),
  },
  ...fields,
});

interface HomeDaemon {
  readonly name: string;
  readonly placement: ClusterPlacement;
  /** Files of its ConfigMap, which is the volume `configuration`. A change restarts the pods. */
  readonly files: Readonly<Record<string, string>>;
  readonly container: Omit<Container, "name">;
  readonly volumes?: readonly k8s.types.input.core.v1.Volume[];
  readonly pod: Partial<PodSpec>;
}

/** A pod on each home node that runs workloads. Kubernetes never evicts it from a disconnected node. */
export function homeDaemon(daemon: HomeDaemon): readonly PlannedObject[] {
  const { name, placement, files, container, volumes = [], pod } = daemon;
  const hash = createHash("sha256").update(JSON.stringify(files)).digest("hex").slice(0, 32);
  const spec: PodSpec = {
    affinity: onWorkloadNodes("home", placement) as object,
    priorityClassName: "system-cluster-critical",
    enableServiceLinks: false,
    securityContext: nonRootPod(user, { runAsGroup: user, fsGroup: user }),
    containers: [
      {
        name,
        ...container,
        // It answers until the node has removed it from its Service.
        lifecycle: { preStop: { sleep: { seconds: 5 } } },
        // The binary has this file capability. Without it in the bounding set, `exec` fails.
        securityContext: containerSecurity({ capabilities: ["NET_BIND_SERVICE"] }),
      },
    ],
    volumes: [{ name: "configuration", configMap: { name } }, ...volumes],
    ...pod,
  };
  return [
    homeObject("v1", "ConfigMap", name, { data: files }),
    homeObject("apps/v1", "DaemonSet", name, {
      spec: {
        selector: { matchLabels: labelsOf(name) },
        // The new pod is ready before the old one stops.
        updateStrategy: {
          type: "RollingUpdate",
          rollingUpdate: { maxSurge: 1, maxUnavailable: 0 },
        },
        template: {
          metadata: { labels: labelsOf(name), annotations: { [configHashKey]: hash } },
          spec,
        },
      },
    }),
  ];
}
