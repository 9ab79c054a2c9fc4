import { App } from "../../platform/apps/components/app";
import { registryCredentials } from "../../platform/apps/components/registry";
import { registryMirrors } from "../../components/talosNode/machineConfig/registries";
import { type JsonObject, objectAt, objectsAt, textAt, valueAt } from "../../base/json";
import { nodeMirrors } from "../../config/model/nodes/mirrors";
import { settingsSchema } from "../../platform/settings/schema";
import { validate } from "../../platform/settings/validate";
import { record } from "../support/record";
import { settingsInput } from "../support/settings";

const registry = { use: "registry", hostname: "registry.example.org" };
const jellyfin = { use: "jellyfin" };
const api = { name: "api", image: "registry.example.org/api:1", site: "home" };
const sharedStorage = { server: "10.2.0.2", path: "/tank/shared" };

const settingsOf = (overrides: object) => settingsSchema.parse(settingsInput(overrides));

/** The objects of the first application. */
async function objectsOf(overrides: object) {
  const settings = settingsOf(overrides);
  const recorded = await record(
    (opts) => {
      const { configSecrets = {} } = registryCredentials("login", settings, opts) ?? {};
      for (const app of settings.apps.slice(0, 1)) {
        new App("app", { app, settings, configSecrets }, opts);
      }
    },
    { outputs: ({ name }) => ({ result: `${name}-password`, bcryptHash: `${name}-hash` }) },
  );
  const of = (kind: string): readonly JsonObject[] =>
    recorded
      .filter(({ type }) => type.endsWith(`:${kind}`))
      .map(({ inputs }) => inputs as JsonObject);
  const pod = objectAt(of("Deployment")[0], "spec", "template", "spec");
  return { of, pod, mounts: objectsAt(objectsAt(pod, "containers")[0], "volumeMounts") };
}

describe("the registry", () => {
  it("opens its login port to the Gateway, and its caches to nodes alone", async () => {
    const { of } = await objectsOf({ apps: [registry] });
    const rules = of("CiliumNetworkPolicy").flatMap((one) => objectsAt(one, "spec", "ingress"));
    const portsOf = (rule: JsonObject) => JSON.stringify(rule["toPorts"]).match(/\d+/g);
    expect(
      rules.map((rule) => [rule["fromEntities"] as string[], portsOf(rule)].join(": ")).toSorted(),
    ).toEqual(["host,remote-node: 30051,30052,30053,30054", "ingress: 5000"]);
  });

  it("is the mirror between the owner's mirrors and the upstream", () => {
    const own = { "docker.io": ["https://mirror.example.org"] };
    const [docker] = registryMirrors(
      nodeMirrors(settingsOf({ apps: [registry], registryMirrors: own })),
    );
    expect(docker?.endpoints.map(({ url }) => url)).toEqual([
      "https://mirror.example.org",
      "http://127.0.0.1:30051",
      "https://registry-1.docker.io",
    ]);
    expect(nodeMirrors(settingsOf({ apps: [jellyfin], registryMirrors: own }))).toEqual(own);
  });

  it("must be in the stack file", async () => {
    const args = { app: { use: "registry" }, settings: settingsOf({}) } as const;
    await expect(record((opts) => new App("own", args, opts))).rejects.toThrow("move the entry");
  });

  it("keeps one volume when the owner enlarges the other", async () => {
    const { of } = await objectsOf({
      apps: [{ ...registry, volumes: { "/var/cache/registry": 200 } }],
    });
    const sizes = of("PersistentVolumeClaim").map((claim) =>
      textAt(claim, "spec", "resources", "requests", "storage"),
    );
    expect(sizes).toEqual(["50Gi", "200Gi"]);
  });

  it.each([
    ["registry.example.org/api:1", true],
    ["registry.example.org.example.net/api:1", false],
  ])("gives its login to an application with the image %s: %s", async (image, hasLogin) => {
    const { of, pod } = await objectsOf({ apps: [{ ...api, image }, registry] });
    expect(JSON.stringify(of("Secret")).includes("login-password")).toBe(hasLogin);
    expect("imagePullSecrets" in pod).toBe(hasLogin);
  });
});

describe("Jellyfin", () => {
  it("mounts the directory 'media' of the export, with several writers", async () => {
    const { of, pod, mounts } = await objectsOf({ apps: [jellyfin], sharedStorage });
    const volume = objectAt(of("PersistentVolume")[0], "spec");
    const name = textAt(volume, "claimRef", "name");
    expect(volume).toMatchObject({ nfs: sharedStorage, accessModes: ["ReadWriteMany"] });
    expect(mounts).toContainEqual({ name, mountPath: "/media", subPath: "media" });
    expect(valueAt(pod, "volumes")).toContainEqual({
      name,
      persistentVolumeClaim: { claimName: name },
    });
  });

  it.each([
    ["without an export", { apps: [jellyfin] }],
    ["with its own volume", { apps: [{ ...jellyfin, volumes: { "/media": 9 } }], sharedStorage }],
  ])("has no shared directory %s", async (_title, overrides) => {
    expect((await objectsOf(overrides)).of("PersistentVolume")).toEqual([]);
  });
});

const shared = { "/films": "media/My Films" };

it.each<[string, object, readonly string[]]>([
  ["replicas that share", { apps: [{ ...api, shared, replicas: 2 }], sharedStorage }, []],
  ["two registries", { apps: [registry, { name: "b", use: "registry" }] }, ["apps[1].use"]],
  ["a route to a cache", { apps: [{ ...registry, port: 30051 }] }, ["apps[0].port"]],
  ["a published cache", { apps: [{ ...registry, ports: [{ port: 30051 }] }] }, ["apps[0].ports"]],
  ["no export", { apps: [{ ...api, shared }] }, ["apps[0].shared"]],
  [
    "sharing on a VPS",
    { apps: [{ ...api, shared, site: "vps" }], sharedStorage },
    ["apps[0].site"],
  ],
  [
    "a path twice",
    {
      apps: [{ ...api, user: 1_000, volumes: { "/cache": 1 }, shared: { "/cache": "a" } }],
      sharedStorage,
    },
    ["apps[0].shared"],
  ],
  [
    "a directory outside",
    { apps: [{ ...api, shared: { "/a": "a/../.." } }], sharedStorage },
    ['apps[0].shared["/a"]'],
  ],
  [
    "skipping no volume",
    { apps: [{ ...jellyfin, skipBackup: ["/cash"] }] },
    ["apps[0].skipBackup"],
  ],
])("reports the problems of a stack file with %s", (_title, overrides, paths) => {
  expect(validate(settingsInput(overrides)).problems.map(({ path }) => path)).toEqual(paths);
});
