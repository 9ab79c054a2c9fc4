import { containersOf } from "../../components/shared/kubernetes/imagePulls";
import { type JsonObject, objectAt, templateText, textAt, valueAt } from "../../base/json";
import { neededCoreSecrets } from "../../config/model/cluster/neededSecrets";
import { validate } from "../../platform/settings/validate";
import { features } from "../../platform/features";
import { exampleInput } from "../../tests/support/examples";
import { exampleSections, recordStack, type Sections } from "../../tests/support/featureExamples";
import { ProgramGraph, recordGraph } from "../../tests/support/programGraph";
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

/** The sections of an example, with a plain application and a login. */
function withLogin(name: string): Sections {
  const sections = exampleInput(name);
  const nodes = (sections["nodes"] as readonly JsonObject[]).map((node) => ({
    ...node,
    ...(node["site"] === "vps" ? { serverType: "ccx33" } : { memoryMiB: 32_768 }),
  }));
  const people = [{ username: "ada", email: "ada@example.org", groups: ["admins"] }];
  const app = {
    image: "ghcr.io/me/app:1.0.0",
    user: 1_000,
    port: 8080,
    site: textAt(nodes[0], "site"),
  };
  const apps = [
    { ...app, name: "www" },
    { ...app, name: "wiki", database: "postgres" },
    { ...app, name: "client", env: { ISSUER: "https://id.example.org" } },
  ];
  return { ...sections, nodes, apps, login: { hostname: "id.example.org", people } };
}

describe.each([
  ...["one-vm", "one-vps"].map((name) => [name, withLogin(name)] as const),
  [
    "all features",
    {
      ...withLogin("hybrid"),
      ...Object.fromEntries(
        Object.values(features).flatMap((one) => Object.entries(exampleSections(features, one))),
      ),
    },
  ] as const,
])("%s", (shape, sections) => {
  let stack: ProgramGraph;
  const ofType = (kind: string) => stack.resources.filter(({ type }) => type.endsWith(`:${kind}`));
  const waitFor = (object: JsonObject): string =>
    textAt(object, "metadata", "annotations", "pulumi.com/waitFor");
  const apps = () => ofType("Deployment").filter(({ name }) => name.includes("-app-"));
  beforeAll(async () => {
    const { settings = {}, problems } = validate(sections, features);
    if (problems.length > 0) throw new Error(JSON.stringify(problems));
    const keys = neededCoreSecrets(settings).map(({ key }) => key);
    const { requests } = await recordStack(sections, features, keys);
    stack = new ProgramGraph(requests.filter(({ kind }) => kind === "inputs"));
  });

  it("waits for each Deployment of a chart for which Helm does not wait", () => {
    const unawaited = ofType("Release")
      .flatMap(objectsOf)
      .filter((object) => object["kind"] === "Deployment" && !isAwaitedByHelm(object as ApiObject));
    const awaited = ofType("DeploymentPatch").flatMap(objectsOf).filter(waitFor);
    expect(awaited.map(nameOf).toSorted()).toEqual(unawaited.map(nameOf).toSorted());
  });

  it("waits until the rolling update of an application has no old pod", () => {
    expect(apps().flatMap(objectsOf).map(waitFor)).toEqual(
      Array(3).fill(expect.stringContaining("{.status.replicas}=1")),
    );
  });

  it("deploys an application after the features that it uses, and after no other", () => {
    const after = (release: string): readonly string[] =>
      ofType("App")
        .filter((app) => [...stack.dependencyNames(app)].some((name) => name.endsWith(release)))
        .map(({ properties }) => textAt(properties, "app"))
        .toSorted();
    const expected =
      shape === "all features"
        ? {
            "-knative-operator": [],
            "-crossplane": [],
            "-harbor-harbor": [],
          }
        : { "-authentik": ["client"], "databases/postgres": ["client", "wiki"] };
    expect(Object.keys(expected).map(after)).toEqual(Object.values(expected));
  });

  it("leaves no default CPU limit of a chart", () => {
    const limited = ofType("Release")
      .flatMap(objectsOf)
      .filter((object) =>
        containersOf(objectAt(object, "spec", "template", "spec")).some(
          (container) => valueAt(container, "resources", "limits", "cpu") !== undefined,
        ),
      );
    // Its init container runs for a second, and a change would restart every agent.
    expect(limited.map(nameOf)).toEqual(["kube-system/cilium"]);
  });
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
