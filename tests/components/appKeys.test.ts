import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { App } from "../../platform/apps/components/app";
import { appsInState } from "../../platform/apps/components/deployedApps";
import { templateScript } from "../../platform/apps/components/templates";
import { firewallRules } from "../../components/talosNode/machines/firewallRules";
import { homeObjects } from "../../platform/homeAccess/components/homeAccess";
import { createGatewayObjects } from "../../components/hybridCluster/services/gatewayObjects";
import { publishedPorts } from "../../components/shared/gateway/publishedPorts";
import type { AppInput } from "../../platform/apps/section";
import { type JsonObject, objectAt, objectsAt, textAt, valueAt } from "../../base/json";
import { volumeProblems } from "../../platform/apps/deployed/changes";
import { completeAppIn } from "../../platform/apps/model/apps";
import { storedSecretKeys } from "../../platform/apps/model/storedSecrets";
import { CiliumPolicies } from "../support/ciliumPolicies";
import fc from "../support/properties";
import { record } from "../support/record";
import { settings as settingsWith } from "../support/settings";

const base = { name: "a", image: "a:1", site: "home" } as const;
const web = { port: 8080, hostname: "a.example.org" };

async function rendered(...apps: readonly Partial<AppInput>[]) {
  const settings = settingsWith({ apps: apps.map((app) => ({ ...base, ...app })) });
  const configSecrets = Object.fromEntries(
    storedSecretKeys({ apps: settings.apps }).map((key) => [key, pulumi.secret(`value of ${key}`)]),
  );
  const recorded = await record(
    (opts) => settings.apps.map((app) => new App(app.name, { app, settings, configSecrets }, opts)),
    {
      outputs: ({ name }) => ({
        result: `value of ${name}`,
        bcryptHash: `value of ${name} hashed`,
      }),
    },
  );
  const all = (kind: string) =>
    recorded
      .filter(({ type }) => type.endsWith(`:${kind}`))
      .map(({ inputs }) => inputs as JsonObject);
  const pod = objectAt(all("Deployment")[0], "spec", "template", "spec");
  const containers = ["initContainers", "containers"].flatMap((key) => objectsAt(pod, key));
  const variables = (name: string) =>
    objectsAt(
      containers.find((one) => one["name"] === name),
      "env",
    );
  return { settings, recorded, all, pod, containers, variables };
}

describe("secrets", () => {
  const app: Partial<AppInput> = {
    env: { DSN: "db://$(OTHER)" },
    secrets: { KEY: { generate: 16 }, HASH: { bcrypt: "KEY" }, OTHER: { app: "b", secret: "KEY" } },
    templates: { "/etc/a": "password: $(KEY)" },
    containers: [
      { name: "same", secrets: { KEY: { generate: 16 } } },
      { name: "own", secrets: { KEY: { config: "own" } }, env: { DSN: "$(DSN)" } },
      { name: "worker", inheritEnv: true },
    ],
  };
  const later = { name: "b", secrets: { KEY: { generate: 16 } } };

  it("reach only the containers that ask for them, and are in no other object", async () => {
    const { all, recorded, variables } = await rendered(app, later);
    const data = objectAt(all("Secret")[0], "stringData", "value");
    const valuesIn = (container: string) =>
      variables(container).map((one) => {
        const key = textAt(one, "valueFrom", "secretKeyRef", "key");
        return `${textAt(one, "name")}=${textAt(one, "value") || textAt(data, key)}`;
      });
    const dsn = ["OTHER=value of b-KEY", "DSN=db://$(OTHER)"];
    const main = [...dsn, "KEY=value of a-KEY", "HASH=value of a-KEY hashed"];
    expect(["a", "worker", "same", "own", "templates"].map(valuesIn)).toEqual([
      main,
      main,
      ["KEY=value of a-KEY"],
      [...dsn, "KEY=value of own"],
      ["KEY=value of a-KEY"],
    ]);
    const others = recorded.filter(({ type }) => !type.endsWith(":Secret"));
    expect(JSON.stringify(others.map(({ inputs }) => inputs))).not.toContain("value of");
  });

  it("restart the pods when a template changes", async () => {
    const digests = [];
    for (const text of ["a", "b"]) {
      const { all } = await rendered({ templates: { "/a": text } });
      digests.push(valueAt(all("Deployment")[0], "spec", "template", "metadata", "annotations"));
    }
    expect(digests[0]).not.toEqual(digests[1]);
  });
});

