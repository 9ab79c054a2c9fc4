import path from "node:path";
import { type AnalyzerInfo, AnalyzerStackConfigureRequest } from "@pulumi/pulumi/proto/analyzer_pb";
import { Empty } from "google-protobuf/google/protobuf/empty_pb";
import { declaredFeatures, rulesConfiguration } from "../../policies/engine/stackConfiguration";
import { rules } from "../../policies/rules";
import { features } from "../support/featureFiles/features";
import type { Subject } from "../support/violationsOf";
import { analyze, answer } from "./packCalls";
import { type PackProcess, startPack } from "./packProcess";
import { deployment, manifest, release } from "./subjects";

const configOf = (sections: object): Record<string, string> =>
  Object.fromEntries(
    Object.entries(sections).map(([key, value]) => [`hybrid:${key}`, JSON.stringify(value)]),
  );

describe("the pack with features", () => {
  let pack: PackProcess;

  async function configureStack(sections: object): Promise<void> {
    const request = new AnalyzerStackConfigureRequest();
    for (const [key, value] of Object.entries(configOf(sections)))
      request.getConfigMap().set(key, value);
    await answer((callback) => pack.client.configureStack(request, callback));
  }
  const violates = async (rule: string, subject: Subject): Promise<boolean> =>
    (await analyze(pack.client, subject)).some((diagnostic) => diagnostic.rule === rule);
  const of = (key: string, subject: Subject): Subject => ({
    ...subject,
    parent: { type: `hybrid:feature:${key}`, name: key },
  });

  beforeAll(async () => {
    pack = await startPack({}, path.join(__dirname, "../support/featureFiles/pack.js"));
  });

  afterAll(() => pack.stop());

  it("has the rules of a feature, with its section, only while it is on", async () => {
    const added = async (): Promise<readonly string[]> =>
      (await answer<AnalyzerInfo>((callback) => pack.client.getAnalyzerInfo(new Empty(), callback)))
        .getPoliciesList()
        .map((policy) => policy.getName())
        .filter((name) => !rules.some((rule) => rule.name === name));
    const rule = "probe-names-are-allowed";
    await configureStack({});
    expect(await added()).toEqual([]);
    await configureStack({ probe: { forbidden: "web" } });
    expect(await added()).toEqual([rule]);
    expect(await violates(rule, deployment("web", {}))).toBe(true);
    expect(await violates(rule, deployment("other", {}))).toBe(false);
  });

  const hostAccess = "host-access-is-allowlisted";
  const namespaces = "privileged-namespaces-are-allowlisted";
  const pod = (name: string, spec: object, namespace = "probe"): Subject =>
    deployment(name, spec, { namespace });
  const namespace = (name: string): Subject =>
    manifest("core/v1:Namespace", name, {
      metadata: { labels: { "pod-security.kubernetes.io/enforce": "privileged" } },
    });
  const network = { hostNetwork: true };
  const port = { containers: [{ name: "c", ports: [{ containerPort: 80, hostPort: 9100 }] }] };
  const disk = { volumes: [{ name: "v", hostPath: { path: "/var" } }] };

  it.each([
    ["the network of a node", hostAccess, pod("agent", network)],
    ["a port of a node", hostAccess, pod("ports", port)],
    ["a path of a node", hostAccess, pod("disks", disk)],
    ["a privileged namespace", namespaces, namespace("probe")],
  ])(
    "allows %s to the enabled feature that declares it, and to no other code",
    async (_, rule, subject) => {
      await configureStack({ probe: {} });
      expect(await violates(rule, of("probe", subject))).toBe(false);
      expect(await violates(rule, subject)).toBe(true);
      await configureStack({});
      expect(await violates(rule, of("probe", subject))).toBe(true);
    },
  );

  it.each([
    ["another workload", hostAccess, pod("other", network)],
    ["a workload of the core's name", hostAccess, pod("cilium", network)],
    ["another namespace", hostAccess, pod("agent", network, "kube-system")],
    ["a port in place of the network", hostAccess, pod("agent", port)],
    ["a path in place of the network", hostAccess, pod("agent", disk)],
    ["the namespace of a feature that is off", namespaces, namespace("idle")],
    ["a chart whose entry uses the network elsewhere", hostAccess, release("probe")],
  ])("refuses %s", async (_, rule, subject) => {
    await configureStack({ probe: {} });
    expect(await violates(rule, of("probe", subject))).toBe(true);
  });
});

describe("the configuration of the pack", () => {
  const app = { name: "git", probed: true, ports: [{ port: 2222, publish: true }] };
  const config = configOf({ apps: [app], network: { adminCidrs: ["203.0.113.7/32"] } });

  it("enables a feature that only an application asks for", () => {
    expect([...declaredFeatures(config, features).keys()]).toEqual(["probe"]);
  });

  it("keeps the published ports of an application with the key of a feature", () => {
    expect(JSON.stringify(rulesConfiguration(config, features))).toContain("2222/tcp");
  });
});
