import * as hcloud from "@pulumi/hcloud";
import * as pulumi from "@pulumi/pulumi";
import {
  App,
  type ClusterSettings,
  GaleraDns,
  GpuInference,
  HybridCluster,
  type MockedResource,
  ProviderDns,
  setMocks,
  TalosNode,
  Vault,
} from "../../api";
import { publicRoute } from "../../platform/apps/components/publicRoute";
import { removalFix, secretFix, settingFix } from "../../config/problems/fix";
import { wordForCode } from "../../config/problems/wording";
import { allSecretKeys } from "../../config/names/coreSecrets";
import { exampleInput } from "../support/examples";
import { recordRequests } from "../support/recordProgram";
import { prodNodes, settingsInput } from "../support/settings";
import { printedFix } from "../../config/problems/printedFix";
import { validatedSettings } from "../../config/settingsInCode";
import { noPlatform } from "../../config/platform";

const secrets = Object.fromEntries(allSecretKeys.map((key) => [key, `clear ${key}`]));
const oneVps = exampleInput("one-vps") as ClusterSettings;
const [node] = oneVps.nodes as [ClusterSettings["nodes"][number] & { site: "vps" }];
const worker = { ...node, name: "extra", role: "worker", localPathGiB: 0 } as const;

const clusterOf = (changes: object = {}, opts?: pulumi.ComponentResourceOptions): HybridCluster => {
  const settings = { ...oneVps, ...changes };
  return new HybridCluster(settings.cluster.name, { settings, secrets }, opts);
};

async function resourcesOf(program: () => unknown): Promise<readonly MockedResource[]> {
  const run = await setMocks();
  program();
  return run.resources();
}

const named = (all: readonly MockedResource[], type: string): readonly string[] =>
  all.filter((one) => one.type.endsWith(type)).map(({ name }) => name);

it("creates all five components under mocks, and marks each secret", async () => {
  const clear: string[] = [];
  const run = await setMocks({
    newResource: ({ inputs }) => {
      const text = JSON.stringify(inputs, (_key, value: object | null) =>
        value !== null && typeof value === "object" && pulumi.runtime.specialSigKey in value
          ? 0
          : value,
      );
      clear.push(...(text.match(/clear \w+/g) ?? []));
      return { id: "1", state: {} };
    },
  });
  const backup = { bucket: "backups", endpoint: "https://s3.example.net" };
  const settings = settingsInput({ backup }) as ClusterSettings;
  const backupSecretKey = Promise.resolve("clear key");
  const cluster = new HybridCluster("hybrid", {
    settings,
    secrets: { ...secrets, backupSecretKey },
  });
  const vault = new Vault("vault", { cluster });
  new GaleraDns("dns", { cluster });
  new GpuInference("inference", { cluster, vault });
  const extra = { ...prodNodes.homeWorker0, name: "extra", address: "10.2.2.9", vmId: 2_209 };
  new TalosNode("extra", { cluster, node: { ...extra, role: "worker", localPathGiB: 0 } });
  const resources = await run.resources();
  expect(clear).toEqual([]);
  expect(JSON.stringify(resources)).toContain("clear key");
  expect(named(resources, ":ConfigurationApply")).toContain("extra");
  expect(named(resources, ":CronJob")).toEqual(
    expect.arrayContaining(["vault-snapshot", "dns-backup-job"]),
  );
  expect(named(resources, ":Deployment")).toContain("inference-server");
});

it("applies helmValues without a stack", async () => {
  const helmValues = { "cert-manager": { own: 1 }, reloader: { own: 2 } };
  const resources = await resourcesOf(
    () => new Vault("vault", { cluster: clusterOf({ helmValues }) }),
  );
  expect(
    JSON.stringify(resources)
      .match(/"own":\d/g)
      ?.toSorted(),
  ).toEqual(['"own":1', '"own":2']);
});

it("lets the resources of a component wait for its argument dependsOn", async () => {
  const run = await setMocks();
  const requests = recordRequests();
  const dependsOn = [new hcloud.Provider("first")];
  new Vault("vault", { cluster: clusterOf(), dependsOn });
  await run.resources();
  const namespace = requests.find(
    ({ name, type }) => name === "vault" && type.endsWith(":Namespace"),
  );
  expect(namespace?.dependsOn).toContain("pulumi:providers:hcloud::first");
});

it("gives a route its listener, also with a copy of the settings", async () => {
  const resources = await resourcesOf(() => {
    const { settings, kubernetes: provider } = clusterOf();
    const copy = { dns: settings.dns, gateway: { ...settings.gateway } };
    const route = { hostname: "info.example.org", namespace: "info", service: "info", port: 80 };
    publicRoute("info", { ...route, settings: copy }, { provider });
  });
  const gateway = resources.find(({ inputs }) => inputs["kind"] === "Gateway");
  expect(JSON.stringify(gateway)).toContain("info.example.org");
});

