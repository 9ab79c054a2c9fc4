import { statusThrough } from "../../../cli/health/status/clusterStatus";
import { exitCodeOfReport, hasFailedDeployment } from "../../../cli/health/status/report";
import { statusScreen } from "../../../cli/health/status/screen";
import type { JsonObject } from "../../../base/json";
import { settings } from "../../support/settings";
import { ago, conditions, StatusCluster } from "../../support/statusCluster";

/* The drill `reloader` has the real program, and the times of a real API server. Pods and Secrets here are an hour old. */

const base = settings({ apps: [{ name: "shop", image: "ghcr.io/me/shop:1", site: "home" }] });
const [secrets, configMaps] = ["/api/v1/secrets", "/api/v1/configmaps"] as const;
const externalSecrets = "/apis/external-secrets.io/v1/externalsecrets";
const [shop, reloader] = ["shop/shop", "kube-system/reloader"];
const reload = { "secret.reloader.stakater.com/reload": "other, shop" };
const data = { "f:data": {} };
const annotations = { "f:metadata": { "f:annotations": {} } };

const written = (manager: string, fieldsV1: JsonObject, seconds = 600): JsonObject => ({
  metadata: { managedFields: [{ manager, time: ago(seconds), fieldsV1 }] },
});
const created = (seconds: number): JsonObject => ({
  metadata: { creationTimestamp: ago(seconds) },
});
const ownedBy = (kind: string): JsonObject => ({
  metadata: { ownerReferences: [{ kind, name: "shop", controller: true }] },
});
const started = (seconds: number, name = "shop") => ({
  name,
  ready: true,
  state: { running: { startedAt: ago(seconds) } },
});

