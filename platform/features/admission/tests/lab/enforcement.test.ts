import { readFileSync } from "node:fs";
import path from "node:path";
import { thisMachine } from "../../../../../cli/base/machine";
import type { Plan, PlannedResource } from "../../../../../cli/deploy/guard/plan";
import { featureNotes } from "../../../../../cli/deploy/up/featureNotes";
import { ApiServers } from "../../../../../cli/stack/cluster/apiServers";
import { Cluster } from "../../../../../cli/stack/cluster/cluster";
import type { Administrator } from "../../../../../cli/stack/cluster/openAdministrator";
import { openContext } from "../../../../../cli/stack/openContext";
import { accessOfText } from "../../../../../components/shared/kubernetes/clusterAccess";
import { type JsonObject, mergeJson } from "../../../../../base/json";
import { messageOf } from "../../../../../base/messageOf";
import { resourceType } from "../../../../../base/pulumi/resourceTypes";
import { parseState } from "../../../../../base/pulumi/state";
import { root } from "../../../../../base/root";
import { isOfAdmission } from "../../../../plans/deployedAdmission";
import { ApiClient } from "../../../../../lab/kubernetes/apiClient";
import { type ApiObject, referenceTo } from "../../../../../lab/kubernetes/apiObject";
import { definitions } from "../../../../../lab/kubernetes/definitions/schema";
import {
  describeWithControlPlane,
  newCluster,
  TestLab,
  until,
} from "../../../../../lab/tests/supervisor/testLab";
import { planAdmission } from "../../plan";
import { exemptionPrefix } from "../../rule";
import { core } from "../cases";
import { objectOf, running, workload } from "../cases/objects";

/* `hybrid up` before admission starts to enforce in the reserved namespaces. */

const policiesOf = (reservedNamespaces: "enforce" | "warn"): readonly ApiObject[] =>
  planAdmission({ requiredLabels: [], gatekeeper: false, reservedNamespaces }, core, [])
    .prerequisites as readonly ApiObject[];

const recorded = parseState(
  readFileSync(path.join(root, "tests/compatibility/50898b88/state.json"), "utf8"),
);
/** They skip `default`. */
const policiesOfRelease = recorded.deployment.resources
  .filter(({ urn, type }) => isOfAdmission(urn) && type.includes(":ValidatingAdmissionPolicy"))
  .map(({ inputs }) => inputs as ApiObject);

const feature = "urn:pulumi:main::hybrid::hybrid:feature:admission";

function planOf(deployed: readonly ApiObject[], hasGatekeeper: boolean): Plan {
  const on = (side: "before" | "after", objects: readonly ApiObject[]) =>
    objects.map((inputs) => {
      const type = `kubernetes:${inputs.apiVersion}:${inputs.kind}`;
      return { urn: `${feature}$${type}::${inputs.metadata.name}`, type, [side]: { inputs } };
    });
  const release = { urn: `${feature}$release`, type: resourceType.release, after: { inputs: {} } };
  const resources = [
    { urn: `${feature}::hybrid-admission`, type: "hybrid:feature:admission" },
    { urn: "network", type: resourceType.release, before: { inputs: {} } },
    ...on("before", deployed),
    ...on("after", policiesOf("enforce")),
    ...(hasGatekeeper ? [release] : []),
  ];
  return { stack: "main", resources: resources as PlannedResource[] };
}

const inDefault = (name: string, object: ApiObject, metadata: JsonObject = {}): ApiObject =>
  mergeJson(object, { metadata: { name, namespace: "default", ...metadata } }) as ApiObject;

const hostAccess = "host-access-is-allowlisted";
const hostPid = workload("Deployment", { hostPID: true });
const withPassword = running({ env: [{ name: "TOKEN", value: "in-clear" }] }, { hostIPC: true });
const exempt = { annotations: { [`${exemptionPrefix}${hostAccess}`]: "reads the sensors" } };
const privileged = { "pod-security.kubernetes.io/enforce": "privileged" };
const defaultNamespace = objectOf("Namespace", {}, { name: "default", labels: privileged });

