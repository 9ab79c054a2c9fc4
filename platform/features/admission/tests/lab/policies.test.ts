import { readFileSync } from "node:fs";
import { accessOfText } from "../../../../../components/shared/kubernetes/clusterAccess";
import { Connection } from "../../../../../components/shared/kubernetes/connection";
import { fieldManager } from "../../../../../base/kubernetes/fieldManager";
import { type JsonObject, mergeJson, objectAt, textAt } from "../../../../../base/json";
import { messageOf } from "../../../../../base/messageOf";
import { tenantLabel } from "../../../../../config/names/tenantLabel";
import { allowanceManager } from "../../../../../config/model/storage/allowanceQuota";
import { ApiClient } from "../../../../../lab/kubernetes/apiClient";
import { type ApiObject, referenceTo } from "../../../../../lab/kubernetes/apiObject";
import { definitions } from "../../../../../lab/kubernetes/definitions/schema";
import {
  describeWithControlPlane,
  newCluster,
  TestLab,
  until,
} from "../../../../../lab/tests/supervisor/testLab";
import { webhookConditions } from "../../gatekeeper";
import { planAdmission } from "../../plan";
import { admissionPolicy } from "../../../../../base/kubernetes/admissionPolicy";
import { exemptionPrefix } from "../../rule";
import { workloadResources } from "../../workloads";
import { core, table } from "../cases";
import {
  apiVersions,
  container,
  objectOf,
  parent,
  route,
  running,
  workload,
  workloadKinds,
} from "../cases/objects";

const hostAccess = "host-access-is-allowlisted";
const exempt = (reason = "reads the sensors of the node"): JsonObject => ({
  annotations: { [`${exemptionPrefix}${hostAccess}`]: reason },
});
const owned = {
  ownerReferences: [
    { apiVersion: "v1", kind: "Namespace", name: "own", uid: "1", controller: true },
  ],
};
const changed = (object: ApiObject, fields: JsonObject): ApiObject =>
  mergeJson(object, fields) as ApiObject;
const placed = (object: ApiObject, namespace: string, metadata: JsonObject = {}): ApiObject =>
  changed(object, { metadata: { namespace, ...metadata } });
const withPod = (object: ApiObject, spec: JsonObject): ApiObject =>
  changed(object, { spec: { template: { spec } } });

const planWith = (reservedNamespaces: "enforce" | "warn") =>
  planAdmission({ requiredLabels: ["owner"], gatekeeper: false, reservedNamespaces }, core, []);

/** It breaks two rules. */
const faulty = workload("Deployment", { hostPID: true }, { podLabels: { app: "web" } });
const hostPid = workload("Deployment", { hostPID: true });
const older = (namespace: string): ApiObject => placed(faulty, namespace, { name: "older" });

/** Otherwise Pod Security would refuse the pods first. */
const privileged = { "pod-security.kubernetes.io/enforce": "privileged" };
const rbac = "rbac.authorization.k8s.io";
const tenantObjects: readonly ApiObject[] = [
  objectOf("Namespace", {}, { name: "tenant-a", labels: { ...privileged, [tenantLabel]: "a" } }),
  { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "ci", namespace: "tenant-a" } },
  {
    apiVersion: `${rbac}/v1`,
    kind: "RoleBinding",
    metadata: { name: "ci", namespace: "tenant-a" },
    roleRef: { apiGroup: rbac, kind: "ClusterRole", name: "cluster-admin" },
    subjects: [{ kind: "ServiceAccount", name: "ci", namespace: "tenant-a" }],
  },
];

/** Stands for a constraint of Gatekeeper that refuses all that its webhook gets. */
const constraint = admissionPolicy({
  name: "hybrid-constraint",
  resources: workloadResources,
  namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "constrained" } },
  conditions: webhookConditions,
  refusals: [{ when: "true", message: "'refused'" }],
});

