import { type JsonObject, objectAt, templateText, textAt, valueAt } from "../../config/json";
import { type ProgramGraph, recordGraph } from "../../tests/support/programGraph";
import type { Request } from "../../tests/support/recordProgram";
import type { ApiObject } from "../kubernetes/apiObject";
import { chartModel } from "../kubernetes/models";
import { renderModel } from "../kubernetes/models/render";
import { isAwaitedByHelm } from "../kubernetes/readiness";

/** The Kubernetes object of a resource, or the objects of a release's chart. */
function objectsOf({ type, properties }: Request): readonly JsonObject[] {
  const kind = type.split(":").at(-1) ?? "";
  const chart = textAt(properties, "chart");
  if (kind !== "Release") return [{ ...properties, kind }];
  // The chart of the Gateway API has no pods.
  if (chart.startsWith("./")) return [];
  const [name, namespace] = [textAt(properties, "name"), textAt(properties, "namespace")];
  const model = chartModel(chart);
  if (model === undefined) throw new Error(`${chart}: not in the catalogue`);
  return renderModel(model, { name, namespace, values: objectAt(properties, "values") });
}

const namespaceOf = (object: JsonObject): string => textAt(object, "metadata", "namespace");
const nameOf = (object: JsonObject): string =>
  `${namespaceOf(object)}/${textAt(object, "metadata", "name")}`;

/** Of a DaemonSet, the pods on the two VPS count. */
const podCount = ({ kind, spec }: JsonObject): number =>
  kind === "DaemonSet" ? 2 : Number(valueAt(spec, "replicas") ?? 1);

/** The number of pods that a rollout stops before the first new pod is ready. */
function stoppedPods(workload: JsonObject): number {
  const { kind, spec } = workload;
  const update = objectAt(spec, kind === "Deployment" ? "strategy" : "updateStrategy");
  const limit = valueAt(update, "rollingUpdate", "maxUnavailable");
  if (kind === "DaemonSet") return Number(limit ?? 1);
  if (kind !== "Deployment") return 1;
  if (update["type"] === "Recreate") return podCount(workload);
  const text = templateText(limit ?? "25%");
  const share = text.endsWith("%") ? podCount(workload) / 100 : 1;
  return Math.floor(share * Number.parseInt(text, 10));
}

/** Services with one pod, which must stop before the next one starts. */
const singlePods = [
  // The chart allows one pod for each node, and only one node matches. Attached volumes stay.
  "csi-proxmox/proxmox-csi-plugin-controller",
  // Two pods would change the same DNS records. The name servers continue to answer.
  "dns/external-dns",
  // It uses the only GPU.
  "inference/inference",
];

let graph: ProgramGraph;
beforeAll(async () => {
  graph = await recordGraph();
});

it("waits for each Deployment of a chart for which Helm does not wait", () => {
  const ofType = (kind: string) => graph.resources.filter(({ type }) => type.endsWith(`:${kind}`));
  const unawaited = ofType("Release")
    .flatMap(objectsOf)
    .filter((object) => object["kind"] === "Deployment" && !isAwaitedByHelm(object as ApiObject));
  const awaited = ofType("DeploymentPatch")
    .flatMap(objectsOf)
    .filter((patch) => textAt(patch, "metadata", "annotations", "pulumi.com/waitFor") !== "");
  expect(awaited.map(nameOf)).toEqual(unawaited.map(nameOf));
});

it("never stops all pods of a service at once when 'pulumi up' changes its workloads", () => {
  const all = graph.resources.flatMap((resource) =>
    objectsOf(resource).map((object) => ({ object, resource })),
  );
  const kinds: readonly unknown[] = ["DaemonSet", "Deployment", "MariaDB", "StatefulSet"];
  /** Workloads with the same disruption budget are one service. */
  const serviceOf = (workload: JsonObject): string => {
    const labels = objectAt(workload, "spec", "template", "metadata", "labels");
    const budget = all.find(
      ({ object }) =>
        object["kind"] === "PodDisruptionBudget" &&
        namespaceOf(object) === namespaceOf(workload) &&
        Object.entries(objectAt(object, "spec", "selector", "matchLabels")).every(
          ([key, value]) => labels[key] === value,
        ),
    );
    return nameOf(budget?.object ?? workload);
  };
  const services = new Map<string, typeof all>();
  for (const workload of all.filter(({ object }) => kinds.includes(object["kind"]))) {
    const service = serviceOf(workload.object);
    services.set(service, [...(services.get(service) ?? []), workload]);
  }
  expect([...services.keys()]).toEqual(
    expect.arrayContaining([
      "cert-manager/cert-manager-webhook",
      "external-secrets/external-secrets",
      "dns/galera",
      "dns/pdns-api",
      "dns/pdns-servers",
      "vault/openbao",
      "kube-system/cilium-envoy",
      "kube-system/cilium-operator",
    ]),
  );
  const waits = (one: Request, other: Request): boolean =>
    graph.dependencyNames(one).has(other.name) || graph.dependencyNames(other).has(one.name);
  const interrupted = [...services].filter(([, workloads]) => {
    const pods = workloads.reduce((sum, { object }) => sum + podCount(object), 0);
    // Workloads change at the same time unless one depends on the other.
    return workloads.some(
      (workload) =>
        workloads
          .filter((other) => other === workload || !waits(workload.resource, other.resource))
          .reduce((sum, { object }) => sum + stoppedPods(object), 0) >= pods,
    );
  });
  expect(interrupted.map(([service]) => service).toSorted()).toEqual(singlePods);
});
