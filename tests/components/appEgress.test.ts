import * as pulumi from "@pulumi/pulumi";
import { declarationsOf } from "../../components/shared/routing/declarations";
import { App } from "../../platform/apps/components/app";
import { guardApps } from "../../platform/apps/components/guard";
import {
  inferenceLabels,
  inferenceNamespace,
  proxyPort,
} from "../../components/gpuInference/names";
import { publicRoute } from "../../platform/apps/components/publicRoute";
import type { AppInput } from "../../platform/apps/section";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../base/json";
import type { Settings } from "../../config/sections/settings";
import { validate } from "../../platform/settings/validate";
import { CiliumPolicies, type Pod } from "../support/ciliumPolicies";
import { backupServerFor } from "../support/backupServer";
import { record } from "../support/record";
import { settingsInput, settings as settingsWith } from "../support/settings";

const served = (name: string, port: number): AppInput => ({
  name,
  image: "a:1",
  site: "home",
  port,
  hostname: [`${name}.example.org`, `${name}.example.net`],
});
const login = { ...served("login", 9000), ports: [{ port: 5432 }] };
const s3 = served("s3", 8333);
const client: AppInput = { name: "client", image: "a:1", site: "vps" };

const works = ["200", "200"];
const timesOut = ["timeout", "timeout"];
/** A policy cannot tell the host names of the Gateway on another node apart. */
const deniedOnOwnNode = ["403", "200"];

type OwnCode = (settings: Settings, opts: pulumi.ComponentResourceOptions) => unknown;

async function cluster(apps: readonly AppInput[], more: object = {}, ownCode?: OwnCode) {
  const settings = settingsWith({ apps: [...apps], ...more });
  const recorded = await record((opts) => {
    const backupServer = backupServerFor(settings, opts);
    for (const app of settings.apps) new App(app.name, { app, settings, backupServer }, opts);
    guardApps(settings);
    declarationsOf(settings).ownCode = ownCode?.(settings, opts);
  });
  const of = (kind: string): readonly JsonObject[] =>
    recorded.flatMap(({ type, inputs }) => (type.endsWith(kind) ? [inputs as JsonObject] : []));
  const pod = (namespace: string, name = namespace): Pod => {
    const workload = [...of(":Deployment"), ...of(":CronJob")].find(
      (one) =>
        textAt(one, "metadata", "namespace") === namespace &&
        textAt(one, "metadata", "name") === name,
    );
    if (workload === undefined) throw new Error(`no workload ${namespace}/${name}`);
    const owner = objectAt(workload, "spec", "jobTemplate");
    const path = ["spec", "template", "metadata", "labels"];
    return { namespace, labels: { ...objectAt(workload, ...path), ...objectAt(owner, ...path) } };
  };
  return { network: new CiliumPolicies(of(":CiliumNetworkPolicy")), pod, of };
}

describe("an application that may connect to the internet", () => {
  it("calls the cluster's host names on both VPS, also its own", async () => {
    const { network, pod } = await cluster([client, { ...login, site: "vps" }, s3]);
    expect(network.callsRoute(pod("client"), pod("login"), 9000)).toEqual(works);
    expect(network.callsRoute(pod("client"), pod("s3"), 8333)).toEqual(works);
    expect(network.callsRoute(pod("login"), pod("login"), 9000)).toEqual(works);
  });

  it("connects directly only to applications in its calls", async () => {
    const { network, pod } = await cluster([{ ...client, calls: ["s3"] }, login, s3]);
    expect(network.connects(pod("client"), pod("s3"), 8333)).toBe(true);
    expect(network.connects(pod("client"), pod("login"), 9000)).toBe(false);
    expect(network.connects(pod("client"), pod("login"), 5432)).toBe(false);
    expect(network.connects(pod("client"), { entity: "host" }, 6443)).toBe(false);
    const atHome = { entity: "world", address: "10.2.0.2" } as const;
    expect(network.connects(pod("client"), atHome, 9000)).toBe(false);
  });

  it("gets no backend at home, where no Gateway runs", async () => {
    const inference = { hostname: "llm.example.org" };
    const gateway = { hostnames: [inference.hostname] };
    const { network, pod } = await cluster([login], { inference, gateway });
    const proxy = { namespace: inferenceNamespace, labels: inferenceLabels };
    expect(network.callsRoute(pod("login"), proxy, proxyPort)).toEqual(deniedOnOwnNode);
    expect(network.connects(pod("login"), proxy, proxyPort)).toBe(false);
  });

  it("calls the proxy of the model API, and no other port or pod of it", async () => {
    const inference = { hostname: "llm.example.org" };
    const gateway = { hostnames: [inference.hostname] };
    const { network, pod } = await cluster([client], { inference, gateway });
    const proxy = { namespace: inferenceNamespace, labels: inferenceLabels };
    expect(network.callsRoute(pod("client"), proxy, proxyPort)).toEqual(works);
    expect(network.connects(pod("client"), proxy, 11434)).toBe(false);
    expect(network.connects(pod("client"), { ...proxy, labels: {} }, proxyPort)).toBe(false);
  });
});