const violators = [
  inDefault("web", withPassword),
  inDefault("once", workload("Job", { hostPID: true })),
  inDefault("login", objectOf("ConfigMap", { data: { password: "in-clear" } }), {
    namespace: "kube-public",
  }),
];
const harmless = [
  inDefault("ordinary", workload("Deployment")),
  inDefault("exempted", hostPid, exempt),
  inDefault("elsewhere", hostPid, { namespace: "kube-system" }),
];

const named = [
  "  Namespace default",
  "    privileged-namespaces-are-allowlisted: pod-security.kubernetes.io/enforce is privileged, expected baseline or restricted. Fix: remove the label.",
  "  Deployment default/web",
  "    credentials-are-not-literals: has a credential in variable TOKEN. Fix: replace the credential, store the new one in a Secret, and refer to the Secret.",
  `    ${hostAccess}: has hostIPC. Fix: remove the access.`,
  "  Job default/once",
  `    ${hostAccess}: has hostPID. Fix: remove the access.`,
  "  ConfigMap kube-public/login",
  "    credentials-are-not-literals: has a credential in data.password. Fix: replace the credential, store the new one in a Secret, and refer to the Secret.",
].sort();
const listedIn = (text: string): readonly string[] =>
  text
    .split("\n")
    .filter((line) => line.startsWith("  "))
    .sort();

