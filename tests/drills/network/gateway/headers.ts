import { mkdirSync, writeFileSync } from "node:fs";
import { type JsonObject, objectsAt, textAt } from "../../../../base/json";
import { run } from "../../grounds/daemons/command";
import type { Echo } from "../../grounds/gateway/pods";
import { baseSections } from "../../grounds/gateway/stack";
import type { GatewayStage } from "../../grounds/gateway/stage";
import type { Drill } from "../../harness/drill";

const directory = "/run/headers";
const nginx = ["-e", `${directory}/error.log`, "-c", `${directory}/nginx.conf`];
/** Envoy trusts more headers of a private address, such as the second. */
const visitors = ["127.0.7.7", "10.55.0.7"] as const;
const [wiki] = baseSections.apps;
const app = (name: string, keys: object): object => ({
  ...wiki,
  name,
  hostname: `${name}.example.org`,
  ...keys,
});

const sections = {
  login: {
    hostname: "login.example.org",
    secondFactor: "admins",
    people: [{ username: "me", email: "me@example.org", groups: ["admins", "alice"] }],
  },
  hubble: { hostname: "hubble.example.org" },
  dns: { ...baseSections.dns, provider: { name: "cloudflare", zones: ["example.net"] } },
  serverless: {},
  tenants: [{ name: "alice", memoryGiB: 1, domain: "alice.example.net" }],
  apps: [
    app("wiki", { routes: { "/static": 8081 } }),
    app("private", { login: "proxy" }),
    app("sleepy", { scaleToZero: true }),
    { name: "chart", workloads: "external", port: 8080, hostname: "chart.example.org" },
  ],
};
const secrets = { "hybrid:dnsToken": "dummyTokenOfAnOfflinePreview" };
const targets = [
  ...["wiki", "private", "sleepy", "chart", "login", "hubble"].map(
    (name) => `${name}.example.org/`,
  ),
  "wiki.example.org/static",
  "api.alice.example.net/",
];

const forged = {
  "x-real-ip": "10.0.0.66",
  "x-envoy-external-address": "10.0.0.66",
  "x-forwarded-proto": "http",
  forwarded: "for=10.0.0.66;proto=http",
  "x-forwarded-host": "forged.example.net",
};
const sent = [{}, forged, { ...forged, "x-forwarded-for": ["10.0.0.66, 10.0.0.67", "10.0.0.68"] }];

const address = "10.0.0.80";
/** The section `gateway`, and the port that visitors use. */
const setUps: Readonly<Record<string, readonly [JsonObject, number]>> = {
  "the host network": [{}, 443],
  "gateway.address": [{ address }, 443],
  "behind nginx": [{ address, proxy: { address: "10.0.0.3", hops: 1 } }, 8441],
  "behind two proxies": [{ address, proxy: { address: "10.0.0.3", hops: 2 } }, 8442],
  "behind nginx, with tls: false": [{ address, proxy: { address: "10.0.0.3", tls: false } }, 8443],
};

/** With the settings of docs/operate/network.md. */
async function startProxies({ authority }: GatewayStage): Promise<void> {
  const names = ["*.example.org", "*.alice.example.net"];
  const signed = await authority.sign({ subject: "CN=proxy", names });
  mkdirSync(directory);
  writeFileSync(`${directory}/proxy.pem`, `${signed.certificatePem}\n${signed.privateKeyPem}`);
  writeFileSync(
    `${directory}/nginx.conf`,
    `pid ${directory}/pid; events {} http {
      access_log off; ssl_certificate proxy.pem; ssl_certificate_key proxy.pem;
      proxy_bind 127.0.3.3; proxy_http_version 1.1; proxy_ssl_server_name on; proxy_ssl_name $host; proxy_ssl_session_reuse off;
      proxy_set_header Host $host;
      proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
      proxy_set_header X-Forwarded-Proto $scheme;
      proxy_set_header Forwarded ""; proxy_set_header X-Forwarded-Host "";
      server { listen 127.0.0.1:8441 ssl; location / { proxy_pass https://127.0.0.1; } }
      server { listen 127.0.0.1:8442 ssl; location / { proxy_pass https://127.0.0.1:8441; } }
      server { listen 127.0.0.1:8443 ssl; location / { proxy_pass http://127.0.0.1; } } }`,
  );
  await run("nginx", nginx);
}

/** A Service for each backend, because charts and operators create some. Those of the program replace them. */
const servicesOf = (route: JsonObject): readonly JsonObject[] =>
  objectsAt(route, "spec", "rules")
    .flatMap((rule) => objectsAt(rule, "backendRefs"))
    .map(({ name = "", namespace = textAt(route, "metadata", "namespace"), port = 0 }) => ({
      apiVersion: "v1",
      kind: "Service",
      metadata: { name, namespace },
      spec: { ports: [{ port }] },
    }));