it("a template keeps any text and any value as it is", async () => {
  const directory = mkdtempSync(path.join(tmpdir(), "templates-"));
  const text = fc.string({ unit: fc.constantFrom(...Array.from("'\"\\`$%s}{\n\r\t\u0001 é.-n")) });
  try {
    await fc.assert(
      fc.property(text, text, (literal, VALUE) => {
        const templates = { "/plain": `${literal} $(VALUE)`, "/json": '"$(VALUE|json)"' };
        const script =
          templateScript(completeAppIn({}, { ...base, env: { VALUE }, templates })) ?? "";
        execFileSync("sh", ["-c", script], { cwd: directory, env: { ...process.env, VALUE } });
        const read = (file: string): string => readFileSync(path.join(directory, file), "utf8");
        expect([read("plain"), JSON.parse(read("json"))]).toEqual([`${literal} ${VALUE}`, VALUE]);
      }),
      { numRuns: 40 },
    );
  } finally {
    rmSync(directory, { recursive: true });
  }
});

describe("a VPN", () => {
  it("leaves the pod no other way to the internet, and only Gluetun its capability", async () => {
    const vpn = { provider: "custom", protocol: "tcp", port: 1194 } as const;
    const { all, containers, variables } = await rendered(
      {
        ...web,
        vpn: { ...vpn, env: { VPN_TYPE: "openvpn" } },
        egress: ["internet", "10.2.0.9/32", "198.51.100.7/32", "example.net"],
        calls: ["b"],
        cache: "valkey",
      },
      { name: "b", port: 80 },
    );
    const policies = new CiliumPolicies(all("CiliumNetworkPolicy"));
    const pod = { namespace: "a", labels: {} };
    const reaches = (address: string, port: number): boolean =>
      policies.connects(pod, { entity: "world", address, name: "example.net" }, port);
    expect([reaches("198.51.100.7", 1194), reaches("10.2.0.9", 443)]).toEqual([true, true]);
    expect([reaches("198.51.100.7", 443), reaches("10.2.0.1", 1194)]).toEqual([false, false]);
    expect(policies.connects(pod, { entity: "host" }, 443)).toBe(false);
    expect(policies.connects(pod, { namespace: "b", labels: {} }, 80)).toBe(true);
    const [dns] = objectsAt(all("CiliumNetworkPolicy")[0], "spec", "egress");
    expect(dns).toMatchObject({
      toPorts: [{ rules: { dns: [{ matchPattern: "**.cluster.local" }] } }],
    });
    expect(
      containers.map((one) => [one["name"], valueAt(one, "securityContext", "capabilities")]),
    ).toEqual([
      ["vpn", { add: ["NET_ADMIN"] }],
      ["valkey", { drop: ["ALL"] }],
      ["a", { drop: ["ALL"] }],
    ]);
    expect(variables("vpn")).toContainEqual({ name: "FIREWALL_INPUT_PORTS", value: "8080" });
  });

  it.each([
    [{ provider: "airvpn" }, "1637", undefined],
    [{ provider: "protonvpn", port: 51820 }, "51820", undefined],
    [{ provider: "mullvad", port: 53 }, "53", "53"],
    [{ provider: "custom", env: { WIREGUARD_ENDPOINT_PORT: 500 } }, "500", "500"],
  ])("%j has one port in Gluetun and in the policy", async (vpn, port, variable) => {
    const { all, variables } = await rendered({ vpn });
    const [, tunnel] = objectsAt(all("CiliumNetworkPolicy")[0], "spec", "egress");
    expect(tunnel).toMatchObject({ toPorts: [{ ports: [{ port, protocol: "UDP" }] }] });
    const named = variables("vpn").find(({ name }) => name === "WIREGUARD_ENDPOINT_PORT");
    expect(named?.["value"]).toBe(variable);
  });
});

describe("routes", () => {
  const routes = { "/static/": 80, "/static/live": 9000 };

  it.each([8080, 9000])("get HTTP/2 only at the grpcPort %i", async (grpcPort) => {
    const { all } = await rendered({ ...web, routes, grpcPort });
    const ports = all("Service").flatMap((one) => objectsAt(one, "spec", "ports"));
    expect(ports.filter((one) => "appProtocol" in one)).toMatchObject([
      { targetPort: grpcPort, appProtocol: "kubernetes.io/h2c" },
    ]);
  });

  it("lead the Gateway to other ports of the pod", async () => {
    const { all } = await rendered({ ...web, routes, site: "vps" }, { name: "b", site: "vps" });
    const rules = objectsAt(all("HTTPRoute")[0], "spec", "rules").map((rule) => {
      const [{ name, port } = {}] = objectsAt(rule, "backendRefs");
      const service = all("Service").find((one) => valueAt(one, "metadata", "name") === name);
      const target = objectsAt(service, "spec", "ports").find((one) => one["port"] === port);
      return [textAt(objectsAt(rule, "matches")[0], "path", "value"), target?.["targetPort"]];
    });
    expect(Object.fromEntries(rules)).toEqual({ "/": 8080, "/static": 80, "/static/live": 9000 });
    const policies = new CiliumPolicies(all("CiliumNetworkPolicy"));
    const backend = { namespace: "a", labels: { "app.kubernetes.io/name": "a" } };
    const call = (port: number) =>
      policies.callsRoute({ namespace: "b", labels: {} }, backend, port);
    expect([80, 9000, 81].map((port) => call(port).join())).toEqual([
      "200,200",
      "200,200",
      "403,503",
    ]);
  });

  it("lead the home proxy there, the longest path first", () => {
    const settings = settingsWith({ apps: [{ ...base, ...web, routes, access: "home" }] });
    const dials = JSON.stringify(homeObjects(settings).proxy).match(/[\w.-]+\.svc:\d+/g);
    expect(dials).toEqual(["a-routes.a.svc:9000", "a-routes.a.svc:80", "a.a.svc:80"]);
  });
});

