import * as pulumi from "@pulumi/pulumi";
import { ClusterProvider } from "../../components/shared/kubernetes/clusterProvider";
import { resolveOwnNames } from "../../components/hybridCluster/services/ownNames";
import { nodeDocuments } from "../../components/talosNode/machineConfig/machineDocuments";
import { objectsOf } from "../../config/model/plans/planObjects";
import { type JsonObject, objectAt, textAt } from "../../base/json";
import { storedSecretKeys } from "../../platform/apps/model/storedSecrets";
import { mtuChain } from "../../config/model/network/mtuChain";
import { parseStackFile } from "../../platform/stackFile/stackText";
import { validate } from "../../platform/settings/validate";
import { features } from "../../platform/features";
import { CiliumPolicies } from "../support/ciliumPolicies";
import { completeText, exampleInput } from "../support/examples";
import { recordStack } from "../support/featureExamples";
import { homeSettings, ownNameObjects } from "../support/ownNames";
import { record } from "../support/record";
import { settings } from "../support/settings";

const [address, proxy] = ["10.0.3.19", "10.0.3.2"];
const hostnames = ["www.example.org"];
const blog = { name: "blog", image: "a:1", site: "home", port: 80, hostname: "blog.example.org" };
const oldCluster = { name: "k8s", kubernetesVersion: "v1.35.1" };

const directivesOf = async (sections: object): Promise<string> =>
  textAt(
    (await ownNameObjects(homeSettings(sections))).at(-1)?.inputs as JsonObject,
    "data",
    "own-names",
  );

describe("CoreDNS", () => {
  it("answers only A and AAAA, and passes other names on", async () => {
    expect(await directivesOf({ apps: [] })).toBe(`    template IN A {
        match ^www[.]example[.]org[.]$
        answer "{{ .Name }} 30 IN A ${address}"
        fallthrough
    }
    template IN AAAA {
        match ^www[.]example[.]org[.]$
        fallthrough
    }
`);
  });

  it.each([
    [{}, ["10.0.3.16", "10.0.3.17", "10.0.3.18"]],
    [{ address, proxy: { address: proxy } }, [proxy]],
    [{ proxy: { address: proxy, tls: false } }, [proxy]],
    [{ address, proxy: {} }, null],
  ])("with the Gateway %j answers %j", async (gateway, expected) => {
    const text = await directivesOf({ gateway: { ...gateway, hostnames } });
    expect(text.match(/\d+(\.\d+){3}/g)).toEqual(expected);
  });

  it("stays unchanged with a VPS, without a host name, and on an older Kubernetes", async () => {
    expect(await ownNameObjects(settings({ gateway: { hostnames } }))).toEqual([]);
    expect(await directivesOf({ gateway: {}, apps: [] })).toBe("");
    expect(await directivesOf({ cluster: oldCluster })).toBe("");
  });

  it("is patched only after the API server applies the policy", async () => {
    const ask = jest.fn(() => Promise.resolve({ data: { Corefile: "    # hybrid-own-names\n" } }));
    const recorded = await record((opts) => {
      const parent = new pulumi.ComponentResource("test:index:Network", "network", {}, opts);
      const provider = new ClusterProvider(
        "cluster",
        { kubeconfig: pulumi.output("") },
        { parent },
      );
      provider.connect = (work) => work({ ask } as never);
      return resolveOwnNames("own-names", homeSettings(), { parent, provider });
    });
    const patch = recorded.find(({ type }) => type.endsWith(":ConfigMapPatch"));
    const [hook] = patch?.opts.hooks?.beforeCreate ?? [];
    await (hook as pulumi.ResourceHook).callback({} as pulumi.ResourceHookArgs);
    expect(ask.mock.calls).toMatchObject([[{ method: "PATCH", query: { dryRun: "All" } }]]);
  });

  it("matches the names of the Gateway and of tenants, and no other", async () => {
    const text = await directivesOf({
      dns: { provider: { name: "cloudflare", zones: ["example.org"] } },
      gateway: { address, hostnames: ["*.example.org", ...hostnames] },
      tenants: [{ name: "alice", memoryGiB: 1, domain: "alice.example.org", sharesCookies: true }],
      apps: [{ ...blog, access: "home" }],
    });
    const pattern = new RegExp(text.match(/(?<=match ).+/g)?.join("|") ?? "");
    const names = ["www", "a.alice", "nas", "a.www", "blog", "_acme-challenge.alice", "malice"];
    expect(names.filter((name) => pattern.test(`${name}.example.org.`))).toEqual([
      "www",
      "a.alice",
    ]);
  });
});

describe("the machine config", () => {
  const people = [{ username: "alice", email: "alice@example.org", groups: ["admins"] }];
  const login = { hostname: "login.example.org", people };
  const documentsOf = (sections: object): readonly object[] => {
    const stack = homeSettings({ login, apps: [], ...sections });
    return stack.nodes.slice(0, 1).flatMap((node) => nodeDocuments(stack, node, mtuChain([1_500])));
  };
  const hostsOf = (sections: object): readonly object[] =>
    documentsOf(sections).filter((one) => /StaticHost|STATIC_HOSTS/.test(JSON.stringify(one)));

  it.each([
    [{}, "10.0.3.16"],
    [{ address }, address],
    [{ address, proxy: { address: proxy } }, proxy],
  ])("with the Gateway %j gives the API server the login at %s", (gateway, name) => {
    expect(hostsOf({ gateway })).toMatchObject([
      { name, hostnames: [login.hostname] },
      { cluster: { apiServer: { env: { HYBRID_STATIC_HOSTS: `${name} ${login.hostname}` } } } },
    ]);
  });

  it("does not change with a new application", () => {
    expect(documentsOf({ apps: [blog] })).toEqual(documentsOf({}));
  });

  it("gets own registries without a restart of the API server", () => {
    const apps = [blog, { name: "own", site: "home", image: "blog.example.org/me/own:1" }];
    expect(hostsOf({ apps, harbor: { hostname: "harbor.example.org" } })).toMatchObject([
      { hostnames: [blog.hostname, "harbor.example.org", login.hostname] },
      hostsOf({})[1],
    ]);
  });

  it("has no entry for a provider elsewhere", () => {
    const provider = { issuer: "https://auth.example.org/realms/main" };
    expect(hostsOf({ login: { provider } })).toEqual([]);
  });
});