describe("an application with a list of hosts", () => {
  it.each(["login.example.org", "login.example.net"])("calls %s on both VPS", async (host) => {
    const { network, pod } = await cluster([{ ...client, egress: [host] }, login, s3]);
    expect(network.callsRoute(pod("client"), pod("login"), 9000)).toEqual(works);
    expect(network.callsRoute(pod("client"), pod("s3"), 8333)).toEqual(deniedOnOwnNode);
    expect(network.connects(pod("client"), pod("login"), 9000)).toBe(false);
    expect(network.connects(pod("client"), { entity: "remote-node" }, 50000)).toBe(false);
    const outside = { entity: "world", address: "198.51.100.1" } as const;
    expect(network.connects(pod("client"), outside, 443)).toBe(false);
  });

  it.each([
    ["www.example.org", true],
    ["smtp.example.org", false],
  ])("reaches the Gateway for %s without a route in the program: %s", async (host, isOpen) => {
    const gateway = { hostnames: ["www.example.org"] };
    const { network, pod } = await cluster([{ ...client, egress: [host] }], { gateway });
    expect(network.connects(pod("client"), { entity: "remote-node" }, 443)).toBe(isOpen);
  });

  it.each<Partial<AppInput>>([{ egress: "none" }, { egress: ["smtp.example.org"] }])(
    "does not reach the Gateway with %j",
    async (egress) => {
      const { network, pod } = await cluster([{ ...client, ...egress }, login]);
      expect(network.callsRoute(pod("client"), pod("login"), 9000)).toEqual(timesOut);
    },
  );
});

describe("the backup of an application without egress", () => {
  const wiki: AppInput = { ...client, egress: "none", volumes: { "/data": 10 }, user: 1000 };
  const withBucket = (endpoint: string) =>
    cluster([wiki, login, s3], { appBackups: { bucket: "backups", endpoint } });

  it.each(["server-vps", "maintenance"])("calls a bucket of the cluster in %s", async (name) => {
    const { network, pod } = await withBucket("https://s3.example.org/");
    const caller = pod("hybrid-backup", name);
    expect(network.callsRoute(caller, pod("s3"), 8333)).toEqual(works);
    expect(network.callsRoute(caller, pod("login"), 9000)).toEqual(deniedOnOwnNode);
    expect(network.connects(caller, pod("s3"), 8333)).toBe(false);
    expect(network.callsRoute(pod("client", "backup"), pod("s3"), 8333)).toEqual(timesOut);
  });

  it("gets no backend for a bucket elsewhere", async () => {
    const { network, pod } = await withBucket("https://s3.example.com/");
    const server = pod("hybrid-backup", "server-vps");
    expect(network.callsRoute(server, pod("s3"), 8333)).toEqual(deniedOnOwnNode);
  });
});

describe("the owner's code", () => {
  it("adds callers and routes in any order, also asynchronously", async () => {
    const { network, pod } = await cluster([client, login], {}, async (settings, opts) => {
      const egress = ["s3.example.org", "login.example.org"];
      new App("early", { settings, app: { ...client, name: "early", egress } }, opts);
      await new Promise((resolve) => setImmediate(resolve));
      new App("s3", { settings, app: s3 }, opts);
    });
    expect(network.callsRoute(pod("client"), pod("s3"), 8333)).toEqual(works);
    expect(network.callsRoute(pod("early"), pod("s3"), 8333)).toEqual(works);
    expect(network.callsRoute(pod("early"), pod("login"), 9000)).toEqual(works);
    expect(network.connects(pod("early"), pod("s3"), 8333)).toBe(false);
  });

  it.each([
    ["id.example.org", "id.example.org", works],
    ["*.id.example.org", "a.b.id.example.org", works],
    ["*.id.example.org", "id.example.org", timesOut],
  ])("routes %s to its own pods, which %s calls: %j", async (hostname, host, result) => {
    const chart = { namespace: "default", labels: { app: "id" } };
    const pods = { labels: chart.labels, port: 9000 };
    const { network, pod } = await cluster(
      [{ ...client, egress: [host] }],
      {},
      (settings, opts) => {
        const route = { settings, hostname, namespace: "default", service: "id", port: 80, pods };
        publicRoute("id", route, opts);
      },
    );
    expect(network.callsRoute(pod("client"), chart, 9000)).toEqual(result);
    expect(network.connects(pod("client"), chart, 80)).toBe(false);
    expect(network.connects(pod("client"), { ...chart, labels: {} }, 9000)).toBe(false);
  });

  it("gets the rules as a list in a transformation", async () => {
    const rule = { toEntities: ["kube-apiserver"] };
    const addRule: pulumi.ResourceTransformation = ({ type, props, opts }) => {
      const { spec } = props as { readonly spec: { readonly egress: object[] } };
      if (type.endsWith(":CiliumNetworkPolicy")) spec.egress.push(rule);
      return { props, opts };
    };
    const { of } = await cluster([], {}, (settings, opts) => {
      const withRule = pulumi.mergeOptions(opts, { transformations: [addRule] });
      new App("login", { settings, app: login }, withRule);
    });
    expect(objectsAt(of(":CiliumNetworkPolicy")[0], "spec", "egress")).toContainEqual(rule);
  });
});