it("creates a provider only for a vendor that has none", async () => {
  const resources = await resourcesOf(() => {
    clusterOf();
    const second = { cluster: { name: "second" }, nodes: [{ ...node, name: "other" }] };
    clusterOf(second, { providers: [new hcloud.Provider("own")] });
  });
  expect(named(resources, "providers:hcloud").toSorted()).toEqual(["hetzner", "own"]);
});

it("gives a worker below an owner's component the provider and the installer of its cluster", async () => {
  const providers = new Set<string | undefined>();
  const run = await setMocks({
    newResource: ({ type, provider }) => {
      if (type.endsWith(":Server")) providers.add(provider);
      return { id: "1", state: {} };
    },
  });
  const cluster = clusterOf();
  const parent = new pulumi.ComponentResource("own:index:Pool", "pool");
  const { installer } = new TalosNode("extra", { cluster, node: worker }, { parent });
  await run.resources();
  expect([...providers]).toEqual([expect.stringContaining("::hetzner::")]);
  expect(installer).toMatch(/installer.*:v\d/);
  expect(cluster.installers).toEqual({ "vps-0": installer });
});

it("names the settings in the output on missing backups", async () => {
  await resourcesOf(() => {
    expect(new Vault("vault", { cluster: clusterOf() }).backups).toContain("set settings.backup");
  });
});

it("warns of a section without its component", async () => {
  const warn = jest.spyOn(console, "warn").mockImplementation(() => undefined);
  const sections = { vault: {}, backup: { bucket: "backups", endpoint: "https://s3.example.net" } };
  await resourcesOf(() => new Vault("vault", { cluster: clusterOf(sections) }));
  const printed = warn.mock.calls.join("\n");
  warn.mockRestore();
  expect(printed.match(/settings\.\w+: has no full effect.* no \w+/g)).toEqual([
    "settings.backup: has no full effect, because the program creates no EtcdSnapshots",
  ]);
});

describe("with a configuration", () => {
  const configure = (config: Readonly<Record<string, string>>): void => {
    pulumi.runtime.setAllConfig(config, ["hybrid:dnsToken"]);
  };

  afterEach(() => {
    pulumi.runtime.setAllConfig({});
  });

  it("warns of a section there", async () => {
    const warn = jest.spyOn(console, "warn").mockImplementation(() => undefined);
    await resourcesOf(() => {
      const cluster = JSON.stringify(oneVps.cluster);
      configure({ "hybrid:backup": "{}", "hybrid:policy": "{}", "hybrid:cluster": cluster });
      clusterOf();
    });
    const printed = warn.mock.calls.join("\n");
    warn.mockRestore();
    expect(printed.match(/its section.*/g)).toEqual([
      "its section backup has no effect, because the settings are in code. Fix: move it to settings.backup",
    ]);
  });

  it("gives the settings its policy, whose levels the feature admission follows", async () => {
    await resourcesOf(() => {
      configure({ "hybrid:policy": '{"rules":{"images-are-pinned":"advisory"}}' });
      expect(clusterOf().settings.policy?.rules).toEqual({ "images-are-pinned": "advisory" });
    });
  });

  it.each([
    ["hybrid:policy", '{"budgett":{}}', /hybrid:policy\.budgett: unknown key/],
    ["hybrid:dnsToken", "Bearer abc", /hybrid:dnsToken: expected an API token/],
    ["hybrid:hcloudToken", " ", /secrets\.hcloudToken: is missing/],
  ])("refuses what a stack file refuses in %s", async (key, value, reason) => {
    await setMocks();
    configure({ [key]: value });
    const dns = { provider: { name: "cloudflare", zones: ["example.org"] } };
    const settings = { ...oneVps, dns } as ClusterSettings;
    expect(() => new HybridCluster("one-vps", { settings })).toThrow(reason);
  });
});

it("records a setting of Vault as deployed only if the guard has compared it", async () => {
  const recorded = async (hasVault: boolean): Promise<unknown> => {
    const run = await setMocks();
    const cluster = clusterOf();
    if (hasVault) new Vault("vault", { cluster });
    await run.resources();
    return cluster.outputs["fixedSettings"];
  };
  expect(await recorded(true)).toHaveProperty(["vault.flavor"]);
  expect(await recorded(false)).not.toHaveProperty(["vault.flavor"]);
});

