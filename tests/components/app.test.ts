import * as pulumi from "@pulumi/pulumi";
import { App } from "../../platform/apps/components/app";
import { coreNamespaces } from "../../config/model/cluster/installedParts";
import type { AppSettings } from "../../platform/apps/section";
import { type JsonObject, objectAt, objectsAt, textAt, valueAt } from "../../base/json";
import { everything, recordGraph } from "../support/programGraph";
import { backupServerFor } from "../support/backupServer";
import { record } from "../support/record";
import { settings } from "../support/settings";

const blog = {
  name: "blog",
  image: "ghcr.io/me/blog:1.4.2",
  site: "vps",
  port: 8080,
  hostname: "blog.example.org",
} as const satisfies AppSettings;

/** The inputs of the resources of an application, by kind. */
async function objectsOf(app: AppSettings, others: readonly AppSettings[] = []) {
  const withApps = settings({ apps: [app, ...others] });
  const configSecrets = { smtpPassword: pulumi.secret("hunter2") };
  const recorded = await record(
    (opts) => new App(app.name, { app, settings: withApps, configSecrets }, opts),
    { outputs: ({ type }) => (type.includes("RandomPassword") ? { result: "random" } : {}) },
  );
  const of = (kind: string): readonly JsonObject[] =>
    recorded.flatMap(({ type, inputs }) =>
      type.endsWith(`:${kind}`) ? [inputs as JsonObject] : [],
    );
  return { recorded, of, one: (kind: string) => objectAt(of(kind)[0] ?? {}) };
}

const podOf = (workload: JsonObject): JsonObject => objectAt(workload, "spec", "template", "spec");

describe("an application of five keys", () => {
  it("has a namespace, a Deployment, a Service, a route and a network policy", async () => {
    const { recorded } = await objectsOf(blog);
    const kinds = recorded.filter(({ custom }) => custom).map(({ type }) => type.split(":").at(-1));
    expect(kinds.toSorted()).toEqual([
      "CiliumNetworkPolicy",
      "Deployment",
      "HTTPRoute",
      "Namespace",
      "Service",
    ]);
  });

  it("serves its host name over TLS alone, with the wildcard certificate of the zone", async () => {
    const { one } = await objectsOf(blog);
    expect(valueAt(one("HTTPRoute"), "spec")).toMatchObject({
      parentRefs: [{ name: "shared", namespace: "gateway", sectionName: "example.org.0-wildcard" }],
      hostnames: ["blog.example.org"],
      rules: [{ backendRefs: [{ name: "blog", port: 80 }] }],
    });
  });

  it("runs on its site with the restricted standard and a memory limit", async () => {
    const { one } = await objectsOf(blog);
    const pod = podOf(one("Deployment"));
    expect(JSON.stringify(pod["affinity"])).toContain('"vps"');
    expect(pod["securityContext"]).toMatchObject({ runAsNonRoot: true });
    const [container] = objectsAt(pod, "containers");
    expect(valueAt(container, "resources", "limits")).toEqual({ memory: "512Mi" });
    expect(valueAt(container, "securityContext", "capabilities")).toEqual({ drop: ["ALL"] });
    expect(valueAt(one("Namespace"), "metadata", "labels")).toMatchObject({
      "pod-security.kubernetes.io/enforce": "restricted",
    });
  });

  it("accepts connections from the Gateway alone, and opens none to private networks", async () => {
    const { one } = await objectsOf(blog);
    const policy = objectAt(one("CiliumNetworkPolicy"), "spec");
    expect(policy["ingress"]).toEqual([
      { fromEntities: ["ingress"], toPorts: [{ ports: [{ port: "8080", protocol: "TCP" }] }] },
    ]);
    expect(JSON.stringify(policy["egress"])).toContain("10.0.0.0/8");
  });
});

