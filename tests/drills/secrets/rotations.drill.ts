import { objectsAt, textAt } from "../../../base/json";
import { uidOf } from "../../../lab/kubernetes/apiObject";
import type { ApiObject } from "../../../lab/kubernetes/apiObject";
import type { Cluster } from "../grounds/cluster/cluster";
import { type Declaration, ownerTools } from "../harness/declaration";
import type { DrillContext } from "../harness/drill";
import { Terminal } from "../grounds/cluster/terminal";
import type { Finished } from "../../../lab/lab";

interface Rotation {
  readonly secret: string;
  /** Steps of the runbook, with what they read. `apply` is its `hybrid up`. */
  readonly steps: readonly (readonly [step: string, input?: string])[];
  /** Resource that is replaced. */
  readonly replaced?: string;
  /** Workloads whose pods are replaced, as `namespace/name`. */
  readonly restarts: readonly string[];
}

const renewed = (secret: string, restarts: readonly string[], ...more: string[]): Rotation => ({
  secret,
  replaced: secret,
  restarts,
  steps: [["urn"], ["renew"], ...more.map((step) => [step] as const)],
});

const rotations: readonly Rotation[] = [
  {
    secret: "the program's token for Hetzner",
    steps: [["set-hetzner-token", "h".repeat(64)], ["apply"]],
    restarts: [],
  },
  {
    secret: "the CSI driver's token for Hetzner",
    steps: [["set-csi-token", "c".repeat(64)], ["apply"]],
    restarts: ["kube-system/hcloud-csi-controller"],
  },
  renewed("lab-auth-dns-api-key", ["dns/external-dns", "dns/pdns-api", "dns/powerdns-operator"]),
  renewed("lab-auth-database-pdns-reader", ["dns/pdns-lab-vps-cp-0", "dns/pdns-lab-vps-cp-1"]),
  renewed("lab-auth-database-root", ["dns/galera"], "restart-galera"),
];

/** The workload of a pod. The name of a ReplicaSet is that of its Deployment and a hash. */
function workloadOf(pod: ApiObject): string {
  const [owner] = objectsAt(pod, "metadata", "ownerReferences");
  const name = textAt(owner, "name");
  const isReplicaSet = textAt(owner, "kind") === "ReplicaSet";
  const workload = isReplicaSet ? name.slice(0, name.lastIndexOf("-")) : name;
  return `${textAt(pod, "metadata", "namespace")}/${workload}`;
}

const podsOf = async (cluster: Cluster): Promise<ReadonlyMap<string, string>> =>
  new Map((await cluster.client().list("v1", "Pod")).map((pod) => [uidOf(pod), workloadOf(pod)]));

/** Resources by URN, with the ID that their vendor assigned. */
async function resourcesOf({ stage }: DrillContext): Promise<ReadonlyMap<string, string>> {
  const { deployment } = await stage.lab.cli.state();
  return new Map(deployment.resources.map(({ urn, id = "" }) => [urn, id]));
}

async function rotate(context: DrillContext, terminal: Terminal, one: Rotation): Promise<void> {
  const cluster = await context.stage.cluster();
  const [pods, resources] = [await podsOf(cluster), await resourcesOf(context)];
  let URN = "";
  for (const [step, input] of one.steps) {
    const output = await (step === "apply"
      ? terminal.deploy()
      : terminal.run(`rotate-secrets#${step}`, { SECRET: one.secret, URN }, input));
    if (step === "urn") URN = output;
  }
  const restarted = async (): Promise<readonly string[]> => {
    const fresh = [...(await podsOf(cluster))].filter(([uid]) => !pods.has(uid));
    return [...new Set(fresh.map(([, workload]) => workload))].sort();
  };
  await context.eventually("the workloads of the runbook restart", one.restarts, restarted);
  await context.stage.cluster();
  context.check("no other workload has restarted", await restarted(), one.restarts);
  const replaced = [...(await resourcesOf(context))].filter(
    ([urn, id]) => resources.get(urn) !== id,
  );
  context.check(
    "no other resource is replaced",
    replaced.map(([urn]) => urn.slice(urn.lastIndexOf("::") + 2)),
    one.replaced === undefined ? [] : [one.replaced],
  );
}

/** The new passphrase decrypts the stack, and the old one does not. Then the old one is set again. */
async function changePassphrase(context: DrillContext, terminal: Terminal): Promise<void> {
  const { lab } = context.stage;
  const [old, fresh] = [lab.forOperators.env["PULUMI_CONFIG_PASSPHRASE"] ?? "", "another one"];
  const owner = await context.stage.owner();
  const change = (from: string, to: string): Promise<string> =>
    terminal.run("rotate-secrets#new-passphrase", { PULUMI_CONFIG_PASSPHRASE: from }, to);
  const upWith = (PULUMI_CONFIG_PASSPHRASE: string): Promise<Finished> =>
    owner.hybrid(["up", "--yes"], { variables: { PULUMI_CONFIG_PASSPHRASE } });
  await change(old, fresh);
  const [accepted, rejected] = [await upWith(fresh), await upWith(old)];
  context.check("the new passphrase decrypts the stack", accepted.code === 0 || accepted, true);
  const isRejected = rejected.code !== 0 && rejected.output.includes("passphrase");
  context.check("the old passphrase is rejected", isRejected || rejected, true);
  await change(fresh, old);
  await terminal.deploy();
}

export const rotateSecrets: Declaration = {
  name: "rotate-secrets",
  description: "tokens, keys, passwords and the passphrase are rotated: only their users restart",
  tools: ownerTools,
  run: async (context) => {
    await context.step("every pod is ready", () => context.stage.cluster());
    const terminal = await Terminal.open(context);
    for (const one of rotations)
      await context.step(one.secret, () => rotate(context, terminal, one));
    await context.step("the passphrase", () => changePassphrase(context, terminal));
  },
};
