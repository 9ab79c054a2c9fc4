import { statusThrough } from "../../../cli/health/status/clusterStatus";
import { exitCodeOfReport, hasFailedDeployment } from "../../../cli/health/status/report";
import { statusScreen } from "../../../cli/health/status/screen";
import { type JsonObject } from "../../../base/json";
import { tenantLabel } from "../../../config/names/tenantLabel";
import { settings } from "../../support/settings";
import { ago, conditions, StatusCluster } from "../../support/statusCluster";

/* The drill `api-keys` gets the statuses from the real External Secrets. */

const base = settings();
const secrets = "/apis/external-secrets.io/v1/externalsecrets";
const stores = "/apis/external-secrets.io/v1/clustersecretstores";
const records = "/apis/dns.cav.enablers.ob/v1alpha2/clusterrrsets";
const notReady = conditions("Ready", "False", { message: "could not update secret" });
const fromVault = { kind: "ExternalSecret", spec: { secretStoreRef: { name: "vault" } } };

async function judged(change: (api: StatusCluster) => void) {
  const api = new StatusCluster(base);
  change(api);
  const { report } = await statusThrough(api, { stack: "main", settings: base });
  const names = report.objects.map(({ name }) => name);
  return { api, report, names, code: exitCodeOfReport(report), screen: statusScreen(report) };
}

it("reports a secret that is not synchronized, with the message of its event", async () => {
  const { screen, code, report } = await judged((api) => {
    api.set(secrets, "inference/inference-clients", fromVault, notReady);
    api.warn("inference/inference-clients", "UpdateFailed", "Vault is sealed");
  });
  expect(screen).toMatch(
    /ExternalSecret inference\/inference-clients: it is not synchronized with Vault.*\n {4}Vault is sealed\n {4}Next: .*#force-a-synchronization/,
  );
  expect([code, hasFailedDeployment(report)]).toEqual([1, false]);
});

it("reports a failed store in place of its secrets", async () => {
  const { names } = await judged((api) => {
    api.set(stores, "vault", { kind: "ClusterSecretStore" }, notReady);
    api.set(secrets, "wiki/wiki", fromVault, notReady);
  });
  expect(names).toEqual(["ClusterSecretStore vault"]);
});

it("reports failed records in one line, and advises a deployment", async () => {
  const { screen } = await judged((api) => {
    for (const [name, syncStatus] of Object.entries({ a: "Failed", b: "Pending", c: "Succeeded" }))
      api.set(records, name, { kind: "ClusterRRset", status: { syncStatus } });
  });
  expect(screen).toMatch(/ClusterRRset a, ClusterRRset b: .*\n {4}Next: hybrid up --stack main/);
});

it.each<[string, JsonObject, JsonObject]>([
  ["k8s.mariadb.com/v1alpha1/users", conditions("Ready", "True"), conditions("Ready", "False")],
  [
    "k8s.mariadb.com/v1alpha1/sqljobs",
    conditions("Complete", "False", { reason: "JobRunning" }),
    conditions("Complete", "True", { reason: "JobFailed" }),
  ],
  [
    "cilium.io/v2/ciliumloadbalancerippools",
    conditions("cilium.io/PoolConflict", "False"),
    conditions("cilium.io/PoolConflict", "True"),
  ],
  [
    "cilium.io/v2alpha1/ciliuml2announcementpolicies",
    conditions("io.cilium/bad-service-selector", "False"),
    conditions("io.cilium/bad-service-selector", "True"),
  ],
  ["talos.dev/v1alpha1/serviceaccounts", {}, { status: { failureReason: "not allowed" } }],
  [
    "postgresql.cnpg.io/v1/databaseroles",
    { status: { applied: true } },
    { status: { applied: false } },
  ],
  ["eventing.knative.dev/v1/triggers", conditions("Ready", "True"), conditions("Ready", "Unknown")],
  ["cert-manager.io/v1/certificates", conditions("Ready", "True"), conditions("Ready", "False")],
  [
    "expansion.gatekeeper.sh/v1beta1/expansiontemplate",
    { status: { byPod: [{}] } },
    { status: { byPod: [{ errors: [{ message: "cycle" }] }] } },
  ],
])("tells a failed object of %s from a sound one", async (list, sound, failed) => {
  const { names, code } = await judged((api) => {
    api.set(`/apis/${list}`, "vault/sound", { kind: "Kind" }, sound);
    api.set(`/apis/${list}`, "vault/failed", { kind: "Kind" }, failed);
  });
  expect([names, code]).toEqual([["Kind vault/failed"], 1]);
});

it("waits for a new object, and does not count that of a tenant", async () => {
  const young = await judged((api) => {
    api.set(secrets, "wiki/wiki", notReady, { metadata: { creationTimestamp: ago(5) } });
  });
  const ofTenant = await judged((api) => {
    api.set("namespaces", "team", { metadata: { labels: { [tenantLabel]: "team" } } });
    api.set(secrets, "team/token", notReady);
  });
  expect([young.code, ofTenant.code]).toEqual([3, 0]);
});

describe("a SealedSecret", () => {
  const sealed = "/apis/bitnami.com/v1alpha1/sealedsecrets";
  const failed = (message: string): JsonObject => ({
    kind: "SealedSecret",
    ...conditions("Synced", "False", { message }),
  });
  const withoutKey = failed("no key could decrypt secret (token)");

  it("is named with its fix if it does not open", async () => {
    const { screen, code, names } = await judged((api) => {
      api.set(sealed, "wiki/open", conditions("Synced", "True"));
      api.set(sealed, "wiki/login", withoutKey);
      api.set(sealed, "wiki/taken", failed('failed update: Resource "taken" already exists'));
    });
    expect([names, code]).toEqual([["SealedSecret wiki/login", "SealedSecret wiki/taken"], 1]);
    expect(screen).toMatch(
      /wiki\/login: it does not open[^]*Next: seal it again.*#a-sealedsecret-does-not-open/,
    );
    expect(screen).toMatch(/wiki\/taken: the controller cannot write its Secret\n.*already exists/);
  });

  it("is a note if it is a tenant's", async () => {
    const { screen, code } = await judged((api) => {
      api.set("namespaces", "team", { metadata: { labels: { [tenantLabel]: "team" } } });
      api.set(sealed, "team/web", withoutKey);
    });
    expect([screen, code]).toEqual([
      expect.stringMatching(/Notes\n[^]*SealedSecret team\/web \(tenant\): it does not open/),
      0,
    ]);
  });
});

it("notes the kinds that a role may not list, but not those that the cluster lacks", async () => {
  const { report, code, api } = await judged((one) => {
    one.served = ["external-secrets.io/v1"];
    one.refused.set(secrets, 403).set(records, 403);
  });
  expect(report.notes.filter(({ kind }) => kind === "role").map(({ text }) => text)).toEqual([
    "not checked, because your role may not list externalsecrets.external-secrets.io",
  ]);
  expect([code, api.requests.includes(records)]).toEqual([0, false]);
});

it("is not healthy if a list fails for another reason", async () => {
  const { screen, code } = await judged((api) => api.refused.set(secrets, 500));
  expect([screen.split("\n")[0], code]).toEqual([expect.stringMatching(/not fully checked$/), 3]);
});