/** The forwarding headers that the pod gets. */
async function received(
  stage: GatewayStage,
  ...request: Parameters<GatewayStage["request"]>
): Promise<string> {
  const { status, body } = await stage.request(...request);
  if (status !== 200) return `status ${status}`;
  const { headers } = JSON.parse(body) as Echo;
  return ["x-forwarded-for", "x-real-ip", "x-forwarded-proto", "forwarded", "x-forwarded-host"]
    .flatMap((name) => headers[name] ?? [])
    .join(" ");
}

async function wrongAnswers(stage: GatewayStage, port: number): Promise<readonly string[]> {
  const wrong: string[] = [];
  for (const target of targets) {
    for (const visit of visitors.flatMap((from) => sent.map((headers) => ({ from, headers })))) {
      const got = await received(stage, `https://${target.replace("/", `:${port}/`)}`, visit);
      if (got !== `${visit.from} ${visit.from} https`) wrong.push(`${target}: ${got}`);
    }
  }
  return wrong;
}

/** A route with each filter that a tenant may use, and a Service with HTTP/2 that has the name of the owner's. */
function ofTenant(): readonly JsonObject[] {
  const metadata = { name: "wiki", namespace: "tenant-alice" };
  const modifier = {
    set: [{ name: "X-Real-IP", value: "10.0.0.66" }],
    remove: ["X-Forwarded-Proto"],
  };
  const filters = [
    { type: "RequestHeaderModifier", requestHeaderModifier: modifier },
    { type: "ResponseHeaderModifier", responseHeaderModifier: modifier },
    {
      type: "URLRewrite",
      urlRewrite: { path: { type: "ReplaceFullPath", replaceFullPath: "/a" } },
    },
  ];
  const spec = {
    parentRefs: [
      { name: "shared", namespace: "gateway", sectionName: "alice.example.net.0-wildcard" },
    ],
    hostnames: ["own.alice.example.net"],
    rules: [
      { filters, backendRefs: [{ name: "wiki", port: 80 }], timeouts: { request: "1ms" } },
      {
        matches: [{ path: { value: "/old" } }],
        filters: [{ type: "RequestRedirect", requestRedirect: { hostname: "example.net" } }],
      },
    ],
  };
  const ports = [{ port: 80, appProtocol: "kubernetes.io/h2c" }];
  return [
    { apiVersion: "v1", kind: "Service", metadata, spec: { ports } },
    { apiVersion: "gateway.networking.k8s.io/v1", kind: "HTTPRoute", metadata, spec },
  ];
}

export const headers: Drill<GatewayStage> = {
  name: "headers",
  description:
    "a pod gets the visitor's address and scheme, whatever the visitor or a tenant writes",
  run: async (context) => {
    const { stage } = context;
    await run("ip", ["address", "add", `${visitors[1]}/32`, "dev", "lo"]);
    await startProxies(stage);
    for (const [name, [gateway, port]] of Object.entries(setUps)) {
      await context.step(name, async () => {
        const { objects } = await stage.render({ ...sections, gateway }, { secrets });
        // Knative has a kind Service too.
        const own = objects.filter((one) => !textAt(one, "apiVersion").includes("knative"));
        const all = [...own.flatMap(servicesOf), ...own, ...ofTenant()];
        context.check("rejections", (await stage.load(all)).rejections, []);
        context.check("wrong headers", await wrongAnswers(stage, port), []);
        const { status } = await stage.request(`https://own.alice.example.net:${port}/old`);
        context.check("the tenant's route is loaded", status, 302);
        if (port !== 8441) return;
        const keepsHost = async (label: string): Promise<boolean> =>
          (await received(stage, `https://${label}.example.org/`, { headers: forged })).includes(
            "forged.",
          );
        context.check(
          "an application gets a proxy's X-Forwarded-Host",
          await keepsHost("wiki"),
          true,
        );
        context.check("Authentik gets it", await keepsHost("login"), false);

        const unfiltered = JSON.stringify(all, (key, value: unknown) =>
          key === "filters" ? undefined : value,
        );
        await stage.load(JSON.parse(unfiltered) as JsonObject[]);
        const got = await received(stage, `https://${wiki.hostname}:${port}/`, {
          from: visitors[0],
          headers: forged,
        });
        context.check("without the filter", got, `${visitors[0]},127.0.3.3 10.0.0.66 https`);
      });
    }
    await run("nginx", [...nginx, "-s", "stop"]);
  },
};
