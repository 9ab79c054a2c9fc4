import { renderedFiles } from "../../cli/deploy/render/renderedFiles";
import { allSecretKeys } from "../../config/names/coreSecrets";
import { valueAt } from "../../base/values";
import { rulesConfiguration } from "../../policies/engine/stackConfiguration";
import { secret } from "../../simulation/plugins/values";
import { engineConfig, type Sections } from "../support/featureExamples";
import { generatedNames, providerMocks } from "../support/generatedSecrets";
import { privateRoot } from "../support/privateRoot";
import { ProgramGraph } from "../support/programGraph";
import type { Simulation } from "../support/record";
import { recordProgram } from "../support/recordProgram";
import { settings, settingsInput } from "../support/settings";

const token = "Y29uZmlkZW50aWFs";
const reference = { name: "dns-provider", key: "token" };
const directory = "https://ca.example.org/acme/acme/directory";

interface Stack {
  readonly seed?: string;
  /** Type and outputs of each resource, by URN. */
  readonly state?: object;
}

async function run(
  sections: Sections,
  dnsToken = `${token}\n`,
  { seed = "seed", state = {} }: Stack = {},
): Promise<ProgramGraph> {
  const secrets = {
    ...Object.fromEntries(allSecretKeys.map((key) => [`hybrid:${key}`, `secret of ${key}`])),
    "hybrid:dnsToken": dnsToken,
  };
  const generated = generatedNames.map((name) => [name, { text: name, core: name }] as const);
  // The mocks give this value to all random bytes.
  const mocks = await providerMocks({
    ...Object.fromEntries(generated),
    "unseal key": { text: seed, core: seed },
  });
  const call: Simulation["call"] = (args) =>
    args.token.endsWith("readStackResourceOutputs")
      ? { outputs: state }
      : (mocks.call?.(args) ?? {});
  const { requests } = await recordProgram(
    { ...engineConfig(sections), ...secrets },
    Object.keys(secrets),
    { ...mocks, call },
  );
  return new ProgramGraph(requests.filter(({ kind }) => kind === "inputs"));
}

const valuesOf = (graph: ProgramGraph, name: string): unknown =>
  graph.one("Release", name).properties["values"];
const gatewayOf = (graph: ProgramGraph) => graph.one("Gateway", "hybrid-network-shared-gateway");

