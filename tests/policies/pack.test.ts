import { type AnalyzerInfo, EnforcementLevel } from "@pulumi/pulumi/proto/analyzer_pb";
import { specialSecretSig, specialSigKey } from "@pulumi/pulumi/runtime/rpc";
import { Empty } from "google-protobuf/google/protobuf/empty_pb";
import { version } from "../../package.json";
import { rules } from "../../policies/rules";
import { type Subject, unknown } from "../support/violationsOf";
import * as calls from "./packCalls";
import { type PackProcess, startPack } from "./packProcess";
import {
  cluster,
  compliantCluster,
  configuration,
  firewall,
  node,
  opening,
  server,
} from "./subjects";

/** The first resource of every run. */
const stackResource = { type: "pulumi:pulumi:Stack", name: "hybrid-test" };

let pack: PackProcess;

const analyze = (subject: Subject) => calls.analyze(pack.client, subject);
const analyzeStack = (subjects: readonly Subject[]) => calls.analyzeStack(pack.client, subjects);
const configure = (rule: string, settings: object) =>
  calls.configure(pack.client, { [rule]: settings });

beforeAll(async () => {
  pack = await startPack();
});

afterAll(() => pack.stop());

describe("the running pack", () => {
  it("lists every rule with its texts and settings", async () => {
    const info = (
      await calls.answer<AnalyzerInfo>((callback) =>
        pack.client.getAnalyzerInfo(new Empty(), callback),
      )
    ).toObject();

    expect(info).toMatchObject({ name: "hybrid-cluster", version, supportsconfig: true });
    expect(info.policiesList.map(({ name }) => name)).toEqual(rules.map(({ name }) => name));
    expect(info.policiesList.map(({ remediationSteps }) => remediationSteps)).toEqual(
      rules.map(({ remediationSteps }) => remediationSteps),
    );
    const propertyNames = info.policiesList.map(({ configschema }) =>
      configschema?.properties?.fieldsMap.map(([name]) => name).sort(),
    );
    expect(propertyNames).toEqual(
      rules.map(({ configSchema }) => Object.keys(configSchema?.properties ?? {}).sort()),
    );
  });

  it("refuses a public VXLAN port before the firewall is created", async () => {
    const found = await analyze(
      firewall("edge", [opening("51820", "udp"), opening("8472", "udp")]),
    );

    expect(found).toEqual([
      {
        rule: "open-ports-are-allowlisted",
        level: EnforcementLevel.MANDATORY,
        message: expect.stringMatching(
          /firewall 'edge' port 8472\/udp: is open to 0.0.0.0\/0, ::\/0, expected only .+ Fix: remove the firewall rule/,
        ) as unknown,
      },
    ]);
  });

  it("checks known patches beside an unknown one, and lists that at the end", async () => {
    const found = await analyze(
      configuration("vps-0", [
        "kind: KubeSpanConfig\nenabled: false",
        unknown,
        "cluster: { discovery: { enabled: true }, controlPlane: { endpoint: 'https://10.2.1.1:6443' } }",
        "machine: { features: { kubePrism: { enabled: true, port: 7445 } } }",
      ]),
    );

    const shown = found.filter(({ rule }) => /^kube-span-is|kube-prism$/.test(rule));
    expect(shown.map(({ rule, level }) => ({ rule, level }))).toEqual([
      { rule: "kube-span-is-enabled", level: EnforcementLevel.MANDATORY },
    ]);
    expect((await analyzeStack([])).at(-1)?.message).toMatch(
      /'vps-0' .* \.configPatches\.1: .+, .+, .+ and \d other rules/,
    );
  });

  it("reads a null that a provider plugin adds as an absent property", async () => {
    const initialization = { type: "nocloud", userAccount: null, userDataFileId: null };
    const vm = {
      type: "proxmoxve:index/vmLegacy:VmLegacy",
      name: "home-0",
      inputs: {
        initialization,
        hostpcis: null,
        onBoot: true,
        deleteUnreferencedDisksOnDestroy: false,
      },
    };

    expect(await analyze(stackResource)).toEqual([]);
    expect(await analyze(vm)).toEqual([]);
    expect(await analyzeStack([vm])).toEqual([]);
  });

  it("accepts a credential of a chart that comes from a secret, and rejects a literal", async () => {
    const grafana = (adminPassword: unknown): Subject => ({
      type: "kubernetes:helm.sh/v3:Release",
      name: "grafana",
      inputs: { chart: "kube-prometheus-stack", values: { grafana: { adminPassword } } },
    });
    const refusing = async (subject: Subject): Promise<readonly string[]> =>
      (await analyze(subject)).map(({ rule }) => rule).filter((rule) => rule.includes("literals"));

    const secret = { [specialSigKey]: specialSecretSig, value: "encrypted" };
    expect(await refusing(grafana(secret))).toEqual([]);
    expect(await refusing(grafana("typed"))).toEqual(["credentials-are-not-literals"]);
  });

  describe("with secret inputs", () => {
    const secret = (value: unknown) => ({ [specialSigKey]: specialSecretSig, value });
    const pod = (spec: unknown): Subject => ({
      type: "kubernetes:core/v1:Pod",
      name: "web",
      inputs: { apiVersion: "v1", kind: "Pod", metadata: { name: "web" }, spec },
    });
    const specOf = (wrap: (value: unknown) => unknown) => ({
      nodeSelector: wrap({ "quiet/key": "quiet" }),
      containers: [
        { name: "web", image: wrap("quiet/app:latest"), env: [{ name: "A", value: wrap("node") }] },
      ],
    });
    async function messagesOf(subject: Subject): Promise<string> {
      const all = [stackResource, ...compliantCluster, subject];
      const found = [];
      for (const subject of all) found.push(...(await analyze(subject)));
      return [...found, ...(await analyzeStack(all))].map(({ message }) => message).join("\n");
    }

    it.each([
      ["single values", specOf(secret)],
      ["a whole spec", secret(specOf((value) => value))],
    ])("hides %s, and none of its own words", async (_, spec) => {
      const text = await messagesOf(pod(spec));
      expect(text).not.toContain("quiet");
      expect(text).toContain(`container 'web': runs "[secret]", expected a tag`);
      expect(text).toContain("matches no node, expected a node");
    });

    it("quotes the same values if they are no secrets", async () => {
      const text = await messagesOf(pod(specOf((value) => value)));
      expect(text).toMatch(/runs "quiet\/app:latest"[^]*quiet\/key/);
    });

    it("offers no setting that contains a secret", async () => {
      const rule = { ...opening("", "tcp"), port: secret("4711") };
      const text = await messagesOf(firewall("own", [rule]));
      expect(text).toContain("[secret]");
      expect(text).not.toContain("4711");
    });
  });

  it("accepts a compliant stack", async () => {
    expect(await analyze(stackResource)).toEqual([]);
    expect(await analyzeStack(compliantCluster)).toEqual([]);
  });

  it("reports violations between resources, and unknown values", async () => {
    await analyze(stackResource);
    const secrets = { type: "talos:machine/secrets:Secrets", name: "auth", parent: cluster };
    const found = await analyzeStack([
      cluster,
      secrets,
      node("a", { address: unknown }),
      node("b", { site: "home", address: "10.2.1.1" }),
    ]);

    expect(found.map(({ rule, level }) => [rule, level])).toEqual([
      ["control-planes-are-split-over-sites", EnforcementLevel.MANDATORY],
      ["losing-home-leaves-quorum", EnforcementLevel.MANDATORY],
      ["identities-outlive-the-cluster", EnforcementLevel.MANDATORY],
      ["identities-outlive-the-cluster", EnforcementLevel.MANDATORY],
      ["unchecked-values-are-listed", EnforcementLevel.ADVISORY],
    ]);
    expect(found.at(-1)?.message).toContain(
      "'a' (hybrid:cluster:TalosNode) .address: only-vps-nodes-are-public, node-names-and-addresses-are-unique",
    );
  });

  it("prints the cost of the stack once, with the configured budget", async () => {
    await configure("monthly-cost-is-within-budget", { budgetEuros: 60, vpsBudgetEuros: 100 });
    const vps = server("vps-0", { serverType: "cpx31", location: "hil" });
    const claim = {
      type: "kubernetes:core/v1:PersistentVolumeClaim",
      name: "data",
      inputs: {
        spec: {
          storageClassName: "hcloud-volumes",
          resources: { requests: { storage: "20Gi" } },
        },
      },
      outputs: {},
    };
    expect(await analyze(stackResource)).toEqual([]);
    expect(await analyze(claim)).toEqual([]);
    const found = (await analyzeStack([vps, claim])).filter(({ rule }) => rule.includes("cost"));

    // 62.49 + 0.50 + 20 × 0.0572 = 64.134
    expect(found.map(({ rule, level }) => [rule, level])).toEqual([
      ["monthly-cost-is-within-budget", EnforcementLevel.MANDATORY],
      ["monthly-cost-is-shown", EnforcementLevel.ADVISORY],
    ]);
    expect(found[0]?.message).toContain("monthly cost: is 64.13 EUR, expected 60.00 EUR at most");
    expect(found[1]?.message).toContain("64.13 EUR a month, net; headroom -4.13 of 60.00 EUR");
    expect(found[1]?.message).toContain("volume of data (20 GB)");
  });

  it("uses the settings and exemptions of its configuration", async () => {
    await configure("open-ports-are-allowlisted", {
      publicPorts: ["51820/udp", "2222/tcp"],
      exemptions: [
        {
          resource: "firewall 'edge' port 22/tcp",
          reason: "rescue until Friday",
          expires: "2999-12-31",
        },
      ],
    });
    const found = await analyze(
      firewall("edge", [opening("22"), opening("2222"), opening("443"), opening("23")]),
    );

    expect(found.map(({ message }) => /port (\d+)/.exec(message)?.[1])).toEqual(["443", "23"]);
  });
});