it("lets tenants call Harbor through the Gateway", () => {
  const stack = homeSettings({
    harbor: { hostname: "harbor.example.org" },
    tenants: [{ name: "alice", memoryGiB: 1 }],
  });
  const plans = (stack.features ?? []).map(({ plan }) => plan);
  const policies = plans.flatMap(objectsOf).filter(({ kind }) => kind === "CiliumNetworkPolicy");
  const network = new CiliumPolicies(policies as JsonObject[]);
  const client = { namespace: "tenant-alice", labels: {} };
  const results = plans
    .flatMap(({ routes = [] }) => routes)
    .map(({ namespace, pods: { labels, port } }) => [
      network.callsRoute(client, { namespace, labels }, port),
      network.connects(client, { namespace, labels }, port),
    ]);
  expect(results).toEqual([[["200", "200"], false]]);
});

describe("the stack file", () => {
  const path = "gateway.proxy.address";
  const pathsOf = (sections: object): readonly (readonly string[])[] => {
    const { problems, warnings } = validate({ ...exampleInput("home"), ...sections }, features);
    return [problems, warnings].map((list) =>
      list
        .map((one) => one.path)
        .filter((one) => /proxy|Version|endpoint|smtp.host|egress/.test(one)),
    );
  };

  it.each([
    [{ gateway: { hostnames, proxy: {} } }, [path]],
    [{ gateway: { proxy: {} }, apps: [] }, []],
    [{ gateway: { hostnames, proxy: { address: proxy } } }, []],
    [
      { appBackups: { bucket: "backups", endpoint: "https://www.example.org:9000" } },
      ["appBackups.endpoint"],
    ],
    [{ appBackups: { bucket: "backups", endpoint: "https://nas.example.org:9000" } }, []],
    [{ smtp: { host: "www.example.org", from: "ops@example.org" } }, ["smtp.host"]],
    [{ cluster: oldCluster }, ["cluster.kubernetesVersion"]],
  ])("with %j has the warnings %j", (sections, warnings) => {
    expect(pathsOf(sections)).toEqual([[], warnings]);
  });

  it("names the wrong entry of a long egress", () => {
    const egress = [
      ...["a", "b", "c", "d", "e"].map((one) => `${one}.example.org:443`),
      "192.168.1.0/24:445",
    ];
    const app = { name: "shop", image: "ghcr.io/me/shop:1.0", site: "home", egress };
    expect(pathsOf({ apps: [app] })[0]).toEqual(["apps[0].egress[5]"]);
  });

  it.each([address, "10.0.3.255", "10.0.3.16", "127.0.0.1", "proxy.lan"])(
    "rejects the proxy %s",
    (value) => {
      expect(pathsOf({ gateway: { address, hostnames, proxy: { address: value } } })[0]).toEqual([
        path,
      ]);
    },
  );
});

describe("the complete example behind a proxy", () => {
  let objects: readonly JsonObject[];
  let network: CiliumPolicies;
  const pod = (namespace: string) => ({ namespace, labels: {} });
  const openPorts = (namespace: string, host: { address: string; name?: string }): number[] =>
    [22, 80, 443, 9000].filter((port) =>
      network.connects(pod(namespace), { entity: "world", ...host }, port),
    );

  beforeAll(async () => {
    const { sections } = parseStackFile(completeText("home"), features);
    const valid = validate(sections, features).settings;
    const keys = storedSecretKeys({ apps: valid?.apps ?? [], features: valid?.features ?? [] });
    const stored = Object.fromEntries(keys.map((key) => [`apps:${key}`, "secret"]));
    const { requests } = await recordStack(sections, features, undefined, stored);
    objects = requests.map(({ properties }) => properties);
    network = new CiliumPolicies(objects.filter(({ kind }) => kind === "CiliumNetworkPolicy"));
  });

  it("resolves the host name of each route", () => {
    const text = objects.map((one) => textAt(one, "data", "own-names")).join("");
    const routed = objects
      .filter(({ kind }) => kind === "HTTPRoute")
      .flatMap((route) => (objectAt(route, "spec")["hostnames"] ?? []) as string[]);
    expect(routed).toContain("gitlab.example.org");
    for (const name of routed) expect(text).toContain(`^${name.replaceAll(".", "[.]")}[.]$`);
  });

  it.each([
    ["tenant-alice", [443]],
    ["gitlab", [443]],
    ["open-webui", [443]],
    ["element", []],
    ["nut", []],
  ])("opens to %s the proxy's ports %j", (namespace, ports) => {
    expect(openPorts(namespace, { address: proxy })).toEqual(ports);
  });

  it("opens only the port of the login's provider", () => {
    expect(openPorts("nut", { address: "10.0.2.9", name: "auth.example.org" })).toEqual([443]);
  });

  it("lets an application reach a tenant only through the Gateway", () => {
    expect(network.callsRoute(pod("gitlab"), pod("tenant-alice"), 8080)).toEqual(["200", "200"]);
    expect(network.connects(pod("gitlab"), pod("tenant-alice"), 8080)).toBe(false);
  });
});