it("a port range is one rule of the firewall and of the policy, and all ports of the Service", async () => {
  const ports = [{ port: 10000, to: 10002, protocol: "udp" as const, publish: 20000 }];
  const { all, settings } = await rendered({ ports });
  const rules = firewallRules({ ...settings.network, publishedPorts: publishedPorts(settings) });
  expect(rules.at(-1)).toMatchObject({ port: "20000-20002", protocol: "udp" });
  expect(objectsAt(all("Service")[1], "spec", "ports")).toMatchObject(
    [0, 1, 2].map((offset) => ({ port: 20000 + offset, targetPort: 10000 + offset })),
  );
  expect(objectsAt(all("CiliumNetworkPolicy")[0], "spec", "ingress")).toMatchObject([
    { toPorts: [{ ports: [{ port: "10000", endPort: 10002, protocol: "UDP" }] }] },
  ]);
});

it("a volume is created in its datastore, and stays there", async () => {
  const app = { ...base, user: 1, volumes: { "/a": 1, "/b": 1 } };
  const { recorded, all } = await rendered({ ...app, datastores: { "/a": "bulk" } });
  const classes = all("PersistentVolumeClaim").map((one) =>
    textAt(one, "spec", "storageClassName"),
  );
  expect(classes).toEqual(["proxmox-bulk", "proxmox"]);
  const state = Object.fromEntries(
    recorded.map(({ type, name, inputs }) => [
      `hybrid:app:App$${type}::${name}`,
      { outputs: inputs },
    ]),
  ) as JsonObject;
  const fixes = (datastores: Record<string, string>) =>
    volumeProblems(appsInState(state), [
      { path: "apps[0]", app: completeAppIn({}, { ...app, datastores }) },
    ]).map(({ fix }) => fix);
  expect(fixes({ "/a": "bulk" })).toEqual([]);
  expect(fixes({ "/b": "bulk" })).toEqual([
    expect.stringContaining("set 'datastores: {/a: bulk}'"),
    expect.stringContaining("remove /b from 'datastores'"),
  ]);
});

it("an application with the GPU leaves the device plugin's only one to the model server", async () => {
  const { all, pod, variables } = await rendered({ gpu: true });
  expect(all("RuntimeClass")).toMatchObject([
    { metadata: { name: pod["runtimeClassName"] }, handler: "nvidia" },
  ]);
  expect(pod).toMatchObject({ nodeSelector: { "nvidia.com/gpu": "true" } });
  expect(JSON.stringify([pod["containers"], pod["affinity"]])).not.toContain("nvidia.com/gpu");
  expect(variables("a")).toContainEqual({ name: "NVIDIA_VISIBLE_DEVICES", value: "all" });
});

it.each([
  [undefined, ["http"]],
  [{ proxy: { tls: false } }, []],
])("the Gateway with %j redirects to HTTPS on the listeners %j", async (gateway, sections) => {
  const recorded = await record((opts) => {
    const args = { hostnames: Promise.resolve([]), dnsTargets: [], dependsOn: [] };
    const parent = new pulumi.ComponentResource("test:test:Parent", "parent", {}, opts);
    const proxy = gateway && settingsWith({ gateway }).gateway;
    createGatewayObjects("a", { ...args, environment: "staging", gateway: proxy }, parent);
  });
  const routes = recorded.filter(({ type }) => type.endsWith(":HTTPRoute"));
  const parents = routes.flatMap(({ inputs }) =>
    objectsAt(inputs as JsonObject, "spec", "parentRefs"),
  );
  expect(parents.map(({ sectionName }) => sectionName)).toEqual(sections);
});
