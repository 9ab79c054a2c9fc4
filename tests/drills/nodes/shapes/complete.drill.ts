import { hash } from "node:crypto";
import { parseDocument } from "yaml";
import { defaultVersions } from "../../../../catalog/images";
import {
  fingerprintOf,
  forgetLost,
  lostResourcesOf,
} from "../../../../cli/commands/restore/lostResources";
import { fieldManager } from "../../../../base/kubernetes/fieldManager";
import { objectAt, objectsAt, textAt } from "../../../../base/json";
import { completeNames, completeText } from "../../../support/examples";
import { guard } from "../../../support/planGuard";
import type { Cluster } from "../../grounds/cluster/cluster";
import { type Declaration, ownerTools } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { converge, vendorObjects } from "../../grounds/cluster/convergence";
import { withStateBackups } from "../../grounds/cluster/stateBackups";
import { Terminal } from "../../grounds/cluster/terminal";
import { uidOf } from "../../../../lab/kubernetes/apiObject";
import type { Lab } from "../../../../lab/lab";
import { runUpgrade } from "../upgrade/command";
import { checkEnd } from "../../harness/hybrid";
import { surviveLosses } from "./drill";

const oldTalos = "v1.13.1";
const sealingKey = "kube-system/sealed-secrets-key-fixed";

function withTalos(text: string, version: string): string {
  const file = parseDocument(text);
  file.setIn(["config", "hybrid:cluster", "talosVersion"], version);
  return file.toString();
}

async function upgrade(context: DrillContext, cluster: Cluster, text: string): Promise<void> {
  const { stage } = context;
  stage.lab.configure(stage.lab.adopt(withTalos(text, defaultVersions.talos)));
  const end = await withStateBackups(context, () => runUpgrade(stage));
  checkEnd(context, end, 0, defaultVersions.talos);
  const nodes = await cluster.client().list("v1", "Node");
  const images = nodes.map((node) => textAt(node, "status", "nodeInfo", "osImage"));
  context.check("Talos of the nodes", [...new Set(images)], [`Talos (${defaultVersions.talos})`]);
  await stage.cluster();
}

/** A digest of each Secret that the program has written, by namespace and name. */
async function secretsOf(cluster: Cluster): Promise<ReadonlyMap<string, string>> {
  const secrets = (await cluster.client().list("v1", "Secret")).filter((secret) =>
    objectsAt(secret, "metadata", "managedFields").some((one) => one["manager"] === fieldManager),
  );
  return new Map(
    secrets.map((secret) => [
      `${textAt(secret, "metadata", "namespace")}/${secret.metadata.name}`,
      hash("sha256", JSON.stringify(objectAt(secret, "data"))),
    ]),
  );
}

/** The edit of the state by `hybrid restore`. The command itself would contact the buckets of the examples. */
async function forgetMachines({ cli, adopted }: Lab): Promise<void> {
  const { resources } = (await cli.decryptedState()).deployment;
  const nodes = (adopted?.nodes ?? []).map((node) => ({ ...node, fate: "lost" as const }));
  const lost = lostResourcesOf(
    resources,
    { nodes, replacedSites: [], isNewCluster: true },
    { silence: {} },
  );
  await forgetLost(cli, lost.map(fingerprintOf));
}

async function rebuild(context: DrillContext, cluster: Cluster, text: string): Promise<void> {
  const { stage } = context;
  const { lab } = stage;
  const uids = async (): Promise<readonly string[]> =>
    (await cluster.client().list("v1", "Namespace")).map(uidOf);
  const [secrets, namespaces] = [await secretsOf(cluster), await uids()];
  const { nodes } = await lab.outputs();
  const terminal = await Terminal.open(context);
  for (const node of lab.adopted?.nodes ?? []) {
    await (node.site === "vps"
      ? terminal.run("complete-hybrid#delete-server", { NODE: node.name })
      : terminal.run("complete-hybrid#delete-vm", { VM: `${node.vmId}` }));
  }
  await forgetMachines(lab);
  const machines = vendorObjects(lab).filter((one) => /^(server|vm) /.test(one));
  context.check("machines that are left", machines, []);

  lab.configure(lab.adopt(text));
  const plan = await lab.pulumi(["preview", "--json", "--show-sames"]);
  const verdict = await guard(plan.output);
  context.check("the plan guard accepts it", verdict.code === 0 || verdict, true);
  await converge(context);
  await stage.cluster();

  const controlPlanes = cluster.named(({ role }) => role === "controlplane");
  const ADDRESS = cluster.addressOf(controlPlanes[0] ?? "");
  await terminal.run("complete-hybrid#check", { ADDRESS });
  context.check("the old kubeconfig writes on", await cluster.writableOn(), controlPlanes);
  context.check("the addresses", (await lab.outputs())["nodes"], nodes);
  const old = (await uids()).filter((one) => namespaces.includes(one));
  context.check("namespaces of the old cluster", old, []);
  const now = await secretsOf(cluster);
  context.check("the sealing key is compared", secrets.has(sealingKey), true);
  const changed = [...secrets].filter(([name, digest]) => now.get(name) !== digest);
  context.check(
    `of ${secrets.size} Secrets, those that have changed`,
    changed.map(([name]) => name),
    [],
  );
}

async function run(context: DrillContext, text: string): Promise<void> {
  const cluster = await surviveLosses(context, withTalos(text, oldTalos));
  await context.step("an upgrade of Talos", () => upgrade(context, cluster, text));
  await context.step("the cluster is destroyed and rebuilt", () => rebuild(context, cluster, text));
}

/** A drill for each stack file in `examples/complete/`. */
export const completeDrills: readonly Declaration[] = completeNames.map((name) => ({
  name: `complete-${name}`,
  description: `the complete example '${name}' survives its losses and an upgrade, and is rebuilt with the same identities`,
  dueAfter: name === "hybrid" ? undefined : "the example, or the placement of a feature at home",
  tools: [...ownerTools, "etcdctl"],
  run: (context) => run(context, completeText(name)),
}));
