import { hybridStack } from "../../../api";
import { statusThrough } from "../../../cli/health/status/clusterStatus";
import { readers } from "../../../cli/health/status/operatorKinds";
import { exitCodeOfReport, hasFailedDeployment } from "../../../cli/health/status/report";
import { statusScreen } from "../../../cli/health/status/screen";
import { listPaths } from "../../../cli/health/status/snapshot";
import { type JsonObject, textAt } from "../../../config/json";
import { tenantLabel } from "../../../config/tenantLabel";
import { completeText } from "../../support/examples";
import { nodes } from "../../support/readyMade";
import { renderStack } from "../../support/renderStack";
import { settings, settingsInput } from "../../support/settings";
import { ago, conditions, StatusCluster } from "../../support/statusCluster";
import { stackFile, stacks } from "../../tools/scripts/stacks";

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

const noStatus = "its operator writes no status";
/** By resource: why `hybrid status` does not read it. */
const unread: Readonly<Record<string, string>> = {
  "passwords.generators.external-secrets.io": `${noStatus}; its PushSecret fails`,
  "secretproviderclasses.secrets-store.csi.x-k8s.io": `${noStatus}; the pod does not start`,
  "referencegrants.gateway.networking.k8s.io": `${noStatus}; the route is refused`,
  "ciliumgatewayclassconfigs.cilium.io": "Cilium accepts each one",
  "objectstores.barmancloud.cnpg.io": "it has no conditions; the Cluster reports a failed archive",
  "prometheusrules.monitoring.coreos.com": `${noStatus}; the alert MonitorRejected reports it`,
  "deploymentruntimeconfigs.pkg.crossplane.io": `${noStatus}; its package is not healthy`,
  "compositions.apiextensions.crossplane.io": `${noStatus}; the tenant's object fails`,
  "clusterproviderconfigs.keycloak.m.crossplane.io": `${noStatus}; the tenant's object fails`,
};

/** The kinds that no example has. */
const withOptions = stackFile(
  settingsInput({
    nodes,
    vault: { csi: true },
    serverless: {},
    apps: [
      {
        name: "hook",
        image: "example.org/hook:1",
        site: "home",
        port: 80,
        hostname: "hook.example.org",
        scaleToZero: true,
        subscribe: ["order", { schedule: "0 3 * * *" }],
      },
      {
        name: "files",
        image: "example.org/files:1",
        site: "home",
        secretFiles: { "/run/token": { vault: "token" } },
      },
    ],
  }),
);

it("has a reader or a reason for each custom kind of the program", async () => {
  jest.spyOn(console, "warn").mockImplementation(() => undefined);
  const builtIn = /^(\w+\/|(?!gateway)[\w.]+\.k8s\.io\/)?v\d/;
  const plural = (kind: string): string =>
    kind === "ExpansionTemplate"
      ? kind.toLowerCase()
      : `${kind
          .toLowerCase()
          .replace(/(?<!a)y$/, "ie")
          .replace(/s$/, "se")}s`;
  const created = new Set<string>();
  for (const text of [stacks["features"] ?? "", completeText("home"), withOptions]) {
    for (const { inputs } of await renderStack(text, hybridStack)) {
      const [version, kind] = [textAt(inputs, "apiVersion"), textAt(inputs, "kind")];
      if (kind !== "" && !builtIn.test(version)) created.add(`${version}/${plural(kind)}`);
    }
  }
  const ofReaders = Object.entries(readers).flatMap(([version, kinds]) =>
    Object.keys(kinds).map((one) => `${version}/${one}`),
  );
  const read = [
    ...Object.values(listPaths).map((path) => path.replaceAll(/^\/apis\/|namespaces\/.*\//g, "")),
    ...ofReaders,
  ];
  const others = [...created]
    .filter((one) => !read.includes(one))
    .map((one) => one.replace(/^([^/]+)\/.*\/(.*)$/, "$2.$1"));
  expect(others.toSorted()).toEqual(Object.keys(unread).toSorted());
  // Only a program without derived keys creates it.
  expect(ofReaders.filter((one) => !created.has(one))).toEqual([
    "k8s.mariadb.com/v1alpha1/physicalbackups",
  ]);
});
