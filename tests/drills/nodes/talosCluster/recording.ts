import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { type Json, type JsonObject, objectAt, valueAt } from "../../../../base/json";
import { options } from "../../grounds/daemons/run";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import type { TalosCluster } from "./cluster";

/** A namespace at one moment, with the names of `cli/health/status/snapshot.ts`. */
export interface Recording {
  readonly time: string;
  readonly nodes: readonly JsonObject[];
  readonly pods: readonly JsonObject[];
  readonly warnings: readonly JsonObject[];
}

const only = (object: Json | undefined, keys: string): JsonObject =>
  Object.fromEntries(
    Object.entries(objectAt(object)).filter(([key]) => keys.split(" ").includes(key)),
  );

const metadataKeys =
  "name namespace uid creationTimestamp deletionTimestamp labels ownerReferences";

/** Reads the nodes, and the pods and warnings of a namespace. What kubelet and containerd report stays complete. */
export async function observe({ client }: TalosCluster, namespace: string): Promise<Recording> {
  const [nodes, pods, warnings] = await Promise.all([
    client.list("v1", "Node"),
    client.list("v1", "Pod", { namespace }),
    client.list("v1", "Event", { namespace, fieldSelector: "type=Warning" }),
  ]);
  const withoutFields = (object: ApiObject): JsonObject => ({
    ...object,
    metadata: only(object.metadata, metadataKeys),
  });
  return {
    time: new Date().toISOString(),
    nodes: nodes.map((node) => ({
      metadata: only(node.metadata, "name"),
      spec: only(valueAt(node, "spec"), "taints unschedulable"),
      status: {
        ...only(valueAt(node, "status"), "conditions"),
        // The others describe the machine of the drill.
        nodeInfo: only(
          valueAt(node, "status", "nodeInfo"),
          "osImage kubeletVersion containerRuntimeVersion",
        ),
      },
    })),
    pods: pods.map((pod) => ({
      ...withoutFields(pod),
      spec: only(valueAt(pod, "spec"), "nodeName priorityClassName restartPolicy containers"),
    })),
    warnings: warnings.map(withoutFields),
  };
}

/** Writes a recording to the directory of `--record`, if it is given. */
export function keep(name: string, recording: Recording): void {
  if (options.record === undefined) return;
  mkdirSync(options.record, { recursive: true });
  const text = `${JSON.stringify(recording, undefined, 2)}\n`;
  writeFileSync(path.join(options.record, `${name}.json`), text);
}