function use(api: StatusCluster, key: string, own: JsonObject, source: JsonObject): void {
  const containers = [
    { name: key.replace(/.*\//, ""), image: "ghcr.io/me/shop:1", envFrom: [source] },
  ];
  api.set("deployments", key, {
    metadata: { annotations: own },
    spec: { template: { spec: { containers } } },
  });
  api.set("pods", key, { spec: { containers } });
}

/** Reloader has been up for a minute. */
function cluster(...changes: readonly JsonObject[]): StatusCluster {
  const api = new StatusCluster(base);
  use(api, shop, reload, { secretRef: { name: "shop" } });
  api.set(secrets, shop, created(7_200), ...changes);
  api.set(
    "deployments",
    reloader,
    conditions("Available", "True", { lastTransitionTime: ago(60) }),
  );
  return api;
}

function fromVault(editSeconds: number): StatusCluster {
  const write = written("externalsecrets.external-secrets.io/shop", { ...data, ...annotations });
  const api = cluster(write, ownedBy("ExternalSecret"));
  api.set(externalSecrets, shop, written("kubectl-annotate", annotations, editSeconds));
  return api;
}

const reportOf = async (api: StatusCluster) =>
  (await statusThrough(api, { stack: "main", settings: base })).report;

async function verdictOf(api: StatusCluster): Promise<string> {
  const report = await reportOf(api);
  const { problems = [] } = report.applications[0] ?? {};
  if (problems.some(({ kind }) => kind === "secret")) return "outdated";
  return report.notes.some(({ kind }) => kind === "secret") ? "unknown" : "current";
}

const edited = (): StatusCluster => cluster(written("kubectl-patch", data));

function changed(api: StatusCluster, ...change: Parameters<StatusCluster["set"]>): StatusCluster {
  api.set(...change);
  return api;
}

it.each<[string, string, () => StatusCluster]>([
  ["an unchanged Secret", "current", () => cluster()],
  ["a Secret that Pulumi has replaced", "outdated", () => cluster(created(600))],
  ["edited data", "outdated", edited],
  ["a new value from Vault", "outdated", () => fromVault(7_200)],
  ["a forced synchronization", "unknown", () => fromVault(601)],
  ["one that Vault has delayed", "unknown", () => fromVault(1_800)],
  [
    "one that Reloader has seen",
    "current",
    () => changed(fromVault(601), "deployments", reloader, conditions("Available", "True")),
  ],
  [
    "one while Reloader is still down",
    "unknown",
    () => changed(fromVault(601), "deployments", reloader, conditions("Available", "False")),
  ],
  [
    "an annotation of another writer",
    "current",
    () => cluster(written("kubectl-annotate", annotations)),
  ],
  [
    "metadata from the program",
    "current",
    () => cluster(written("hybrid", { ...data, ...annotations })),
  ],
  [
    "metadata from Pulumi",
    "current",
    () => cluster(written("pulumi-kubernetes-1a", { "f:stringData": {} })),
  ],
  ["a write of Helm", "unknown", () => cluster(written("helm", { ...data, ...annotations }))],
  ["a change that Reloader is just handling", "current", () => cluster(created(1))],
  [
    "a Secret that the container has waited for",
    "current",
    () =>
      changed(cluster(created(600)), "pods", shop, {
        status: { containerStatuses: [started(599)] },
      }),
  ],
  [
    "a new pod on a node whose clock is behind",
    "current",
    () => changed(cluster(created(600)), "pods", shop, created(599)),
  ],
  [
    "a rollout",
    "current",
    () =>
      changed(edited(), "pods", "shop/new", created(5), {
        metadata: { labels: { "app.kubernetes.io/name": "shop" } },
        spec: { nodeName: base.nodes[0]?.name ?? "" },
      }),
  ],
  [
    "a Secret that Reloader ignores",
    "current",
    () =>
      changed(edited(), secrets, shop, {
        metadata: { annotations: { "reloader.stakater.com/ignore": "true" } },
      }),
  ],
  [
    "an excluded Secret",
    "current",
    () =>
      changed(edited(), "deployments", shop, {
        metadata: { annotations: { "secrets.exclude.reloader.stakater.com/reload": "shop" } },
      }),
  ],
  [
    "a workload without the annotation",
    "current",
    () => changed(edited(), "deployments", shop, { metadata: { annotations: null } }),
  ],
  [
    "a setup step that is older than the change",
    "outdated",
    () =>
      changed(edited(), "pods", shop, {
        spec: { initContainers: [{ name: "setup", envFrom: [{ secretRef: { name: "shop" } }] }] },
        status: {
          containerStatuses: [started(300)],
          initContainerStatuses: [
            { name: "setup", state: { terminated: { startedAt: ago(3_600), exitCode: 0 } } },
          ],
        },
      }),
  ],
])("judges %s as %s", async (_, verdict, arrange) => {
  expect(await verdictOf(arrange())).toBe(verdict);
});

it("names the Secret and the restart, and fails no deployment", async () => {
  const report = await reportOf(edited());
  expect(statusScreen(report)).toMatch(
    /shop +DEGRADED.*shop: the Secret shop changed 10 min.* ago.*Next: hybrid app restart shop$/ms,
  );
  expect([exitCodeOfReport(report), hasFailedDeployment(report)]).toEqual([1, false]);
});

it("lists a workload of the platform whose template selects a ConfigMap with 'auto'", async () => {
  const api = cluster();
  use(api, reloader, {}, { configMapRef: { name: "files" } });
  const template = { metadata: { annotations: { "reloader.stakater.com/auto": "true" } } };
  api.set("deployments", reloader, { spec: { template } });
  api.set(configMaps, "kube-system/files", created(600));
  expect((await reportOf(api)).objects).toMatchObject([
    {
      name: `Deployment ${reloader}`,
      problems: [{ next: "kubectl -n kube-system rollout restart deployment reloader" }],
    },
  ]);
});

it.each([
  ["shop", "hybrid app restart shop"],
  ["function", "kubectl -n function delete pod revision"],
])("restarts a revision of Knative in %s with: %s", async (namespace, next) => {
  const api = cluster();
  const key = `${namespace}/revision`;
  api.run(key, "ghcr.io/me/shop:1", base.nodes[0]?.name ?? "");
  use(api, key, reload, { secretRef: { name: "other" } });
  api.set("deployments", key, ownedBy("Revision"));
  api.set(secrets, `${namespace}/other`, created(600));
  expect(statusScreen(await reportOf(api))).toContain(`Next: ${next}`);
});

it("names only the oldest pod of a workload whose controller replaces none", async () => {
  const api = cluster();
  const selector = { matchLabels: { app: "db" } };
  const containers = [{ name: "db", envFrom: [{ secretRef: { name: "other" } }] }];
  api.set("statefulSets", "shop/db", {
    metadata: { annotations: reload },
    spec: { replicas: 2, selector, updateStrategy: { type: "OnDelete" } },
  });
  for (const [name, seconds] of Object.entries({ "db-0": 300, "db-1": 3_600 }))
    api.set("pods", `shop/${name}`, created(seconds), conditions("Ready", "True"), {
      metadata: { labels: selector.matchLabels },
      spec: { nodeName: base.nodes[0]?.name ?? "", containers },
      status: { phase: "Running", containerStatuses: [started(seconds, "db")] },
    });
  api.set(secrets, "shop/other", created(600));
  expect(statusScreen(await reportOf(api))).toMatch(/Next: kubectl -n shop delete pod db-1$/m);
});

it.each([
  [403, 0, /changed secrets: not checked/],
  [500, 3, /Not checked\s+changed secrets/],
])("says that it has not checked after the status %d", async (status, code, text) => {
  const api = edited();
  api.refused.set(secrets, status);
  const report = await reportOf(api);
  expect(statusScreen(report)).toMatch(text);
  expect(exitCodeOfReport(report)).toBe(code);
});
