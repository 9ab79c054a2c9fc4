import { readFileSync } from "node:fs";
import path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { parse } from "yaml";
import { App } from "../../../platform/apps/components/app";
import { gatewaySpec } from "../../../components/shared/gateway/gateway";
import { gatewayApiChart } from "../../../config/run/gatewayApiChart";
import {
  isList,
  isObject,
  type Json,
  type JsonObject,
  objectAt,
  objectsAt,
  textAt,
} from "../../../base/json";
import { messageOf } from "../../../base/messageOf";
import { listenerHostnames } from "../../../config/model/network/gatewayListeners";
import { root } from "../../../base/root";
import type { Settings } from "../../../config/sections/settings";
import { validate } from "../../../platform/settings/validate";
import { backupServerFor } from "../../../tests/support/backupServer";
import { recordGraph } from "../../../tests/support/programGraph";
import fc from "../../../tests/support/properties";
import { record } from "../../../tests/support/record";
import { settingsInput } from "../../../tests/support/settings";
import type { ApiObject } from "../../kubernetes/apiObject";
import { until } from "../supervisor/testLab";
import { collidingApps, edges, plainApp, randomApps, randomSections } from "./edgeSettings";
import { describeWithKubectl, LiveCluster } from "./liveCluster";

const cluster = new LiveCluster();
const manager = "test";
const runs = (usual: number): number => (process.env["SOAK"] === "1" ? 30 * usual : usual);

const gatewayApi = "gateway.networking.k8s.io";
const services = {
  appBackups: { bucket: "backups", endpoint: "https://s3.example.org" },
  sharedStorage: { server: "10.2.0.5", path: "/tank" },
};

/** Unwraps the secrets in the inputs of a resource. */
function revealed(value: Json): Json {
  if (isList(value)) return value.map(revealed);
  if (!isObject(value)) return value;
  if (pulumi.runtime.specialSigKey in value) return revealed(value["value"] ?? null);
  return Object.fromEntries(Object.entries(value).map(([key, below]) => [key, revealed(below)]));
}

const objectsIn = (inputs: readonly object[]): readonly JsonObject[] =>
  inputs
    .map((one) => objectAt(revealed(one as Json)))
    .filter((one) => textAt(one, "apiVersion") !== "");

const idOf = (object: JsonObject): string =>
  `${textAt(object, "kind")} ${textAt(object, "metadata", "namespace")}/${textAt(object, "metadata", "name")}`;

/** Whether a pod needs an object that a dry run does not create. */
const needsMore = (spec: JsonObject): boolean =>
  "serviceAccountName" in spec || "runtimeClassName" in spec;

/** The objects that controllers create: pods, which admission checks, and Secrets with a given name. */
function createdFrom(object: JsonObject): readonly JsonObject[] {
  const namespace = textAt(object, "metadata", "namespace");
  const secrets = [
    textAt(object, "spec", "target", "name"),
    ...objectsAt(object, "spec", "listeners").flatMap((listener) =>
      objectsAt(listener, "tls", "certificateRefs").map((reference) => textAt(reference, "name")),
    ),
  ];
  const pods = [
    objectAt(object, "spec", "template", "spec"),
    objectAt(object, "spec", "jobTemplate", "spec", "template", "spec"),
  ].filter((spec) => "containers" in spec && !needsMore(spec));
  const name = `${textAt(object, "kind").toLowerCase()}-${textAt(object, "metadata", "name")}`;
  return [
    ...secrets.filter(Boolean).map((secret) => ({
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: secret, namespace },
    })),
    ...pods.map((spec) => ({ apiVersion: "v1", kind: "Pod", metadata: { name, namespace }, spec })),
  ];
}

const repeated = (names: readonly string[]): readonly string[] =>
  names
    .filter((name, index) => names.indexOf(name) !== index)
    .map((name) => `${name} exists twice`);

/** Only these groups have their real definitions. */
const hasDefinition = (object: JsonObject): boolean =>
  /^(v1$|(apps|batch|policy|.*\.k8s\.io)\/)/.test(textAt(object, "apiVersion"));

const namespaces = new Map<string, string>();

/** A dry run needs the namespace with its Pod Security label, and for pods its service account. */
async function createNamespace(object: JsonObject): Promise<void> {
  const name = textAt(object, "metadata", "name");
  if (namespaces.get(name) === JSON.stringify(object)) return;
  await cluster.client.apply(object as ApiObject, { manager });
  namespaces.set(name, JSON.stringify(object));
  const account = {
    apiVersion: "v1",
    kind: "ServiceAccount",
    metadata: { name: "default", namespace: name },
  };
  await until("the service account", () =>
    cluster.client.apply(account, { manager }).catch(() => undefined),
  );
}

const verdicts = new Map<string, Promise<readonly string[]>>();

