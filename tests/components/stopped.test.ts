import { Application } from "../../cli/stack/cluster/application";
import { Workloads } from "../../cli/backups/data/workloads";
import { plannedPlacement } from "../../cli/commands/map/plannedPlacement";
import { registry } from "../../cli/health/verify/checks/registry";
import { hostnamesOf } from "../../cli/health/verify/hostnames";
import { rejectSuspendedByRestore } from "../../platform/apps/components/deploymentHooks";
import type { Call, Connection } from "../../components/shared/kubernetes/connection";
import { restoringAnnotation } from "../../platform/apps/model/stopped";
import { memoryOfApps } from "../support/appMemory";
import { type JsonObject, objectAt, textAt, valueAt } from "../../base/json";
import { gatewayName } from "../../config/model/network/gatewayListeners";
import { validate } from "../../platform/settings/validate";
import { features } from "../../platform/features";
import { probedHostnames } from "../../platform/features/monitoring/collection/collection";
import {
  app,
  login,
  objectsWith,
  ofKind,
  sectionsWith,
  settingsWith,
} from "../../platform/features/serverless/tests/stack";
import { closeFakes, deployedProject, FakeCluster } from "../support/fakeCluster";
import { fakeContext } from "../support/runHybrid";

const data = { volumes: { "/data": 1 }, user: 1_000 };
const appBackups = { endpoint: "https://s3.example.net", bucket: "backups", region: "auto" };
const stack = (stopped: boolean) =>
  settingsWith({
    login,
    appBackups,
    apps: [
      app("wiki", { ...data, hostname: "wiki.example.org", login: "proxy", stopped }),
      app("report", { ...data, port: undefined, schedule: "0 3 * * *", stopped }),
      app("api", { hostname: "api.example.org", scaleToZero: true, site: "vps", stopped }),
      { use: "registry", hostname: "images.example.org", stopped },
    ],
  });
const [running, stopped] = [stack(false), stack(true)];

afterEach(closeFakes);

let before: readonly JsonObject[];
let after: readonly JsonObject[];
beforeAll(async () => {
  [before, after] = [await objectsWith(running), await objectsWith(stopped)];
});

const cronJob = (objects: readonly JsonObject[], namespace: string, name: string) =>
  ofKind(objects, "CronJob", namespace).find((one) => textAt(one, "metadata", "name") === name);

it("has no pods and no Knative Service, and the run does not wait for it", () => {
  const idle = {
    metadata: { annotations: { "pulumi.com/skipAwait": "true" } },
    spec: { replicas: 0 },
  };
  for (const name of ["wiki", "api", "registry"])
    expect(ofKind(after, "Deployment", name)).toMatchObject([idle]);
  expect(cronJob(after, "report", "report")).toMatchObject({ spec: { suspend: true } });
  expect(after.filter((one) => textAt(one, "apiVersion").startsWith("serving.knative"))).toEqual(
    [],
  );
  expect(cronJob(before, "report", "report")).toMatchObject({ spec: { suspend: false } });
});

it("keeps its objects, and leaves Knative as it is", () => {
  const names = (objects: readonly JsonObject[]) =>
    objects
      .filter((one) => ["wiki", "report"].includes(textAt(one, "metadata", "namespace")))
      .map((one) => `${textAt(one, "kind")} ${textAt(one, "metadata", "name")}`)
      .toSorted();
  expect(names(after)).toEqual(names(before));
  const knative = ({ features: enabled = [] }: typeof running) =>
    enabled.find(({ key }) => key === "serverless")?.plan.objects;
  expect(knative(stopped)).toEqual(knative(running));
});

it("has a backup that needs no pod of the application", () => {
  const affinity = (objects: readonly JsonObject[]) =>
    objectAt(
      cronJob(objects, "wiki", "backup"),
      "spec",
      "jobTemplate",
      "spec",
      "template",
      "spec",
      "affinity",
    );
  expect(affinity(before)).toHaveProperty("podAffinity");
  expect(affinity(after)).not.toHaveProperty("podAffinity");
  expect(cronJob(after, "wiki", "backup")).not.toHaveProperty("spec.suspend");
});