describeWithControlPlane("the admission policies", () => {
  const lab = new TestLab();
  let owner: ApiClient;
  let tenant: ApiClient;

  /** The message of the refusal, or "" for an object that is accepted. */
  const refusalOf = (
    object: ApiObject,
    { client = owner, manager = "kubectl", isDryRun = true } = {},
  ): Promise<string> =>
    client.apply(object, { manager, isDryRun, takesOver: true }).then(() => "", messageOf);

  /** The API server names only one of the rules that refuse an object. Any other error is returned whole. */
  async function verdictOf(...request: Parameters<typeof refusalOf>): Promise<readonly string[]> {
    const refusal = await refusalOf(...request);
    const [, rule] =
      /ValidatingAdmissionPolicy 'hybrid-([\w-]+)'.* denied request: (?!.*resulted in error|failed expr)/s.exec(
        refusal,
      ) ?? [];
    return refusal === "" ? [] : [rule ?? refusal];
  }

  async function create(objects: readonly object[]): Promise<void> {
    const created = objects.map((one) => refusalOf(one as ApiObject, { isDryRun: false }));
    expect((await Promise.all(created)).filter(Boolean)).toEqual([]);
  }

  beforeAll(async () => {
    lab.setDesired({ cluster: newCluster(), apiAddresses: [], nodes: [] });
    lab.start();
    const kubeconfig = readFileSync((await lab.phase("ready")).adminKubeconfig ?? "", "utf8");
    const connection = Connection.fromKubeconfig(kubeconfig);
    owner = new ApiClient(connection);
    const kinds = [
      ...Object.entries(apiVersions),
      ["Service", "serving.knative.dev/v1"] as const,
    ].filter(([, version]) => version.includes(".") && !/^(storage|networking)\./.test(version));
    const approved = { metadata: { annotations: { "api-approved.kubernetes.io": "unapproved" } } };
    await create(
      kinds
        .flatMap(([kind, version]) => definitions(version, "Namespaced", kind))
        .map((one) => changed(one, approved)),
    );
    await create([
      ...["own", "wiki", "vault", "constrained"].map((name) =>
        objectOf("Namespace", {}, { name, labels: privileged }),
      ),
      objectOf("Namespace", {}, { name: "drivers", ...exempt() }),
      {
        apiVersion: "node.k8s.io/v1",
        kind: "RuntimeClass",
        metadata: { name: "nvidia" },
        handler: "nvidia",
      },
      ...tenantObjects.slice(0, 1),
    ]);
    await create([...tenantObjects.slice(1), ...["own", "tenant-a", "constrained"].map(older)]);
    const path = "/api/v1/namespaces/tenant-a/serviceaccounts/ci/token";
    const token = textAt(
      await connection.ask({ method: "POST", path, body: { spec: {} } }),
      "status",
      "token",
    );
    const { server, credentials } = accessOfText(kubeconfig);
    tenant = new ApiClient(new Connection(server, { ca: credentials.ca, token }));
    for (const [kind, version] of kinds) await owner.awaitKind(version, kind);
    await until("the account of the pods", () =>
      owner.get({ apiVersion: "v1", kind: "ServiceAccount", namespace: "own", name: "default" }),
    );

    await create(planWith("enforce").prerequisites ?? []);
    await create(constraint);
    // The API server loads policies in order, within a second.
    await until("the policies", async () =>
      (await verdictOf(placed(workload("Deployment"), "constrained")))[0] === "constraint"
        ? true
        : undefined,
    );
  });

  afterAll(async () => {
    for (const client of [owner, tenant]) client.close();
    await lab.stop();
    lab.remove();
  });

  /* `admission.test.ts` gives the same table to the pack. */
  it.each(table)("$title", async ({ object, rules }) => {
    expect(await verdictOf(object)).toEqual(rules);
  });

  it.each(workloadKinds)("refuses a %s whose pods lack a required label", async (kind) => {
    const object = workload(kind, {}, { podLabels: { app: "web" } });
    expect(await refusalOf(object)).toContain("its pods lack the label owner. Fix: ");
  });

  it("names the faults, the fix and the exemption, and never a credential", async () => {
    expect(await refusalOf(withPod(hostPid, { hostIPC: true }))).toContain(
      `has hostPID, has hostIPC. Fix: remove the access. To accept it, give the object or its namespace the annotation ${exemptionPrefix}${hostAccess} with`,
    );
    const refusal = await refusalOf(running({ env: [{ name: "TOKEN", value: "in-clear" }] }));
    expect(refusal).toContain("has a credential in variable TOKEN. Fix: ");
    expect(refusal).not.toContain("in-clear");
  });

  it("accepts an exemption with a reason, on the object or on its namespace, for its rule only", async () => {
    expect(await verdictOf(placed(hostPid, "own", exempt()))).toEqual([]);
    expect(await verdictOf(placed(hostPid, "drivers"))).toEqual([]);
    expect(await verdictOf(placed(hostPid, "tenant-a", exempt()))).toEqual([]);
    expect(await verdictOf(placed(hostPid, "own", exempt("true       ")))).toEqual([hostAccess]);
    expect(await verdictOf(placed(faulty, "own", exempt()))).toEqual(["required-labels"]);
  });

  it("accepts the temporary class of 'hybrid verify' and of the test of a backup", async () => {
    const copy = {
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: { name: "hybrid-scratch-own-0" },
      provisioner: "csi.hetzner.cloud",
      volumeBindingMode: "WaitForFirstConsumer",
      reclaimPolicy: "Delete",
    };
    expect(await verdictOf(copy)).toEqual(["volumes-are-retained"]);
    expect(await verdictOf(copy, { manager: allowanceManager })).toEqual([]);
  });

  it("accepts the platform's namespaces, the program, an operator and a volume driver", async () => {
    for (const namespace of ["kube-system", "vault"])
      expect(await verdictOf(placed(faulty, namespace))).toEqual([]);
    for (const manager of [
      fieldManager,
      "pulumi-resource-kubernetes",
      "pulumi-kubernetes-1a2b3c4d",
    ])
      expect(await verdictOf(faulty, { manager })).toEqual([]);
    const annotations = { "pulumi.com/patchFieldManager": "mine" };
    expect(await verdictOf(placed(faulty, "own", { annotations }), { manager: "mine" })).toEqual(
      [],
    );
    expect(await verdictOf(placed(hostPid, "own", { annotations }))).toEqual([hostAccess]);
    expect(await verdictOf(placed(faulty, "tenant-a", owned))).toEqual([]);

    const spec = {
      capacity: { storage: "1Gi" },
      accessModes: ["ReadWriteOnce"],
      csi: { driver: "a", volumeHandle: "a" },
    };
    const deleting = { spec: { ...spec, persistentVolumeReclaimPolicy: "Delete" } };
    const provisioned = { annotations: { "pv.kubernetes.io/provisioned-by": "a" } };
    expect(await verdictOf(objectOf("PersistentVolume", deleting, provisioned))).toEqual([]);
    await create([objectOf("PersistentVolume", { spec }, { name: "released" })]);
    expect(await verdictOf(objectOf("PersistentVolume", deleting, { name: "released" }))).toEqual(
      [],
    );
  });

  it("gives a tenant no exemption", async () => {
    const client = tenant;
    const own = (metadata?: JsonObject): ApiObject => placed(hostPid, "tenant-a", metadata);
    expect(await verdictOf(placed(workload("Deployment"), "tenant-a"), { client })).toEqual([]);
    expect(await verdictOf(route({ parentRefs: [parent()] }, "tenant-a"), { client })).toEqual([]);
    expect(await refusalOf(own(), { client })).toMatch(/has hostPID\. Fix: remove the access\.$/);
    expect(await refusalOf(own(exempt()), { client })).toContain(
      "only the owner of the cluster can set",
    );
    expect(await verdictOf(own(owned), { client })).toEqual([hostAccess]);
    expect(await verdictOf(own(), { client, manager: fieldManager })).toEqual([hostAccess]);
  });

  it("lets a tenant update what the owner has exempted, but not widen it", async () => {
    const exempted = placed(hostPid, "tenant-a", { name: "exempted", ...exempt() });
    await create([exempted]);
    const updated = withPod(exempted, {
      containers: [{ ...container, image: "ghcr.io/me/web:1.0.1" }],
    });
    expect(await verdictOf(updated, { client: tenant })).toEqual([]);
    expect(await verdictOf(withPod(exempted, { hostIPC: true }), { client: tenant })).toEqual([
      hostAccess,
    ]);
  });

  it("lets an older workload get a new image, but no new fault", async () => {
    const updated = withPod(older("own"), {
      containers: [{ ...container, image: "ghcr.io/me/web:1.0.1" }],
    });
    expect(await verdictOf(updated)).toEqual([]);
    expect(await refusalOf(withPod(older("own"), { hostIPC: true }))).toContain(
      "request: has hostIPC. Fix",
    );
  });

  it("sends to Gatekeeper new and changed pods, but nothing of the program or of an operator", async () => {
    const ordinary = placed(workload("Deployment"), "constrained");
    expect(await verdictOf(ordinary, { manager: fieldManager })).toEqual([]);
    expect(await verdictOf(changed(ordinary, { metadata: owned }))).toEqual([]);
    const metadata = { labels: { team: "a" } };
    for (const fields of [
      { metadata },
      { spec: { template: { metadata } } },
      { spec: { template: { spec: { hostname: "a" } } } },
    ])
      expect(await verdictOf(changed(older("constrained"), fields))).toEqual(["constraint"]);
  });

  it.each(["own", "tenant-a", "constrained"])(
    "lets an older workload in %s scale, restart, get new pods and be deleted",
    async (namespace) => {
      const client = namespace === "tenant-a" ? tenant : owner;
      const reference = referenceTo(older(namespace));
      const annotations = { "kubectl.kubernetes.io/restartedAt": "now" };
      await client.patch(reference, {
        metadata: { finalizers: ["example.org/wait"] },
        spec: { replicas: 2, template: { metadata: { annotations } } },
      });
      await until("a pod of the restart", async () =>
        (await owner.list("v1", "Pod", { namespace })).find(
          (pod) => "kubectl.kubernetes.io/restartedAt" in objectAt(pod, "metadata", "annotations"),
        ),
      );
      await client.delete(reference, { isForced: true });
      await client.patch(reference, { metadata: { finalizers: null } });
      expect(await owner.get(reference)).toBeUndefined();
    },
  );

  // The last test, because it changes the policies.
  it("refuses in the reserved namespaces, and with `warn` only outside of them", async () => {
    const inReserved = [
      placed(hostPid, "default"),
      placed(hostPid, "kube-public"),
      objectOf("Namespace", {}, { name: "default", labels: privileged }),
      objectOf("Namespace", {}, { name: "gpu-operator", labels: privileged }),
    ];
    const refusedCount = async (): Promise<number> =>
      (await Promise.all(inReserved.map((object) => verdictOf(object)))).flat().length;
    expect(await refusedCount()).toBe(inReserved.length);

    await create(planWith("warn").prerequisites ?? []);
    await until("the warnings", async () => ((await refusedCount()) === 0 ? true : undefined));
    for (const { object, rules } of table) expect(await verdictOf(object)).toEqual(rules);
    expect(await refusalOf(hostPid)).not.toContain("only warns");
  });
});