describe("calls with paths", () => {
  const paths = ["GET /v1/*", " post  /items/*/buy", "/a.txt"];
  const limited = { ...client, calls: [{ name: "login", paths }] };
  const other = { ...client, name: "other", calls: ["login"] };
  const fromCode: OwnCode = (settings, opts) => new App("client", { app: limited, settings }, opts);

  it.each<[string, readonly AppInput[], OwnCode]>([
    ["the stack file", [limited], () => undefined],
    ["TypeScript", [], fromCode],
  ])("in %s allow only these requests, and only the HTTP port", async (_, apps, code) => {
    const { network, pod, of } = await cluster([login, other, ...apps], {}, code);
    const reaches = (name: string, port: number): boolean =>
      network.connects(pod(name), pod("login"), port);
    expect([reaches("client", 9000), reaches("client", 5432), reaches("other", 5432)]).toEqual([
      true,
      false,
      true,
    ]);
    const rules = of(":CiliumNetworkPolicy")
      .flatMap((policy) => objectsAt(policy, "spec", "ingress"))
      .filter((rule) => JSON.stringify(objectsAt(rule, "fromEndpoints")).includes('"client"'))
      .flatMap((rule) => objectsAt(rule, "toPorts"));
    expect(rules).toHaveLength(1);
    const allows = (request: string): boolean =>
      objectsAt(rules[0], "rules", "http").some((rule) =>
        new RegExp(`^${textAt(rule, "method") || "[A-Z]+"} ${textAt(rule, "path")}$`).test(request),
      );
    const allowed = ["GET /v1/", "GET /v1/a/b?c", "POST /items/7/buy?x=1", "PUT /a.txt"];
    const denied = [
      "POST /v1/a",
      "GET /v10",
      "POST /items/7/8/buy",
      "POST /items/?/buy",
      "GET /aXtxt",
      "GET /a.txt/b",
    ];
    expect([...allowed, ...denied].filter(allows)).toEqual(allowed);
  });

  it.each([
    [{ name: "login", paths: ["GET /v1/.*"] }, /such as 'GET \/v1\/\*'/],
    [{ name: "login", paths: ["/a/../b"] }, /such as 'GET \/v1\/\*'/],
    [{ name: "other", paths: ["/"] }, /an HTTP port/],
    [{ name: "nobody", paths: ["/"] }, /names of other applications/],
  ])("refuse %j", (call, message) => {
    const { problems } = validate(
      settingsInput({ apps: [login, other, { ...client, calls: [call] }] }),
    );
    expect(problems.map((one) => one.message)).toEqual([expect.stringMatching(message)]);
  });
});

describe("a port in egress", () => {
  const nas = { entity: "world", address: "10.2.0.9", name: "nas.example.net" } as const;

  it.each([
    ["nas.example.net", [445, 9000]],
    ["nas.example.net:445", [445]],
    ["10.2.0.9:445/tcp", [445]],
    ["10.2.0.9:445/udp", []],
  ])("%s opens the TCP ports %j", async (entry, open) => {
    const { network, pod } = await cluster([{ ...client, egress: [entry] }]);
    expect([445, 9000].filter((port) => network.connects(pod("client"), nas, port))).toEqual(open);
  });

  it.each([
    [443, works],
    [22, timesOut],
  ])("%d of an own host name gives %j at the Gateway", async (port, result) => {
    const egress = [`login.example.org:${port}`];
    const { network, pod } = await cluster([{ ...client, egress }, login]);
    expect(network.callsRoute(pod("client"), pod("login"), 9000)).toEqual(result);
  });

  it.each(["a.example.net:0", "a.example.net:65536", "nas:80", "10.2.0.256:80", "10.2.0.9:1/sctp"])(
    "is rejected in %s",
    (entry) => {
      const { problems } = validate(settingsInput({ apps: [{ ...client, egress: [entry] }] }));
      expect(problems.map(({ path }) => path)).toEqual([expect.stringContaining("egress")]);
    },
  );
});

it("opens only the port of the mail relay", async () => {
  const smtp = { host: "mail.example.net", port: 587, from: "cluster@example.org" };
  const { network, pod } = await cluster([{ ...client, egress: "none", smtp: true }], { smtp });
  const relay = { entity: "world", address: "10.2.0.9", name: smtp.host } as const;
  expect([22, 587].filter((port) => network.connects(pod("client"), relay, port))).toEqual([587]);
});