describe("a stack with only Cloudflare", () => {
  const provider = { name: "cloudflare", zones: ["example.org"] };
  const sections = { ...settingsInput(), dns: { provider } };
  let graph: ProgramGraph;
  beforeAll(async () => {
    graph = await run(sections);
  });

  it("takes the records of a former cluster by its owner ID", async () => {
    const moved = await run({ ...sections, dns: { provider: { ...provider, ownerId: "former" } } });
    expect(valuesOf(moved, "hybrid-dns-provider")).toMatchObject({ txtOwnerId: "former" });
  });

  it("shares its owner ID with no other stack of the same settings", async () => {
    const other = await run(sections, token, { seed: "another seed" });
    const [first, second] = [graph, other].map((one) =>
      valueAt(valuesOf(one, "hybrid-dns-provider"), "txtOwnerId"),
    );
    expect(second).toMatch(/^hybrid-[0-9a-f]{12}$/);
    expect(second).not.toBe(first);
  });

  it.each([
    ["hybrid", /^hybrid$/],
    ["hybrid-0123456789ab", /^hybrid-0123456789ab$/],
    ["another-cluster", /^hybrid-[0-9a-f]{12}$/],
  ])("beside a deployed release with the owner ID %s has %s", async (txtOwnerId, expected) => {
    const type = "kubernetes:helm.sh/v3:Release";
    const urn = `urn:pulumi:test::hybrid::hybrid:dns:ProviderDns$${type}::hybrid-dns-provider`;
    const state = { [urn]: { type, outputs: { values: { txtOwnerId } } } };
    const values = valuesOf(await run(sections, token, { state }), "hybrid-dns-provider");
    expect(valueAt(values, "txtOwnerId")).toMatch(expected);
  });

  it("has ExternalDNS and its secret before the Gateway, and no database", () => {
    expect(valuesOf(graph, "hybrid-dns-provider")).toMatchObject({
      provider: { name: "cloudflare" },
      // Records depend on this derivation.
      txtOwnerId: "hybrid-fbadee2e9abb",
      domainFilters: ["example.org"],
      env: [{ name: "CF_API_TOKEN", valueFrom: { secretKeyRef: reference } }],
    });
    expect(graph.dependencyNames(gatewayOf(graph))).toContain("hybrid-dns-provider");
    expect(graph.resources.filter(({ name }) => /^hybrid-dns-(?!provider)/.test(name))).toEqual([]);
  });

  it("has the token only in one Secret, marked as secret", () => {
    const holders = graph.resources.filter((one) => JSON.stringify(one).includes(token));
    expect(holders.map(({ properties }) => properties)).toMatchObject([
      {
        metadata: { name: reference.name, namespace: "cert-manager" },
        stringData: secret({ token }),
      },
    ]);
  });

  it("points the records to the VPS, and solves challenges at the provider", () => {
    expect(JSON.stringify(gatewayOf(graph).properties)).toMatch(/\/target":"[\d.]+,[\d.]+"/);
    expect(graph.one("ClusterIssuer", "hybrid-certificates-production").properties).toHaveProperty(
      "spec.acme.solvers.0",
      {
        selector: { dnsZones: ["example.org"] },
        dns01: { cloudflare: { apiTokenSecretRef: reference } },
      },
    );
    expect(valuesOf(graph, "hybrid-certificates")).toHaveProperty("config.acmeDNS01Config");
  });
});

describe("a stack with RFC 2136 above a zone of its own, and a private authority", () => {
  const provider = {
    name: "rfc2136" as const,
    zones: ["example.net"],
    server: "192.0.2.53",
    keyName: "k",
  };
  const dns = {
    provider,
    target: "192.0.2.80",
    zones: [{ name: "example.org" }, { name: "k8s.example.net" }],
  };
  let ca: string;
  let sections: Sections;
  let graph: ProgramGraph;
  beforeAll(async () => {
    ca = await privateRoot();
    const oidc = {
      issuer: "https://www.example.org/",
      clientId: "vault",
      groups: { admin: ["a"] },
    };
    sections = settingsInput({ dns, certificates: { acme: { directory, ca } }, vault: { oidc } });
    graph = await run(sections);
  });

  it("gives each zone to one ExternalDNS", () => {
    expect(valuesOf(graph, "hybrid-dns-provider")).toMatchObject({
      domainFilters: ["example.net"],
      excludeDomains: ["k8s.example.net"],
    });
    expect(valuesOf(graph, "hybrid-dns-external-dns")).toMatchObject({
      domainFilters: ["example.org", "k8s.example.net"],
    });
  });

  it("has one issuer, which the Gateway uses", () => {
    const issuers = graph.resources.filter(({ type }) => type.endsWith(":ClusterIssuer"));
    const acme = issuers.filter(({ properties }) => JSON.stringify(properties).includes('"acme"'));
    expect(acme.map(({ properties }) => properties)).toMatchObject([
      {
        metadata: { name: "private-acme" },
        spec: { acme: { server: directory, caBundle: Buffer.from(ca).toString("base64") } },
      },
    ]);
    expect(gatewayOf(graph).properties).toHaveProperty(
      "metadata.annotations",
      expect.objectContaining({
        "cert-manager.io/cluster-issuer": "private-acme",
        "external-dns.kubernetes.io/target": "192.0.2.80",
      }),
    );
  });

  it("gives the root to each node, and to Vault for its identity provider", () => {
    const mentioning = (text: string) =>
      graph.resources.filter((one) => JSON.stringify(one).includes(text));
    expect(mentioning("TrustedRootsConfig")).toHaveLength(settings().nodes.length);
    expect(mentioning("oidc_discovery_ca_pem")).not.toEqual([]);
  });

  it("makes the policy pack allow only its directory", () => {
    expect(rulesConfiguration(engineConfig(sections))).toMatchObject({
      "certificates-come-from-one-authority": { directories: [directory] },
    });
  });

  it("renders the release, and is refused with a whole key statement as secret", async () => {
    const names = renderedFiles(settings({ dns })).map(({ name }) => name);
    expect(names).toContainEqual(expect.stringContaining("external-dns-provider"));
    await expect(run(sections, `secret "${token}";`)).rejects.toThrow("hybrid:dnsToken");
  });
});
