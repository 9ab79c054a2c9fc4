import { features } from "../..";
import { firstLoginOf } from "../../../../cli/commands/app/password";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../../base/json";
import { kourier, servingNamespace } from "../../../apps/model/scaleToZero";
import { packViolations } from "../../../../tests/features/packViolations";
import { CiliumPolicies, type Pod } from "../../../../tests/support/ciliumPolicies";
import { recordStack } from "../../../../tests/support/featureExamples";
import { jobsIn } from "../../monitoring/tests/stack";
import { app, login, objectsWith, ofKind, sectionsWith, settingsWith, sleeper } from "./stack";

const planOf = (sections: Record<string, unknown>) =>
  settingsWith(sections).features?.find(({ key }) => key === "serverless")?.plan ?? {};

describe("an application with scaleToZero", () => {
  it("keeps the resources of its addresses, and is a workload for the policy pack", async () => {
    const recorded = async (scaleToZero: boolean) => {
      const sections = sectionsWith({
        apps: [sleeper({ scaleToZero, image: "ghcr.io/me/api:main" })],
      });
      const { requests } = await recordStack(sections, features);
      const own = requests.filter(({ kind, name }) => kind === "inputs" && name.includes("-api"));
      return { sections, requests, ids: own.map(({ type, name }) => `${type} ${name}`) };
    };
    const [awake, { sections, requests, ids }] = [await recorded(false), await recorded(true)];
    expect(awake.ids.filter((id) => !ids.includes(id))).toEqual([
      expect.stringContaining(":Deployment "),
    ]);
    const violations = await packViolations(sections, requests, { withAdvice: true });
    expect(violations.filter((line) => /api-server|knative/i.test(line))).toEqual([
      expect.stringMatching(/^images-are-pinned: .*api-server/s),
    ]);
  });

  it("gets its requests only at the proxy of its login", async () => {
    const objects = await objectsWith(settingsWith({ login, apps: [sleeper({ login: "proxy" })] }));
    const service = objects.find((one) => one["apiVersion"] === "serving.knative.dev/v1");
    const containers = objectsAt(service, "spec", "template", "spec", "containers");
    expect(containers.filter(({ ports }) => ports).map(({ name }) => name)).toEqual([
      "login-proxy",
    ]);
  });

  it("trusts the proxy in its own pod", async () => {
    const apps = [sleeper({ env: { TRUSTED: "$(HYBRID_PROXY_CIDR)" } })];
    const objects = await objectsWith(settingsWith({ apps }));
    const service = objects.find((one) => one["apiVersion"] === "serving.knative.dev/v1");
    const [main] = objectsAt(service, "spec", "template", "spec", "containers");
    expect(main?.["env"]).toContainEqual({ name: "HYBRID_PROXY_CIDR", value: "127.0.0.1/32" });
  });

  it("has a route to Kourier, and the grant without which the Gateway answers 500", async () => {
    const objects = await objectsWith(settingsWith({ apps: [sleeper()] }));
    const { service: name } = kourier.external;
    const backends = ofKind(objects, "HTTPRoute", "api")
      .flatMap((route) => objectsAt(route, "spec", "rules"))
      .flatMap((rule) => objectsAt(rule, "backendRefs"));
    expect(backends).toMatchObject([{ name, namespace: servingNamespace }]);
    expect(ofKind(objects, "ReferenceGrant", servingNamespace).map(({ spec }) => spec)).toEqual([
      {
        from: [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", namespace: "api" }],
        to: [{ group: "", kind: "Service", name }],
      },
    ]);
  });

  it("has the feature of Knative that its secret files need", async () => {
    const apps = [sleeper({ secretFiles: { "/run/secrets/token": { vault: "token" } } })];
    const objects = await objectsWith(settingsWith({ vault: { csi: true }, apps }));
    const service = objects.find((one) => one["apiVersion"] === "serving.knative.dev/v1");
    expect(objectsAt(service, "spec", "template", "spec", "volumes")[0]).toHaveProperty("csi");
    const flags = objectAt(ofKind(objects, "KnativeServing")[0], "spec", "config", "features");
    expect(flags["kubernetes.podspec-volumes-csi"]).toBe("enabled");
  });

  it("is not reached through the domain of a tenant", async () => {
    const tenants = [
      { name: "alice", memoryGiB: 1, domain: "alice.example.org", sharesCookies: true },
    ];
    const objects = await objectsWith(settingsWith({ apps: [sleeper()], tenants }));
    const matches = ofKind(objects, "HTTPRoute", servingNamespace)
      .flatMap((route) => objectsAt(route, "spec", "rules"))
      .flatMap((rule) => objectsAt(rule, "matches"));
    const passes = (host: string): boolean =>
      matches.some((match) =>
        objectsAt(match, "headers").every((one) => new RegExp(textAt(one, "value")).test(host)),
      );
    const hosts = ["a.alice.example.org", "a.alice.example.org:443", "api.api:.alice.example.org"];
    expect(hosts.map(passes)).toEqual([true, true, false]);
  });

  it("is not probed by the monitoring", () => {
    const monitoring = { alerts: { webhook: true } };
    const apps = [sleeper(), app("web", { hostname: "web.example.org" })];
    const text = JSON.stringify(jobsIn(settingsWith({ monitoring, apps })));
    expect([text.includes("web.example.org"), text.includes("api.example.org")]).toEqual([
      true,
      false,
    ]);
  });

  it("has its memory in the preview, asleep and awake", () => {
    const [line = ""] = planOf({ apps: [sleeper({ memoryMiB: 500, replicas: 2 })] }).summary ?? [];
    const [asleep = 0, awake = 0] = (line.match(/\d+(?= MiB)/g) ?? []).map(Number);
    expect(line).toMatch(/api requests \d+ MiB when all sleep, and \d+ MiB when all are awake/);
    expect(awake - asleep).toBe(2 * (500 + 32));
  });

  it("takes Knative to the VPS if it runs there", () => {
    const sitesOf = (site: string) =>
      new Set(planOf({ apps: [sleeper({ site })] }).operatorPods?.map((pod) => pod.site));
    expect([sitesOf("home"), sitesOf("vps")]).toEqual([new Set(["home"]), new Set(["vps"])]);
  });

  it("has its first password in its Knative Service", async () => {
    const settings = settingsWith({ apps: [{ use: "litellm", scaleToZero: true }] });
    const containers = [{ name: "litellm", env: [{ name: "UI_PASSWORD", value: "first" }] }];
    const objects: Record<string, JsonObject> = {
      "/apis/serving.knative.dev/v1/namespaces/litellm/services/litellm-server": {
        spec: { template: { spec: { containers } } },
      },
    };
    const cluster = { find: (path: string) => Promise.resolve(objects[path]) };
    expect(await firstLoginOf(settings, "litellm", cluster)).toMatchObject({ password: "first" });
  });
});

describe("the network policies", () => {
  const pod = (namespace: string, labels = {}): Pod => ({ namespace, labels });
  const knative = (name: string): Pod => pod(servingNamespace, { app: name });
  const gateway = knative(kourier.labels.app);
  const filter = pod("knative-eventing", { "eventing.knative.dev/brokerRole": "filter" });
  const broker = pod("knative-eventing", { "eventing.knative.dev/brokerRole": "ingress" });
  let policies: readonly JsonObject[];
  beforeAll(async () => {
    const apps = [
      sleeper({ subscribe: [{ type: "order.created", path: "/events" }] }),
      app("other", { scaleToZero: true }),
      app("web", { calls: ["api"], sendsEvents: true, egress: "none" }),
      app("reader", { calls: [{ name: "api", paths: ["GET /v1/*"] }], subscribe: ["a"] }),
      app("stranger", { site: "vps" }),
    ];
    const tenants = ["alice", "bob"].map((name) => ({ name, memoryGiB: 1 }));
    policies = ofKind(await objectsWith(settingsWith({ apps, tenants })), "CiliumNetworkPolicy");
  });

  /** Whether Kourier gets a request. Each expression of a rule must match its whole field. */
  function passes(client: Pod, host: string, method = "GET", path = "/"): boolean {
    const request: Record<string, string> = { host, method, path };
    const allows = (rule: JsonObject): boolean => {
      const http = objectsAt(objectsAt(rule, "toPorts")[0], "rules", "http");
      const fits = (one: JsonObject): boolean =>
        Object.keys(one).every((key) =>
          new RegExp(`^${textAt(one, key)}$`).test(request[key] ?? ""),
        );
      return http.length === 0 || http.some(fits);
    };
    const matching = policies.map((one) => ({
      ...one,
      spec: { ...objectAt(one, "spec"), ingress: objectsAt(one, "spec", "ingress").filter(allows) },
    }));
    return new CiliumPolicies(matching).connects(client, gateway, kourier.internal.port);
  }

  it("let a caller through Kourier only to what it calls", () => {
    expect(passes(pod("web"), "api.api")).toBe(true);
    expect(passes(pod("web"), "api.api:80", "POST", "/x")).toBe(true);
    for (const host of ["other.other", "other-server.other", "apixapi", "api.api.other"]) {
      expect(passes(pod("web"), host)).toBe(false);
    }
    expect(passes(pod("reader"), "api.api", "GET", "/v1/a")).toBe(true);
    expect(passes(pod("reader"), "api.api", "POST", "/v1/a")).toBe(false);
    expect(passes(pod("without-policy"), "api.api")).toBe(false);
  });

  it("let a tenant through Kourier only to its own services", () => {
    const alice = pod("tenant-alice");
    const hosts = ["a.tenant-alice", "a.tenant-alice.svc.cluster.local", "a.tenant-bob", "api.api"];
    expect(hosts.map((host) => passes(alice, host))).toEqual([true, true, false, false]);
    const network = new CiliumPolicies(policies);
    expect(network.connects(knative("activator"), alice, 8012)).toBe(true);
    expect(network.connects(alice, knative("activator"), 8012)).toBe(false);
    expect(network.connects(alice, gateway, 8080)).toBe(false);
  });

  it("open Kourier's public port to the Gateway, and the pods to Knative", () => {
    const network = new CiliumPolicies(policies);
    expect(network.callsRoute(pod("stranger"), gateway, 8080)).toEqual(["200", "200"]);
    expect(network.connects(knative("activator"), pod("api"), 8012)).toBe(true);
    expect(network.connects(knative("autoscaler"), pod("api"), 9090)).toBe(true);
    for (const client of [pod("stranger"), pod("web"), pod("without-policy")]) {
      expect(network.connects(client, gateway, 8080)).toBe(false);
      expect(network.connects(client, knative("activator"), 8012)).toBe(false);
      expect(network.connects(client, pod("api"), 8012)).toBe(false);
    }
  });

  it("keep the controller from private addresses, which the name of an image could have", () => {
    const reaches = (address: string): boolean =>
      new CiliumPolicies(policies).connects(
        knative("controller"),
        { entity: "world", address },
        443,
      );
    expect([reaches("203.0.113.9"), reaches("192.168.1.1")]).toEqual([true, false]);
    expect(passes(knative("controller"), "api-server.api")).toBe(false);
  });

  it("let only senders reach the broker, and events only their subscribers", () => {
    const network = new CiliumPolicies(policies);
    const clients = [pod("web"), pod("reader"), pod("without-policy")];
    expect(clients.map((one) => network.connects(one, broker, 8080))).toEqual([true, false, false]);
    expect(network.connects(filter, pod("reader"), 8080)).toBe(true);
    expect(network.connects(filter, pod("web"), 8080)).toBe(false);
    expect(passes(filter, "api-server.api.svc.cluster.local", "POST")).toBe(true);
    expect(passes(filter, "other-server.other.svc.cluster.local", "POST")).toBe(false);
  });
});