function dryRun(object: JsonObject): Promise<readonly string[]> {
  const key = JSON.stringify([object, namespaces.get(textAt(object, "metadata", "namespace"))]);
  const verdict =
    verdicts.get(key) ??
    cluster.client.apply(object as ApiObject, { manager, isDryRun: true }).then(
      () => [],
      (error: unknown) => [`${idOf(object)}: ${messageOf(error).slice(0, 500)}`],
    );
  verdicts.set(key, verdict);
  return verdict;
}

/** Why the API server rejects objects. */
async function rejections(declared: readonly JsonObject[]): Promise<readonly string[]> {
  const objects = [...declared, ...declared.flatMap(createdFrom)];
  for (const object of objects) if (object["kind"] === "Namespace") await createNamespace(object);
  const errors = await Promise.all(objects.filter(hasDefinition).map(dryRun));
  return [...repeated(objects.map(idOf)), ...errors.flat()];
}

const secret = pulumi.secret("secret");

/** Why the engine or the API server rejects the applications of valid settings. */
async function rejectionsOfApps(settings: Settings): Promise<readonly string[]> {
  const args = {
    settings,
    configSecrets: new Proxy({}, { get: () => secret }),
  };
  const resources = await record(
    (opts) => {
      const backupServer = backupServerFor(settings, opts);
      return settings.apps.map((app) => new App(app.name, { ...args, backupServer, app }, opts));
    },
    { outputs: ({ type }) => (type.startsWith("random:") ? { result: "random" } : {}) },
  );
  const gateway = {
    apiVersion: `${gatewayApi}/v1`,
    kind: "Gateway",
    metadata: { name: "shared", namespace: "default" },
    spec: gatewaySpec(listenerHostnames(settings)),
  };
  const twice = repeated(resources.map(({ type, name }) => `${type}::${name}`));
  if (twice.length > 0) return twice;
  return rejections(objectsIn([gateway, ...resources.map(({ inputs }) => inputs)]));
}

const validSettings = (sections: object): Settings | undefined =>
  validate(settingsInput(sections)).settings;

describeWithKubectl("a real API server with the definitions of the Gateway API", () => {
  beforeAll(async () => {
    await cluster.start();
    for (const kind of ["Gateway", "HTTPRoute"]) {
      const file = path.join(
        root,
        gatewayApiChart(),
        "templates",
        `${gatewayApi}_${kind.toLowerCase()}s.yaml`,
      );
      await cluster.client.apply(parse(readFileSync(file, "utf8")) as ApiObject, { manager });
      await cluster.client.awaitKind(`${gatewayApi}/v1`, kind);
    }
  });

  afterAll(() => cluster.stop());

  it("rejects the objects of an application that was not validated", async () => {
    const valid = validSettings({ apps: [{ ...plainApp, port: 80 }] });
    const hostname = Array.from({ length: 17 }, (_, index) => `h${index}.example.org`);
    const apps = valid?.apps.map((app) => ({ ...app, hostname, files: { "/..a": "" } }));
    const found = (await rejectionsOfApps({ ...valid, apps } as Settings)).join("\n");
    expect(found).toMatch(/^HTTPRoute a\/a: .*at most 16/m);
    expect(found).toMatch(/^ConfigMap a\/files: .*must not start with '\.\.'/m);
  });

  it("accepts each application at a limit that the schema accepts", async () => {
    const lists = [...edges.map((keys) => [{ ...plainApp, ...keys }]), ...collidingApps];
    const valid = lists.flatMap((apps) => validSettings({ ...services, apps }) ?? []);
    expect(valid.length).toBeGreaterThan(lists.length / 2);
    const found: string[] = [];
    for (const settings of valid) found.push(...(await rejectionsOfApps(settings)));
    expect(found).toEqual([]);
  });

  it("accepts random applications that the schema accepts", async () => {
    const property = fc.property(randomApps, async (apps) => {
      const settings = validSettings({ ...services, apps });
      fc.pre(settings !== undefined);
      expect(await rejectionsOfApps(settings)).toEqual([]);
    });
    await fc.assert(property, { numRuns: runs(15) });
  });

  it("accepts the whole program with random settings that the schema accepts", async () => {
    const property = fc.property(randomSections, async (sections) => {
      fc.pre(validSettings(sections) !== undefined);
      const { resources } = await recordGraph(sections);
      const objects = objectsIn(
        // A patch is a part of an object that a chart or an operator creates.
        resources.filter(({ type }) => !type.endsWith("Patch")).map(({ properties }) => properties),
      );
      expect(objects.length).toBeGreaterThan(30);
      // Helm creates the namespaces of some releases.
      for (const name of new Set(objects.map((one) => textAt(one, "metadata", "namespace")))) {
        if (name === "" || namespaces.has(name)) continue;
        await createNamespace({ apiVersion: "v1", kind: "Namespace", metadata: { name } });
      }
      expect(await rejections(objects)).toEqual([]);
    });
    await fc.assert(property, { numRuns: runs(1), endOnFailure: true });
  });
});