describe("an application with volumes", () => {
  const wiki = {
    ...blog,
    name: "wiki",
    site: "home",
    volumes: { "/var/lib/wiki": 20 },
    user: 1000,
  };

  it("keeps them when it is removed, and restarts without a second writer", async () => {
    const { recorded, one } = await objectsOf(wiki as AppSettings);
    expect(one("PersistentVolumeClaim")).toMatchObject({
      metadata: { name: "var-lib-wiki", namespace: "wiki" },
      spec: { storageClassName: "proxmox", resources: { requests: { storage: "20Gi" } } },
    });
    const kept = recorded.filter(({ opts }) => opts.retainOnDelete === true);
    expect(kept.map(({ name }) => name)).toEqual(["wiki", "wiki-var-lib-wiki"]);
    expect(valueAt(one("Deployment"), "spec", "strategy")).toEqual({ type: "Recreate" });
    expect(podOf(one("Deployment"))["securityContext"]).toMatchObject({ fsGroup: 1000 });
  });

  it.each([
    [{ containers: [{ name: "writer", user: 1234, memoryMiB: 64 }] }, ["1234:/mnt/0"]],
    [{ setup: [{ name: "writer", user: 1234, script: "true" }] }, ["1234:/mnt/0"]],
    [{ containers: [{ name: "writer", user: 1234, memoryMiB: 64, mounts: [] }] }, undefined],
    [{ cache: "valkey" }, undefined],
  ])("gives a new one to another user beside root, without fsGroup: %j", async (keys, args) => {
    const root = { ...wiki, user: 0, podSecurity: "baseline", ...keys };
    const pod = podOf((await objectsOf(root as AppSettings)).one("Deployment"));
    expect(valueAt(pod, "securityContext", "fsGroup")).toBeUndefined();
    const step = objectsAt(pod, "initContainers").find(({ name }) => name === "volume-owners");
    expect(step?.["args"]).toEqual(args);
  });
});

describe("the volume backup of an application", () => {
  const wiki: AppSettings = { ...blog, site: "home", volumes: { "/data": 20 }, user: 1000 };
  const appBackups = { bucket: "backups", endpoint: "https://s3.example.net:9000/" };
  const jobs = async (app = wiki): Promise<readonly JsonObject[]> => {
    const stack = settings({ apps: [app], appBackups });
    const recorded = await record((opts) => {
      const backupServer = backupServerFor(stack, {});
      return new App("wiki", { app, settings: stack, backupServer }, opts);
    });
    return recorded.flatMap(({ type, inputs }) =>
      type.endsWith(":CronJob") ? [inputs as JsonObject] : [],
    );
  };
  const templateOf = (job: JsonObject): JsonObject =>
    objectAt(job, "spec", "jobTemplate", "spec", "template", "spec");

  it("reads the volumes every night on the node of the application", async () => {
    const [backup = {}] = await jobs();
    expect(valueAt(backup, "spec", "schedule")).toMatch(/^\d+ [0-3] \* \* \*$/);
    expect(JSON.stringify(templateOf(backup)["affinity"])).toContain("podAffinity");
    const [container] = objectsAt(templateOf(backup), "containers");
    expect(objectsAt(container, "volumeMounts")).toContainEqual({
      name: "data",
      mountPath: "/volumes/data",
      readOnly: true,
    });
    expect(objectsAt(container, "env")[0]).toEqual({
      name: "RESTIC_REPOSITORY",
      value: "rest:http://server-home.hybrid-backup.svc.cluster.local:8000/blog/",
    });
  });

  it("runs as root for an image that does, and leaves the owners of its files", async () => {
    const [backup = {}] = await jobs({ ...wiki, user: 0, podSecurity: "baseline" });
    expect(templateOf(backup)["securityContext"]).toMatchObject({
      runAsNonRoot: false,
      runAsUser: 0,
    });
    expect(JSON.stringify(backup)).not.toMatch(/fsGroup|"drop"/);
  });

  it("has a suspended restore, which keeps files that exist", async () => {
    const [, restore = {}] = await jobs();
    expect(valueAt(restore, "spec", "suspend")).toBe(true);
    const [container] = objectsAt(templateOf(restore), "containers");
    expect(objectsAt(container, "env")).toContainEqual({ name: "OVERWRITE", value: "never" });
  });
});

