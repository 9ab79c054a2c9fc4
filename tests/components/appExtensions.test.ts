import { z } from "zod";
import { App } from "../../platform/apps/components/app";
import { memoryOfApps } from "../support/appMemory";
import type { AppExtension } from "../../config/model/plans/plan";
import type { Feature } from "../../platform/plans/feature";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../base/json";
import type { App as CompleteApp } from "../../platform/apps/model/apps";
import { featureWith, problemsWith, settingsWith } from "../support/plannedFeatures";
import { record } from "../support/record";

/** A feature that extends the applications with its key. */
const extending = (key: string, extension: AppExtension): Feature =>
  featureWith(
    {},
    {
      appKeys: { [key]: z.boolean().optional() },
      extendApp: (app: CompleteApp & Record<string, unknown>) =>
        app[key] === true ? extension : undefined,
    },
  );

const proxy = {
  name: "door",
  image: "ghcr.io/me/door:1.0.0",
  port: 4180,
  memoryMiB: 32,
  secrets: { COOKIE: { name: "door", key: "cookie" } },
};
const features = {
  store: extending("stored", {
    env: { STORE_HOST: "store.store", STORE_NAME: "pa$$" },
    secrets: { STORE_PASSWORD: { name: "store", key: "password" } },
    egress: [{ namespace: "store", labels: { app: "store" }, port: 5432 }],
    objects: [
      { apiVersion: "external-secrets.io/v1", kind: "ExternalSecret", metadata: { name: "store" } },
    ],
  }),
  door: extending("guarded", { proxy }),
  gate: extending("gated", { proxy: { ...proxy, name: "gate" }, env: { STORE_HOST: "gate" } }),
};
const blog = {
  name: "blog",
  image: "ghcr.io/me/blog:1.4.2",
  site: "vps",
  port: 8080,
  hostname: "blog.example.org",
};
const caller = { name: "caller", image: blog.image, site: "home", calls: ["blog"] };

async function resourcesOf(keys: object, more: object = {}) {
  const settings = settingsWith(features, { apps: [{ ...blog, ...keys }, caller], ...more });
  const recorded = await record((opts) =>
    settings.apps.slice(0, 1).map((app) => new App(app.name, { app, settings }, opts)),
  );
  const of = (kind: string) => recorded.find(({ type }) => type.endsWith(`:${kind}`));
  const one = (kind: string): JsonObject => objectAt((of(kind)?.inputs ?? {}) as JsonObject);
  const containers = objectsAt(one("Deployment"), "spec", "template", "spec", "containers");
  return { settings, of, one, containers, inputs: recorded.map(({ inputs }) => inputs) };
}

it("leaves an application without the key as it is", async () => {
  const { settings, inputs } = await resourcesOf({});
  expect(settings.features).toBeUndefined();
  expect((await resourcesOf({}, { store: {}, door: {} })).inputs).toEqual(inputs);
});

it("gives an application variables before its own, which override them", async () => {
  const { containers } = await resourcesOf({ stored: true, env: { STORE_HOST: "elsewhere" } });
  expect(containers[0]?.["env"]).toEqual([
    { name: "STORE_PASSWORD", valueFrom: { secretKeyRef: { name: "store", key: "password" } } },
    { name: "STORE_NAME", value: "pa$$$$" },
    { name: "STORE_HOST", value: "elsewhere" },
  ]);
});

it.each([false, true])("asks Reloader for no run of a job, with stopped: %s", async (stopped) => {
  const job = { schedule: "0 3 1 * *", port: undefined, hostname: undefined, stopped };
  const { one } = await resourcesOf({
    ...job,
    stored: true,
    secrets: { TOKEN: { vault: "token" } },
  });
  expect(one("CronJob")["spec"]).toMatchObject({ schedule: job.schedule });
  expect(JSON.stringify(one("CronJob"))).not.toContain("reloader");
});

it("creates the objects before the pods, restarts them with their Secrets, and opens the egress", async () => {
  const { of, one } = await resourcesOf({ stored: true, guarded: true, egress: "none" });
  expect(one("ExternalSecret")["metadata"]).toEqual({ name: "store", namespace: "blog" });
  expect(of("Deployment")?.dependsOn).toContain(of("ExternalSecret")?.name);
  expect(
    textAt(one("Deployment"), "metadata", "annotations", "secret.reloader.stakater.com/reload"),
  ).toBe("store,door");
  expect(objectsAt(one("CiliumNetworkPolicy"), "spec", "egress").slice(1)).toEqual([
    {
      toEndpoints: [{ matchLabels: { "k8s:io.kubernetes.pod.namespace": "store", app: "store" } }],
      toPorts: [{ ports: [{ port: "5432", protocol: "TCP" }] }],
    },
  ]);
});

describe("a proxy in front", () => {
  it("is the only way to the HTTP port, for the Gateway and for other applications", async () => {
    const { one, containers } = await resourcesOf({ guarded: true });
    const toPorts = [{ ports: [{ port: "4180", protocol: "TCP" }] }];
    expect(objectsAt(one("Service"), "spec", "ports")).toMatchObject([
      { port: 80, targetPort: 4180 },
    ]);
    expect(objectsAt(one("CiliumNetworkPolicy"), "spec", "ingress")).toMatchObject([
      { fromEntities: ["ingress"], toPorts },
      {
        fromEndpoints: [{ matchLabels: { "k8s:io.kubernetes.pod.namespace": "caller" } }],
        toPorts,
      },
    ]);
    expect(containers).toMatchObject([
      { name: "blog", readinessProbe: { tcpSocket: { port: 8080 } } },
      { name: "door", env: [{ name: "COOKIE" }], readinessProbe: { tcpSocket: { port: 4180 } } },
    ]);
  });

  it("counts in the memory of each replica", () => {
    const settings = settingsWith(features, { apps: [{ ...blog, guarded: true, replicas: 2 }] });
    expect(memoryOfApps(settings, "vps").requestsMiB).toBe(2 * (256 + 32));
  });
});

it.each([
  [
    { guarded: true, port: 4180 },
    "apps[0].port: expected another port, got 4180, on which the proxy of hybrid:door listens",
  ],
  [
    { guarded: true, ports: [4180] },
    "apps[0].ports: expected another port, got 4180, on which the proxy of hybrid:door listens",
  ],
  [
    { guarded: true, port: undefined, hostname: undefined },
    "apps[0].port: is missing, expected the port to which the proxy of hybrid:door forwards requests",
  ],
  [
    { guarded: true, gated: true },
    "apps[0]: expected one proxy, got the proxy of hybrid:door and that of hybrid:gate",
  ],
  [
    { guarded: true, containers: [{ name: "door", image: blog.image }] },
    'apps[0].containers: expected a name that neither the application nor another container has, got "door"',
  ],
  [
    { stored: true, gated: true },
    "apps[0].env: expected one value of STORE_HOST, got those of hybrid:store and hybrid:gate",
  ],
])("rejects an application with %j", (keys, problem) => {
  expect(problemsWith(features, { apps: [{ ...blog, ...keys }] })).toEqual([problem]);
});
