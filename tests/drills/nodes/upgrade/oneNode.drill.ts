import { readFileSync } from "node:fs";
import path from "node:path";
import { parseDocument } from "yaml";
import { textAt } from "../../../../base/json";
import { root } from "../../../../base/root";
import { newestTalos } from "../../../../catalog/talosVersions";
import { type Declaration, ownerTools } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { checkEnd, fails } from "../../harness/hybrid";
import { runReplaceNode, runUpgrade } from "./command";
import { waitingChanges } from "./waitingChanges";

const oldTalos = "v1.13.1";

function exampleWith(talosVersion: string): string {
  const file = parseDocument(readFileSync(path.join(root, "examples/Pulumi.one-vm.yaml"), "utf8"));
  file.setIn(["config", "hybrid:cluster", "talosVersion"], talosVersion);
  return file.toString();
}

async function run(context: DrillContext): Promise<void> {
  const { stage } = context;
  const { lab } = stage;
  const cluster = await context.step("every pod is ready", () =>
    stage.cluster(lab.adopt(exampleWith(oldTalos))),
  );
  const [name = ""] = cluster.named(() => true);

  await context.step("the node cannot be replaced", async () => {
    const refused = await runReplaceNode(stage, name);
    checkEnd(context, refused, fails, "is the only control plane");
  });

  await context.step("the upgrade announces the downtime, and reboots the node", async () => {
    lab.configure(lab.adopt(exampleWith(newestTalos)));
    const finished = await runUpgrade(stage, { options: [] });
    checkEnd(context, finished, 0, "the only node reboots");
    const order = /only way back[^]*saving an etcd snapshot[^]*installing /;
    context.check("announces and saves the etcd snapshot first", order.test(finished.output), true);
    context.check("prints a drain", finished.output.includes("draining"), false);
    const node = await cluster.client().get({ apiVersion: "v1", kind: "Node", name });
    const image = textAt(node, "status", "nodeInfo", "osImage");
    context.check("its Talos", image, `Talos (${newestTalos})`);
    const preview = await lab.pulumi(["preview", "--expect-no-changes"]);
    context.check("a preview shows no changes", preview.code === 0 || preview.output, true);
  });

  await waitingChanges(context, cluster, lab.adopt(exampleWith(newestTalos)));
}

export const upgradeOneNode: Declaration = {
  name: "upgrade-one-node",
  description:
    "a cluster of one node gets the next minor version of Talos without a drain, refuses its replacement, and reboots for a file, a flag of etcd and more memory",
  tools: [...ownerTools, "etcdctl"],
  run,
};