describe("an application with secrets and files", () => {
  const api: AppSettings = {
    ...blog,
    secrets: {
      KEY: { generate: 32 },
      SMTP: { config: "smtpPassword" },
      TOKEN: { vault: "token" },
    },
    files: { "/etc/api/config.yaml": "debug: false\n" },
  };

  it("reads each variable from a Secret, and restarts when one changes", async () => {
    const { one, recorded } = await objectsOf(api);
    const [container] = objectsAt(podOf(one("Deployment")), "containers");
    const sources = objectsAt(container, "env").map((variable) => [
      textAt(variable, "name"),
      textAt(variable, "valueFrom", "secretKeyRef", "name"),
    ]);
    expect(sources).toEqual([
      ["KEY", "program"],
      ["SMTP", "program"],
      ["TOKEN", "blog"],
    ]);
    const template = objectAt(one("Deployment"), "spec", "template", "metadata");
    expect(textAt(template, "annotations", "hybrid.cluster/config-hash")).toMatch(/^[0-9a-f]{32}$/);
    expect(JSON.stringify(recorded.map(({ inputs }) => inputs["spec"]))).not.toContain("hunter2");
    expect(recorded.some(({ type }) => type.endsWith(":ExternalSecret"))).toBe(true);
  });

  it("mounts its files read-only", async () => {
    const { one } = await objectsOf(api);
    const [container] = objectsAt(podOf(one("Deployment")), "containers");
    expect(objectsAt(container, "volumeMounts")).toEqual([
      {
        name: "files",
        mountPath: "/etc/api/config.yaml",
        subPath: "etc__api__config.yaml",
        readOnly: true,
      },
    ]);
  });
});

it("stops other containers after the main one, and starts a sidecar before it", async () => {
  const containers = [
    { name: "cache", image: "a:1", memoryMiB: 64, sidecar: true },
    { name: "worker", image: "a:1", memoryMiB: 64 },
  ];
  const pod = podOf((await objectsOf({ ...blog, containers })).one("Deployment"));
  expect(pod["initContainers"]).toMatchObject([{ name: "cache", restartPolicy: "Always" }]);
  const delays = objectsAt(pod, "containers").map((container) => [
    container["name"],
    valueAt(container, "lifecycle", "preStop", "sleep", "seconds"),
  ]);
  expect(delays).toEqual([
    ["blog", 5],
    ["worker", 8],
  ]);
});

it("gives a health path as much time at the start as later", async () => {
  const { one } = await objectsOf({ ...blog, health: "/up" });
  expect(objectsAt(podOf(one("Deployment")), "containers")).toMatchObject([
    { startupProbe: { timeoutSeconds: 5 }, readinessProbe: { timeoutSeconds: 5 } },
  ]);
});

it("runs a schedule as a CronJob, without Service and route", async () => {
  const { of, one } = await objectsOf({
    ...blog,
    port: undefined,
    hostname: undefined,
    schedule: "0 3 * * *",
  });
  expect([of("Deployment"), of("Service"), of("HTTPRoute")]).toEqual([[], [], []]);
  expect(valueAt(one("CronJob"), "spec", "schedule")).toBe("0 3 * * *");
});

it("accepts connections from applications that call it", async () => {
  const caller = { ...blog, name: "front", hostname: "front.example.org", calls: ["blog"] };
  const { one } = await objectsOf(blog, [caller]);
  expect(JSON.stringify(valueAt(one("CiliumNetworkPolicy"), "spec", "ingress"))).toContain(
    '"k8s:io.kubernetes.pod.namespace":"front"',
  );
});

it("reserves every namespace that the program creates", async () => {
  const appBackups = { bucket: "backups", endpoint: "https://s3.example.net/" };
  const graph = await recordGraph({ ...everything, appBackups });
  const namespaces = graph.resources
    .filter(({ type }) => type.endsWith(":Namespace"))
    .map(({ properties }) => textAt(properties, "metadata", "name"));
  expect(namespaces.filter((name) => !coreNamespaces.includes(name))).toEqual([]);
  expect(namespaces.length).toBeGreaterThan(5);
});