it.each([
  [false, [{ suspend: false }, { replicas: 1 }]],
  [true, [{ suspend: false }, { replicas: 0 }]],
])(
  "with stopped: %s, a restore or a copy ends with %j for backup and server",
  async (is, expected) => {
    const api = await FakeCluster.start();
    const objects = is ? after : before;
    const paths = [
      "batch/v1/namespaces/wiki/cronjobs/backup",
      "apps/v1/namespaces/wiki/deployments/wiki",
    ];
    const found = [cronJob(objects, "wiki", "backup"), ...ofKind(objects, "Deployment", "wiki")];
    const app = new Application(
      fakeContext({ directory: deployedProject(api), stack: "main" }),
      "wiki",
      jest.fn(),
    );
    for (const isApplication of [false, true]) {
      paths.forEach((path, index) => {
        api.set(`/apis/${path}`, found[index] ?? {});
      });
      const workloads = new Workloads(app, { isApplication });
      await workloads.stop();
      await workloads.start();
      expect(paths.map((path) => valueAt(api.objects.get(`/apis/${path}`), "spec"))).toMatchObject(
        expected,
      );
    }
  },
);

it("is neither probed, nor requested by verify, nor counted in memory and on the map", () => {
  const routes = [
    { spec: { parentRefs: [{ name: gatewayName }], hostnames: ["wiki.example.org"] } },
  ];
  const seen = (settings: typeof running) => ({
    isProbed: probedHostnames(settings, []).includes("wiki.example.org"),
    isRequested: hostnamesOf(settings, undefined, routes).some(({ test }) => test === "request"),
    hasCaches: registry.lacking?.(settings) === undefined,
    needsMemory: memoryOfApps(settings, "home").requestsMiB > 0,
    isPlaced: plannedPlacement(settings).workloads.some(({ kind }) => kind === "app"),
  });
  expect(Object.entries(seen(running)).filter(([, is]) => !is)).toEqual([]);
  expect(Object.entries(seen(stopped)).filter(([, is]) => is)).toEqual([]);
});

const found = (apps: readonly object[], kind: "problems" | "warnings" = "problems") =>
  validate(sectionsWith({ apps }), features)
    [kind].filter(({ path }) => path.startsWith("apps"))
    .map(({ path, message, fix }) => `${path}: ${message}. ${fix}`);

it.each([{ replicas: 0 }, { replicas: "0" }, { enabled: false }, { suspend: true }])(
  "answers %j with the key",
  (keys) => {
    expect(found([app("wiki", keys)])).toEqual([expect.stringContaining("by 'stopped: true'")]);
  },
);

it("does not offer it for 'enabled: true', and refuses it for external pods", () => {
  expect(found([app("wiki", { enabled: true })]).join()).not.toContain("'stopped: true'");
  expect(found([{ name: "wiki", site: "home", workloads: "external", stopped: true }])).toEqual([
    expect.stringMatching(/^apps\[0\]\.stopped: .*set the replicas to 0 in its manifests/),
  ]);
});

it("warns of running applications that call it, or have their image in it", () => {
  const apps = [
    app("db", { stopped: true }),
    { use: "registry", hostname: "images.example.org", stopped: true },
    app("web", { calls: ["db"] }),
    app("old", { calls: ["db"], stopped: true }),
    app("own", { image: "images.example.org/own:1.0.0" }),
  ];
  expect(found(apps, "warnings").filter((line) => line.includes(".stopped"))).toEqual([
    expect.stringContaining("'db' is stopped, and needed by 'web'. "),
    expect.stringContaining("'registry' is stopped, and needed by 'own'. "),
  ]);
});

it.each<[string, JsonObject, boolean, boolean]>([
  ["by hand", {}, false, false],
  ["by the restore of its volumes", {}, true, true],
  ["by the restore of its database", { [restoringAnnotation]: "1" }, false, true],
])(
  "judges the update of a schedule that was suspended %s",
  async (_, annotations, suspend, isRejected) => {
    const ask = ({ path }: Call): Promise<JsonObject> =>
      Promise.resolve(
        path.endsWith("/backup")
          ? { spec: { suspend } }
          : { metadata: { annotations }, spec: { suspend: true } },
      );
    const error = await rejectSuspendedByRestore({ ask } as unknown as Connection, "report").catch(
      String,
    );
    expect(error?.includes("hybrid app restore report") ?? false).toBe(isRejected);
  },
);
