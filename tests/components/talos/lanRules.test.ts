import { type ClusterSettings, HybridCluster, setMocks, TalosNode } from "../../../api";
import { lanRules } from "../../../components/talosNode/machineConfig/lanRules";
import { allSecretKeys } from "../../../config/names/coreSecrets";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { exampleInput } from "../../support/examples";

/** The last numbers of the addresses in a rule. */
const hostsIn = (text = ""): string => text.match(/\d+(?=\/32)/g)?.join() ?? "no rule";

const patched = (patch: object) => ({
  talosPatches: { "home-1": [{ apiVersion: "v1alpha1", ...patch }] },
});
const ownRule = (ports: unknown, protocol = "udp") =>
  patched({
    kind: "NetworkRuleConfig",
    name: "own",
    portSelector: { ports: [ports], protocol },
    ingress: [{ subnet: "192.168.1.0/24" }],
  });

it.each<[string, string, object, string[]]>([
  ["hybrid", "its defaults", {}, ["10", "11"]],
  ["hybrid", "a bypass", { cluster: { name: "a", allowDownPeerBypass: true } }, ["10,11", "10,11"]],
  [
    "hybrid",
    "a route past the tunnel",
    patched({ kind: "RoutingRuleConfig", name: "1000", dst: "192.168.1.0/24", table: "main" }),
    ["no rule", "no rule"],
  ],
  ["hybrid", "an own rule", ownRule(8472), ["10", "no rule"]],
  ["hybrid", "an own range", ownRule("8000-9000"), ["10", "no rule"]],
  ["hybrid", "a rule for another port", ownRule(53), ["10", "11"]],
  [
    "hybrid",
    "an own firewall",
    patched({ kind: "NetworkDefaultActionConfig", ingress: "block" }),
    ["10", "no rule"],
  ],
  ["entry", "its defaults", {}, ["10,11,12", "10,11,12", "10,11,12"]],
  ["home", "its defaults", {}, ["16,17,18", "16,17,18", "16,17,18"]],
])("limits VXLAN at home in the shape %s with %s", (shape, _, changes, expected) => {
  const { settings, problems } = validate({ ...exampleInput(shape), ...changes });
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  const rulesAt = (site: string) =>
    settings.nodes.filter((node) => node.site === site).map((node) => lanRules(settings, node));
  expect(
    rulesAt("home").map((rules) =>
      hostsIn(JSON.stringify(rules.find(({ name }) => name === "hybrid-vxlan"))),
    ),
  ).toEqual(expected);
  expect(rulesAt("vps").flat()).toEqual([]);
});

describe("the metrics of a home node", () => {
  function rulesOf(shape: string, changes: object) {
    const { settings, problems } = validate({ ...exampleInput(shape), ...changes }, features);
    if (settings === undefined) throw new Error(JSON.stringify(problems));
    return settings.nodes
      .flatMap((node) => lanRules(settings, node))
      .filter(({ name }) => name === "hybrid-metrics")
      .map(({ portSelector, ingress }) => [
        `${portSelector.protocol} ${portSelector.ports.join()}`,
        ingress.map(({ subnet }) => subnet).join(),
      ]);
  }
  const [cilium, pods] = ["9962,9963,9964,9965", "10.244.0.0/16"];
  const collectors = { monitoring: {}, telemetry: { endpoint: "https://otel.example.org" } };

  it("are open only to the node, its pods and KubeSpan", () => {
    expect(rulesOf("hybrid", collectors)).toEqual(
      [10, 11].map((host) => [`tcp 2381,9100,9101,${cilium}`, `192.168.1.${host}/32,${pods}`]),
    );
  });

  it("are open to the other home nodes where pods work without tunnels", () => {
    const nodes = "10.0.3.16/32,10.0.3.17/32,10.0.3.18/32";
    expect(rulesOf("home", {})).toEqual(Array(3).fill([`tcp ${cilium}`, `${nodes},${pods}`]));
  });

  it("leave a port to the owner's rule, and keep the others closed", () => {
    const rules = rulesOf("hybrid", { ...collectors, ...ownRule(9100, "tcp") });
    expect(rules[1]?.[0]).toBe(`tcp 2381,9101,${cilium}`);
  });
});

const extra = { name: "extra", site: "home", address: "192.168.1.99" } as const;

it.each([
  { when: "at once", isLate: false, isDeployed: false, first: "10,99" },
  { when: "after an await, and that is deployed", isLate: true, isDeployed: true, first: "10,99" },
  { when: "after an await, with a warning", isLate: true, isDeployed: false, first: "10" },
])("admits a worker that the program creates $when", async ({ isLate, isDeployed, first }) => {
  const warn = jest.spyOn(console, "warn").mockImplementation(() => undefined);
  const deployed = { type: "hybrid:cluster:TalosNode", outputs: { ...extra, hostname: "extra" } };
  const run = await setMocks(
    {
      call: ({ token }) =>
        token.endsWith("readStackResourceOutputs")
          ? { outputs: isDeployed ? { deployed } : {} }
          : {},
    },
    "project",
    "stack",
    false,
    "organization",
  );
  const settings = exampleInput("one-vm") as ClusterSettings;
  const secrets = Object.fromEntries(allSecretKeys.map((key) => [key, key]));
  const cluster = new HybridCluster(settings.cluster.name, { settings, secrets });
  if (isLate) await run.resources();
  const node = { ...extra, role: "worker", vmId: 2_299, cores: 4, memoryMiB: 8_192 } as const;
  new TalosNode("extra", { cluster, node });
  const rules = (await run.resources())
    .filter(({ type }) => type.endsWith(":ConfigurationApply"))
    .flatMap(({ inputs }) => JSON.stringify(inputs).match(/hybrid-(vxlan|metrics).*?"/g) ?? []);
  const printed = warn.mock.calls.join();
  warn.mockRestore();
  expect(rules.map(hostsIn)).toEqual([first, first, "10,99", "10,99"]);
  expect(printed.includes("deploy once more")).toBe(first === "10");
});
