import { type Json, type JsonObject, objectsAt, textAt, valueAt } from "../../../../base/json";
import { idOf, type Workload } from "../../../support/workloads";
import { seconds } from "../daemons/command";
import type { DrillContext } from "../../harness/drill";
import { type ApiObject, isTrue } from "../../../../lab/kubernetes/apiObject";
import { isRolledOut } from "../../../../lab/kubernetes/readiness";
import { type Example, ofKind } from "./example";
import { isOnHostNetwork } from "./kubelet";
import type { CiliumStage } from "./stage";

export type Context = DrillContext<CiliumStage>;

/** The first start compiles the BPF programs on each node. */
const startSeconds = 1_200;
const ciliumPolicies = ["CiliumNetworkPolicy", "CiliumClusterwideNetworkPolicy"];

const isNameServer = (object: JsonObject): boolean =>
  ["Deployment", "Service"].includes(textAt(object, "kind")) &&
  /^dns\/pdns-(?!api)/.test(idOf(object));

/** Applies the objects of the name servers in the program's order, and waits as Pulumi does. */
export async function rollOutNameServers(context: Context, { objects }: Example): Promise<void> {
  for (const object of objects.filter(isNameServer)) {
    const { apiVersion, kind, metadata } = object;
    await context.stage.apply([object]);
    await context.eventually(`${kind} ${idOf(object)} is rolled out`, true, async () => {
      const found = await context.stage.client.get({
        apiVersion,
        kind,
        name: metadata.name,
        namespace: "dns",
      });
      return found && isRolledOut(found);
    });
  }
}

const endedPrograms = ({ kubelet }: CiliumStage): readonly string[] =>
  [...kubelet.pods.values()]
    .filter(({ sandbox }) => sandbox.hasFailed)
    .map(({ object }) => idOf(object));

async function startPods(context: Context, workloads: readonly Workload[]): Promise<void> {
  const { stage } = context;
  const pods = workloads.flatMap((one) => stage.podObjects(one));
  await stage.apply(pods);
  const missing = (): readonly string[] => {
    const running = new Set([...stage.kubelet.pods.values()].map(({ object }) => idOf(object)));
    return pods.map(idOf).filter((id) => !running.has(id));
  };
  await context.eventually(`${pods.length} pods run`, [], missing, startSeconds);
}

/** Waits until each agent enforces its newest policies on all of its endpoints. */
export async function agentsSettle(context: Context): Promise<void> {
  const { stage } = context;
  const isCurrent = (endpoint: Json): boolean =>
    textAt(endpoint, "status", "state") === "ready" &&
    new Set(
      ["spec", "realized"].map((key) =>
        valueAt(endpoint, "status", "policy", key, "policy-revision"),
      ),
    ).size === 1;
  for (const node of stage.nodes) {
    const isSettled = async (): Promise<boolean> => {
      if (endedPrograms(stage).length > 0) return true;
      await seconds(3);
      const endpoints = objectsAt(await stage.askAgent(node, "endpoint list"));
      return endpoints.length > 0 && endpoints.every(isCurrent);
    };
    await context.eventually(
      `the endpoints of ${node.name} are ready`,
      true,
      isSettled,
      startSeconds,
    );
  }
  await context.eventually("programs that have ended", [], () => endedPrograms(stage), 0);
}

/** What the real programs read. Secrets, claims and the objects of other operators stay out. */
function configuration(example: Example): readonly ApiObject[] {
  const isReal = (object: ApiObject): boolean =>
    /cilium|cert-manager|coredns|own-names|pdns|gateway\.networking/.test(idOf(object));
  const kinds =
    "CustomResourceDefinition ServiceAccount ClusterRole ClusterRoleBinding Role RoleBinding ConfigMap MutatingAdmissionPolicy MutatingAdmissionPolicyBinding";
  return [...ofKind(example, "Namespace"), ...ofKind(example, ...kinds.split(" ")).filter(isReal)];
}

/** Starts Cilium, then applies the objects of the network, and gives each workload a pod. */
export async function deploy(context: Context): Promise<void> {
  const { stage } = context;
  const { example, client } = stage;
  const pods = example.workloads.filter(
    ({ spec, object }) => !isOnHostNetwork(spec) && !isNameServer(object),
  );
  await context.step(
    "starting the operator and the agents, which compile for minutes",
    async () => {
      await stage.apply(configuration(example));
      await startPods(
        context,
        example.workloads.filter(({ spec }) => isOnHostNetwork(spec)),
      );
      await agentsSettle(context);
    },
  );
  await context.step("applying policies, Services and routes", async () => {
    const isOfNetwork = ({ apiVersion, kind }: ApiObject): boolean =>
      /^(cilium\.io|(gateway\.)?networking\.k8s\.io)\//.test(apiVersion) ||
      `${apiVersion}/${kind}` === "v1/Service";
    await stage.apply(example.objects.filter((one) => isOfNetwork(one) && !isNameServer(one)));
    // The admission policy of the patch is in force by now.
    await stage.apply(
      ofKind(example, "ConfigMap").filter(({ metadata }) => metadata.name === "coredns"),
    );
    for (const kind of ciliumPolicies) {
      await context.eventually(
        `each ${kind} is valid`,
        ofKind(example, kind).length,
        async () =>
          (await client.list("cilium.io/v2", kind)).filter((one) => isTrue(one, "Valid")).length,
      );
    }
  });
  await context.step("starting a pod of each workload", async () => {
    await startPods(context, pods);
    await agentsSettle(context);
  });
}
