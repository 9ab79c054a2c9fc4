import * as pulumi from "@pulumi/pulumi";
import {
  App,
  EtcdSnapshots,
  GaleraDns,
  GpuInference,
  homeAccess,
  HybridCluster,
  type HybridClusterInputs,
  loadConfig,
  type MockedResource,
  PersistentAuth,
  ProviderDns,
  setMocks,
  sharedGateway,
  Vault,
} from "../../api";
import { charts } from "../../catalog";
import { allSecretKeys } from "../../config/names/coreSecrets";
import { valueAt } from "../../base/values";
import { engineConfig, type Sections } from "../support/featureExamples";
import { recordRequests } from "../support/recordProgram";
import { settingsInput } from "../support/settings";

/* Programs that read the stack's configuration with `loadConfig()`, and create the components themselves. */

const { dns } = settingsInput({
  dns: { provider: { name: "cloudflare", zones: ["example.net"] } },
});

/** Runs a program for the prod stack. @returns its resources, and the warnings */
async function run(sections: Sections, program: () => unknown) {
  const mocks = await setMocks();
  const secrets = allSecretKeys.map((key) => [`hybrid:${key}`, "t".repeat(64)] as const);
  pulumi.runtime.setAllConfig(
    { ...engineConfig({ ...settingsInput(), ...sections }), ...Object.fromEntries(secrets) },
    secrets.map(([key]) => key),
  );
  const requests = recordRequests();
  const warn = jest.spyOn(console, "warn").mockImplementation(() => undefined);
  try {
    program();
    return { resources: await mocks.resources(), requests, warnings: warn.mock.calls.join("\n") };
  } finally {
    warn.mockRestore();
  }
}

function ownAuth(): Pick<HybridClusterInputs, "auth"> {
  const { sealingCertificate, sealingPrivateKey } = loadConfig().secrets;
  const args = { talosVersion: "v1.13", sealingCertificate, sealingPrivateKey, unsealKeyCount: 1 };
  return { auth: new PersistentAuth("hybrid-auth", args) };
}

const clusterWith = (args: Partial<HybridClusterInputs> = {}): HybridCluster =>
  new HybridCluster("hybrid", { settings: loadConfig().settings, ...args });

const releasesIn = (resources: readonly MockedResource[]): readonly MockedResource[] =>
  resources.filter(({ type }) => type.endsWith(":Release"));

describe.each([
  ["its default auth", () => ({})],
  ["the argument auth", ownAuth],
])("a cluster with %s", (_, args) => {
  it("applies helmValues to the charts of all components", async () => {
    const all = Object.values(charts);
    const helmValues = Object.fromEntries(all.map(({ name }) => [name, { mark: "mine" }]));
    const { resources } = await run({ helmValues, dns }, () => {
      const cluster = clusterWith(args());
      const vault = new Vault("vault", { cluster });
      new GaleraDns("dns", { cluster });
      new ProviderDns("provider", { cluster });
      new GpuInference("inference", { cluster, vault });
    });
    const releases = releasesIn(resources);
    const unmarked = releases.filter(({ inputs }) => valueAt(inputs, "values", "mark") !== "mine");
    // Its chart is no entry of the catalogue.
    expect(unmarked.map(({ name }) => name)).toEqual(["hybrid-network-gateway-api"]);
    const owners = new Set(releases.map(({ name }) => name.split("-")[0]));
    expect(owners).toEqual(new Set(["hybrid", "vault", "dns", "provider", "inference"]));
  });

  it("creates the providers of its vendors", async () => {
    const { resources } = await run({}, () => clusterWith(args()));
    const vendors = resources.filter(({ type }) => /providers:(hcloud|proxmoxve)/.test(type));
    expect(vendors.map(({ name }) => name).toSorted()).toEqual(["hetzner", "home"]);
  });

  it("warns of each section without its component", async () => {
    const { warnings } = await run({ dns }, () => {
      new EtcdSnapshots("etcd", { cluster: clusterWith(args()) });
    });
    expect(warnings.match(/(?<=creates no )\w+/g)).toEqual([
      "GaleraDns",
      "ProviderDns",
      "GpuInference",
    ]);
  });
});

it("creates the Gateway after the name servers with hasGateway: false and sharedGateway", async () => {
  const { requests } = await run({}, () => {
    const cluster = clusterWith({ hasGateway: false });
    const dns = new GaleraDns("dns", { cluster });
    sharedGateway("hybrid-network", { cluster, dependsOn: [dns] });
  });
  const gateways = requests.filter(
    ({ type, kind }) => type.endsWith(":Gateway") && kind === "inputs",
  );
  expect(gateways.map(({ name }) => name)).toEqual(["hybrid-network-shared-gateway"]);
  expect(gateways[0]?.dependsOn).toContainEqual(
    expect.stringMatching(/Release::dns-external-dns$/),
  );
});

describe("an App with access: home", () => {
  const app = {
    name: "wiki",
    image: "ghcr.io/me/wiki:1.0.0",
    site: "home",
    port: 8080,
    hostname: "wiki.example.org",
    access: "home",
  } as const;

  function createApp(hasHomeAccess: boolean): App {
    const cluster = clusterWith();
    const { settings } = cluster;
    const opts = { provider: cluster.kubernetes, dependsOn: [...cluster.platform] };
    if (hasHomeAccess) homeAccess("hybrid-home", settings, opts);
    return new App("wiki", { app, settings }, opts);
  }

  it("gets the home proxy from homeAccess", async () => {
    const { resources } = await run({}, () => createApp(true));
    const ofHome = resources.filter(({ name }) => name.startsWith("hybrid-home"));
    expect(JSON.stringify(ofHome)).toContain(app.hostname);
  });

  it("is refused without homeAccess", async () => {
    await run({}, () => {
      expect(() => createApp(false)).toThrow(/Fix: call homeAccess .*components\.md#applications/);
    });
  });
});