it.each<[string, () => unknown, RegExp]>([
  [
    "an Output",
    () => clusterOf({ network: { adminCidrs: [pulumi.output("203.0.113.7/32")] } }),
    /settings\.network\.adminCidrs\[0]: expected a plain value, got an Output[^]*await/,
  ],
  [
    "a promise in a worker",
    () =>
      new TalosNode("extra", {
        cluster: clusterOf(),
        node: { ...worker, serverType: Promise.resolve("") as never },
      }),
    /node\.serverType: expected a plain value, got a Promise/,
  ],
  [
    "a misspelt key",
    () => clusterOf({ gatewy: {} }),
    /settings\.gatewy: unknown key; did you mean "gateway"\?\n +fix: in the settings, /,
  ],
  [
    "two clusters with one name",
    () => [clusterOf(), clusterOf({ nodes: [{ ...node, name: "other" }] })],
    /expected a new cluster, got one-vps/,
  ],
  ["a policy", () => clusterOf({ policy: {} }), /settings\.policy: .*\n.*hybrid:policy/],
  [
    "missing secrets",
    () => new HybridCluster("one-vps", { settings: oneVps }),
    /secrets\.hcloudToken: is missing[^]*pulumi config set --secret hybrid:hcloudCsiToken/,
  ],
  [
    "Vault without a sealing key",
    () => {
      const tokens = { hcloudToken: "a", hcloudCsiToken: "b" };
      new Vault("vault", {
        cluster: new HybridCluster("one-vps", { settings: oneVps, secrets: tokens }),
      });
    },
    /secrets\.sealingCertificate: is missing/,
  ],
  [
    "Vault with settings in place of its cluster",
    () => new Vault("vault", { settings: oneVps, secrets } as never),
    /^Vault: expected the argument cluster, got \{ settings, secrets }\. Fix: pass \{ cluster }/,
  ],
  [
    "GpuInference without its Vault",
    () => new GpuInference("ai", { cluster: clusterOf() } as never),
    /^GpuInference: expected the argument vault, got \{ cluster }\. Fix: pass \{ cluster, vault }/,
  ],
  [
    "TalosNode without its cluster",
    () => new TalosNode("extra", { node: worker } as never),
    /^TalosNode: expected the argument cluster/,
  ],
  [
    "a token beside the argument secrets",
    () => new HybridCluster("one-vps", { settings: oneVps, hcloudCsiToken: "a" } as never),
    /^HybridCluster: expected no other arguments than settings, secrets, .*got hcloudCsiToken\./,
  ],
  [
    "an argument of App that would have no effect",
    () =>
      new App("a", { app: { name: "a" }, settings: clusterOf().settings, backups: {} } as never),
    /^App: expected no other arguments than app, settings, .*got backups\./,
  ],
  [
    "ProviderDns without a provider",
    () => new ProviderDns("dns", { cluster: clusterOf() }),
    /settings\.dns\.provider: is missing/,
  ],
  [
    "GaleraDns without a zone",
    () => new GaleraDns("dns", { cluster: clusterOf() }),
    /settings\.dns\.zones: is missing/,
  ],
  [
    "two clusters with one node name",
    () => [clusterOf(), clusterOf({ cluster: { name: "second" } })],
    /expected a new node, got vps-0/,
  ],
  [
    "an invalid worker",
    () => new TalosNode("extra", { cluster: clusterOf(), node: { ...worker, localPathGiB: -1 } }),
    /^ +node\.localPathGiB of the TalosNode extra: .*\n +fix: set node\.localPathGiB of the TalosNode extra to /m,
  ],
])("refuses %s", async (_, program, message) => {
  const run = await setMocks();
  expect(program).toThrow(message);
  await run.resources();
});

describe("a message for settings in code", () => {
  it.each(["ghcr.io/me/hybrid:latest!", "hybrid up", "in the stack file", "hybrid:nodes[0]"])(
    "quotes the value %s as it is written",
    async (value) => {
      await resourcesOf(() => {
        expect(() => clusterOf({ apps: [{ name: "a", image: value }] })).toThrow(`got "${value}"`);
        const args = { cluster: clusterOf(), node: { ...worker, name: value } };
        expect(() => new TalosNode("extra", args)).toThrow(`got "${value}"`);
      });
    },
  );

  it.each([
    [settingFix("apps[0].image", "me/hybrid:v1"), 'set settings.apps[0].image to "me/hybrid:v1"'],
    [removalFix("vault.external"), "remove settings.vault.external"],
    [secretFix("apps:key", { from: "file" }), "pulumi config set --secret apps:key < file"],
  ])("prints the remedy %j", async (fix, expected) => {
    await setMocks();
    wordForCode();
    expect(printedFix({ path: "", message: "", ...fix })).toBe(expected);
  });
});

describe("a changed copy of validated settings", () => {
  const withAdmin = (cidr: string, isInPlace = false): HybridCluster => {
    const valid = validatedSettings(oneVps, noPlatform);
    const network = { ...valid.network, adminCidrs: [cidr] };
    const settings = Object.assign(isInPlace ? valid : { ...valid }, { network });
    return new HybridCluster("one-vps", { settings, secrets });
  };

  it.each([
    ["0.0.0.0/0", false],
    ["0.0.0.0/0", true],
    ["no network", false],
  ])("is refused with %s; changed in place: %s", async (cidr, isInPlace) => {
    await setMocks();
    expect(() => withAdmin(cidr, isInPlace)).toThrow("settings.network.adminCidrs[0]: expected");
  });

  it("is deployed if it is valid", async () => {
    const resources = await resourcesOf(() => withAdmin("203.0.113.99/32"));
    expect(JSON.stringify(resources)).toContain("203.0.113.99/32");
  });
});
