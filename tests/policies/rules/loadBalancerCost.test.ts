import { stringify } from "yaml";
import { costIn, messagesOn } from "../../support/packVerdict";
import { type Subject, unknown } from "../../support/violationsOf";

const budgetRule = "monthly-cost-is-within-budget";
const chart = "hcloud-cloud-controller-manager";

const annotationsOf = (annotations: object): object =>
  Object.fromEntries(
    Object.entries(annotations).map(([key, value]) => [
      `load-balancer.hetzner.cloud/${key}`,
      value,
    ]),
  );

const serviceObject = (name: string, annotations: object = {}, spec: object = {}) => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name, namespace: "default", annotations: annotationsOf(annotations) },
  spec: { type: "LoadBalancer", ...spec },
});

const service = (name: string, annotations?: object, spec?: object): Subject => ({
  type: "kubernetes:core/v1:Service",
  name,
  inputs: serviceObject(name, annotations, spec),
});

/** @param variables by their names without the common prefix */
function controller(variables: Readonly<Record<string, object>> = {}, more: object = {}): Subject {
  const env = Object.entries(variables).map(([name, source]) => ({
    name: `HCLOUD_LOAD_BALANCERS_${name}`,
    ...source,
  }));
  const container = { name: "manager", image: `docker.io/hetznercloud/${chart}:v1.26.0`, env };
  return {
    type: "kubernetes:apps/v1:Deployment",
    name: "ccm",
    inputs: { spec: { template: { spec: { containers: [{ ...container, ...more }] } } } },
  };
}

const inFalkenstein = controller({ LOCATION: { value: "fsn1" } });

const costOf = async (...subjects: readonly Subject[]): Promise<string> =>
  costIn(await messagesOn(subjects));

const refusalsOf = async (...subjects: readonly Subject[]): Promise<readonly string[]> =>
  (await messagesOn(subjects))[budgetRule] ?? [];

it("refuses 30 Services that order a load balancer each", async () => {
  const services = Array.from({ length: 30 }, (_, index) =>
    service(`web-${index}`, { location: "fsn1" }),
  );

  expect((await refusalsOf(controller(), ...services))[0]).toContain("is 224.70 EUR");
});

it.each<[string, readonly Subject[]]>([
  ["the controller's location", [inFalkenstein, service("web")]],
  ["a network zone", [controller(), service("web", { "network-zone": "eu-central" })]],
  [
    "the controller's zone after an empty location",
    [
      controller({ LOCATION: { value: "hil" } }),
      service("web", { location: "", "network-zone": "eu-central" }),
    ],
  ],
  [
    "annotations before the controller's defaults",
    [
      controller({ LOCATION: { value: "hil" }, TYPE: { value: "lb31" } }),
      service("web", { location: "nbg1", type: "lb11" }),
    ],
  ],
  ["its annotation, without a controller in the program", [service("web", { location: "fsn1" })]],
  [
    "its YAML",
    [
      inFalkenstein,
      {
        type: "kubernetes:yaml/v2:ConfigGroup",
        name: "web",
        inputs: { yaml: stringify(serviceObject("web")) },
      },
    ],
  ],
  [
    "the values of a chart of the catalogue",
    [
      inFalkenstein,
      {
        type: "kubernetes:helm.sh/v3:Release",
        name: "grafana",
        inputs: { chart: "grafana", values: { service: { type: "LoadBalancer" } } },
      },
    ],
  ],
  [
    "a patch of its type",
    [
      inFalkenstein,
      service("web", {}, { type: "ClusterIP" }),
      { ...service("web"), type: "kubernetes:core/v1:ServicePatch" },
    ],
  ],
])("prices a Service by %s", async (_, subjects) => {
  expect(await costOf(...subjects)).toBe("7.49");
});

it.each<[string, readonly Subject[]]>([
  ["has another type", [inFalkenstein, service("web", { location: "fsn1" }, { type: "NodePort" })]],
  ["has a class", [inFalkenstein, service("web", {}, { loadBalancerClass: "tailscale" })]],
  ["has no location", [controller(), service("web")]],
  ["has no controller of Hetzner", [service("web")]],
  [
    "has a controller without load balancers",
    [controller({ ENABLED: { value: "false" } }), service("web", { location: "fsn1" })],
  ],
])("counts nothing for a Service that %s", async (_, subjects) => {
  expect(await costOf(...subjects)).toBe("");
});

it.each<[string, readonly Subject[]]>([
  ["lb31 in fsn1", [inFalkenstein, service("web", { type: "lb31" })]],
  ["lb21 in fsn1", [controller({ TYPE: { value: "lb21" } }), service("web", { location: "fsn1" })]],
  ["lb11 in hil", [controller({ NETWORK_ZONE: { value: "us-west" } }), service("web")]],
])("refuses %s until serverEuros has its price", async (key, subjects) => {
  expect(await refusalsOf(...subjects)).toEqual([
    expect.stringMatching(`^Service 'default/web': orders .* no price as ${key}.*{${key}: <EUR`),
  ]);
  const messages = await messagesOn(subjects, { [budgetRule]: { serverEuros: { [key]: 20 } } });
  expect([messages[budgetRule], costIn(messages)]).toEqual([undefined, "20.00"]);
});

it.each([
  controller({ LOCATION: { valueFrom: { secretKeyRef: { name: "hcloud", key: "location" } } } }),
  controller({}, { envFrom: [{ configMapRef: { name: "hcloud" } }] }),
])(
  "refuses a Service whose defaults the program does not hold, until it has annotations",
  async (own) => {
    expect(await refusalsOf(own, service("web"))).toEqual([
      expect.stringContaining("Fix: set its annotations"),
    ]);
    expect(await refusalsOf(own, service("web", { location: "fsn1", type: "lb11" }))).toEqual([]);
  },
);

it("prints a lower limit while an annotation is unknown", async () => {
  expect(await costOf(inFalkenstein, service("web", { type: unknown }))).toBe("at least 0.00");
});

it("does so too for a controller outside of the program", async () => {
  expect(await costOf(service("web", { location: "fsn1", type: unknown }))).toBe("at least 0.00");
});