describeWithControlPlane("the start of the enforcement in the reserved namespaces", () => {
  const lab = new TestLab();
  const interruption = new AbortController().signal;
  const { wait, run, prepare } = openContext(
    { directory: root, stack: "main", interruption, atEnd: () => undefined },
    thisMachine,
  );
  let client: ApiClient;
  let servers: ApiServers;

  /** The lines of `hybrid up`, or its error. */
  function up(deployed: readonly ApiObject[], hasGatekeeper = false): Promise<string> {
    const cluster = new Cluster(servers, { wait, run, prepare });
    const administrator = () => Promise.resolve({ cluster } as Administrator);
    const context = { stack: "main", administrator, wait, interruption };
    return featureNotes(planOf(deployed, hasGatekeeper), context).then(
      (lines) => lines.join("\n"),
      (error: unknown) => `stopped: ${messageOf(error)}`,
    );
  }

  async function apply(objects: readonly ApiObject[], manager = "kubectl"): Promise<void> {
    for (const object of objects) await client.apply(object, { manager, takesOver: true });
  }

  const refusalOf = (object: ApiObject): Promise<string> =>
    client.apply(object, { manager: "kubectl", isDryRun: true }).then(() => "", messageOf);

  const policyNames = async (): Promise<readonly string[]> => {
    const lists = ["ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"].map((kind) =>
      client.list("admissionregistration.k8s.io/v1", kind),
    );
    return (await Promise.all(lists)).flat().map(({ metadata }) => metadata.name);
  };

  beforeAll(async () => {
    lab.setDesired({ cluster: newCluster(), apiAddresses: [], nodes: [] });
    lab.start();
    const files = (await lab.phase("ready")).adminKubeconfig ?? "";
    const kubeconfig = readFileSync(files, "utf8");
    client = ApiClient.fromKubeconfig(kubeconfig);
    const access = accessOfText(kubeconfig);
    const identify = () => Promise.resolve({ name: "the lab" });
    servers = new ApiServers(
      () => ({ ...access, files, identify }),
      () => undefined,
    );
    await apply([defaultNamespace, ...violators, ...harmless]);
    await apply([inDefault("of-program", hostPid)], "pulumi-kubernetes-1a2b3c4d");
    await client.patch(referenceTo(inDefault("of-program", hostPid)), { spec: { replicas: 2 } });
    await until("the pod of the Job", async () =>
      (await client.list("v1", "Pod", { namespace: "default" })).find(({ metadata }) =>
        metadata.name.startsWith("once"),
      ),
    );
  });

  afterAll(async () => {
    await lab.stop();
    lab.remove();
    client.close();
    servers.close();
  });

  it("names each violator when admission is switched on, and changes nothing", async () => {
    const text = await up([]);
    expect(listedIn(text)).toEqual(named);
    expect(text).toMatch(/^stopped: .*--path hybrid:admission\.reservedNamespaces warn$/s);
    expect(text).not.toContain("in-clear");
    expect(await policyNames()).toEqual([]);
    const web = await client.get(referenceTo(inDefault("web", withPassword)));
    expect(JSON.stringify(web)).not.toContain("trial");
  });

  it.each([
    ["skip these namespaces", policiesOfRelease],
    ["only warn there", policiesOf("warn")],
  ])("names them while the deployed policies %s", async (_, deployed) => {
    await apply(deployed, "pulumi-kubernetes-1a2b3c4d");
    const before = await policyNames();
    expect(listedIn(await up(deployed))).toEqual(named);
    expect(await policyNames()).toEqual(before);
    // As Flux does in a restore.
    expect(await refusalOf(inDefault("again", withPassword))).toBe("");
  });

  it("passes when they are mended, and then refuses them", async () => {
    for (const object of violators.slice(0, 1)) await client.delete(referenceTo(object));
    await apply([inDefault("once", workload("Job", { hostPID: true }), exempt)]);
    await apply([inDefault("login", objectOf("ConfigMap", {}), { namespace: "kube-public" })]);
    await apply([objectOf("Namespace", {}, { name: "default" })]);
    expect(await up(policiesOf("warn"))).toMatch(/^Admission starts .* refuse none/);

    await apply(policiesOf("enforce"), "pulumi-kubernetes-1a2b3c4d");
    await until("the refusal", async () => {
      const refusal = await refusalOf(inDefault("web", hostPid));
      return refusal.includes("denied request: has hostPID") ? true : undefined;
    });
    expect(await up(policiesOf("enforce"))).toBe("");
  });

  describe("with Gatekeeper", () => {
    const apiVersion = "constraints.gatekeeper.sh/v1beta1";
    const violation = (kind: string, name: string, namespace = "default"): JsonObject => ({
      group: kind === "Pod" ? "" : "apps",
      kind,
      namespace,
      name,
      message: "has a foreign image",
    });
    /** No audit runs, so the test writes its result. */
    async function audited(spec: JsonObject, status: JsonObject): Promise<string> {
      const constraint = { apiVersion, kind: "Registry", metadata: { name: "own" }, spec };
      await apply([constraint]);
      await client.patch(
        referenceTo(constraint),
        { status: { auditTimestamp: new Date().toISOString(), totalViolations: 0, ...status } },
        "status",
      );
      return up(policiesOf("warn"), true);
    }

    it("passes without a constraint", async () => {
      expect(await up(policiesOf("warn"), true)).toContain("refuse none");
      await apply(definitions(apiVersion, "Cluster", "Registry"));
      await client.awaitKind(apiVersion, "Registry");
    });

    it("names what the audit reports and the webhook would get", async () => {
      const pods = await client.list("v1", "Pod", { namespace: "default" });
      const violations = [
        ...["ordinary", "of-program", "gone"].map((name) => violation("Deployment", name)),
        violation("Deployment", "elsewhere", "kube-system"),
        ...pods.map(({ metadata }) => violation("Pod", metadata.name)),
      ];
      expect(listedIn(await audited({}, { violations }))).toEqual([
        "    constraint own: has a foreign image",
        "  Deployment default/ordinary",
      ]);
      expect(await audited({ enforcementAction: "dryrun" }, { violations })).toContain(
        "refuse none",
      );
    });

    it.each([
      ["is old", { auditTimestamp: "2020-01-01T00:00:00Z" }, "has no recent result"],
      ["is cut off", { totalViolations: 501 }, "lists only 0 of 501 violations"],
    ])("stops if the audit %s", async (_, status, cause) => {
      expect(await audited({}, { violations: [], ...status })).toMatch(
        new RegExp(`^stopped: .*could not be checked: .*${cause}`),
      );
    });
  });
});
