import { features } from "../..";
import { type JsonObject, objectsAt, textAt } from "../../../../base/json";
import { validate } from "../../../settings/validate";
import { CiliumPolicies } from "../../../../tests/support/ciliumPolicies";
import { exampleInput } from "../../../../tests/support/examples";
import { recordStack, type Sections } from "../../../../tests/support/featureExamples";
import { settingsInput } from "../../../../tests/support/settings";
import { templatesHost } from "../job";

const app = (name: string, more: object = {}) => ({
  name,
  image: `ghcr.io/me/${name}:1.0.0`,
  site: "vps",
  user: 1_000,
  port: 8080,
  ...more,
});
const records = [
  { name: "blog", type: "CNAME", values: ["pages.example.net."] },
  { name: "office", type: "A", values: ["198.51.100.7"] },
];
const base = settingsInput();
const sections: Sections = {
  ...base,
  dns: { ...(base["dns"] as object), zones: [{ name: "example.org", records }] },
  gateway: { hostnames: ["*.example.org", "unrouted.example.org"] },
  inference: undefined,
  apps: [
    app("shop", {
      hostname: ["shop.example.org", "shop.example.com"],
      egress: ["api.example.net"],
    }),
    app("worker"),
    app("archive", { hostname: "archive.example.org", stopped: true }),
  ],
  monitoring: { hostname: "grafana.example.org" },
  scan: {},
};

describe("in a stack with foreign names in its records, the scan", () => {
  let objects: readonly JsonObject[] = [];
  beforeAll(async () => {
    const { requests } = await recordStack(sections, features);
    objects = requests.filter(({ kind }) => kind === "inputs").map(({ properties }) => properties);
  });
  const inNamespaces = (kind: string, ...names: readonly string[]) =>
    objects.filter(
      (one) => one["kind"] === kind && names.includes(textAt(one, "metadata", "namespace")),
    );
  const network = () =>
    new CiliumPolicies(inNamespaces("CiliumNetworkPolicy", "scan", "shop", "worker"));
  const job = { namespace: "scan", labels: {} };
  const podOf = (name: string) => ({ namespace: name, labels: { "app.kubernetes.io/name": name } });

  it("has only the routed host names as targets, without those of a stopped application", () => {
    expect(textAt(inNamespaces("ConfigMap", "scan")[0], "data", "targets")).toBe(
      "grafana.example.org\nshop.example.com\nshop.example.org\n",
    );
  });

  it("reaches an application through the Gateway, and in no other way", () => {
    expect(network().callsRoute(job, podOf("shop"), 8080)).toEqual(["200", "200"]);
    const pods = ["shop", "worker", "vault"].map(podOf);
    expect(pods.filter((pod) => network().connects(job, pod, 8080))).toEqual([]);
    const ports = [22, 443, 6443, 10250, 50000];
    expect(ports.filter((port) => network().connects(job, { entity: "host" }, port))).toEqual([
      443,
    ]);
  });

  it("reaches and resolves nothing outside but the source of its templates", () => {
    const names = [templatesHost, "pages.example.net", "office.example.org", "shop.example.com"];
    const reached = names.filter((name) =>
      network().connects(job, { entity: "world", address: "198.51.100.7", name }, 443),
    );
    expect(reached).toEqual([templatesHost]);
    const resolved = inNamespaces("CiliumNetworkPolicy", "scan")
      .flatMap((one) => objectsAt(one, "spec", "egress"))
      .flatMap((rule) => objectsAt(rule, "toPorts"))
      .filter((one) => objectsAt(one, "ports").some(({ port }) => port === "53"));
    expect(resolved.map(({ rules }) => rules)).toEqual([{ dns: [{ matchName: templatesHost }] }]);
  });
});

it("has no key for targets, and takes no flag as the id of a template", () => {
  const pathsWith = (scan: object) =>
    validate({ ...exampleInput("hybrid"), scan }, features).problems.map(({ path }) => path);
  expect(pathsWith({ targets: ["example.net"] })).toEqual(["scan.targets"]);
  expect(pathsWith({ ignore: ["a -target example.net"] })).toEqual(["scan.ignore[0]"]);
});

it("uses the announced address, and plain HTTP behind a proxy that ends TLS", () => {
  const example = exampleInput("home");
  const gateway = { ...(example["gateway"] as object), proxy: { tls: false } };
  const { settings, problems } = validate({ ...example, gateway, scan: {} }, features);
  const plan = JSON.stringify(settings?.features?.find(({ key }) => key === "scan") ?? problems);
  expect(plan).toContain(`{"name":"GATEWAY","value":"${settings?.gateway.address ?? ""}"}`);
  expect(plan).toContain('{"name":"SCHEME","value":"http"}');
  expect(plan).toContain('"remote-node"],"toPorts":[{"ports":[{"port":"80"');
});
