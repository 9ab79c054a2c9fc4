import type { ResourceValidationArgs } from "@pulumi/policy";
import { servers } from "../../catalog/servers";
import { textOrEmpty, toStrings, valueAt } from "../../base/values";
import { isOfPlatform } from "./ancestry";
import { repositoryOf } from "./images";
import { listAt } from "../../base/lists";
import type { Workload } from "./workloadTypes";

/** The container that kubectl selects. The others are sidecars. */
function mainContainer({ podSpec, podMetadata }: Workload): unknown {
  const annotation = "kubectl.kubernetes.io/default-container";
  const containers = listAt(podSpec, "containers");
  const name = containers.length > 1 && valueAt(podMetadata, "annotations", annotation);
  if (!name) return containers[0];
  return containers.find((container) => valueAt(container, "name") === name) ?? containers[0];
}

function serverOf(workload: Workload): (typeof servers)[number] | undefined {
  const container = mainContainer(workload);
  const repository = repositoryOf(textOrEmpty(valueAt(container, "image")));
  const server = servers.find(({ image }) => image.test(repository));
  if (server?.command === undefined) return server;
  const words = ["command", "args"].flatMap((key) => toStrings(valueAt(container, key)));
  return server.command.test(words.join(" ")) ? server : undefined;
}

/** A DaemonSet serves its own node, and a job only visits a server. */
const serverKinds = new Set([
  "Deployment",
  "StatefulSet",
  "ReplicaSet",
  "ReplicationController",
  "Pod",
  "Service",
]);

/** The workload with the placement of the catalogue's server that it runs. The stack file places those of the platform, unless a patch does. */
export function withServerPlacement(
  workload: Workload,
  resource: ResourceValidationArgs,
): Workload {
  const { kind, chart } = workload;
  const isPlacedByOwner = !isOfPlatform(resource) || workload.placedBy !== undefined;
  if (chart !== undefined || !serverKinds.has(kind) || !isPlacedByOwner) return workload;
  const placement = serverOf(workload)?.placement;
  if (placement === undefined) return workload;
  // Only a StatefulSet gives members their stable names.
  if (placement === "members" && kind !== "StatefulSet") return workload;
  return { ...workload, placement, isKnownByImage: true };
}

/** The workload if it is a replicated database that needs a majority. */
export function asMembers(
  workload: Workload,
  resource: ResourceValidationArgs,
): Workload | undefined {
  const placed =
    workload.kind === "StatefulSet" ? withServerPlacement(workload, resource) : workload;
  return placed.placement === "members" ? placed : undefined;
}
