import { parseDocument } from "yaml";
import { textAt } from "../../../../base/json";
import { parseQuantity } from "../../../../base/quantity";
import type { Cluster } from "../../grounds/cluster/cluster";
import type { DrillContext } from "../../harness/drill";
import { checkEnd, fails, requireEnd } from "../../harness/hybrid";
import { runUpgrade } from "./command";

/* Scenarios for a cluster of one VM with Talos 1.14. */

const file = (path: string) => ({
  machine: { files: [{ path, op: "create", permissions: 420, content: "a=b" }] },
});
const quota = { cluster: { etcd: { extraArgs: { "quota-backend-bytes": "4294967296" } } } };
const changes = ["the file /var/site.conf", "etcd's flag quota-backend-bytes"];
const sizes = ["32768 MiB of memory", "6 cores"];

export async function waitingChanges(
  context: DrillContext,
  cluster: Cluster,
  stackFile: string,
): Promise<void> {
  const { stage } = context;
  const owner = await stage.owner();
  const [name = ""] = cluster.named(() => true);
  const configure = (patches: readonly object[], size: object = {}): void => {
    const document = parseDocument(stackFile);
    document.setIn(["config", "hybrid:talosPatches"], { all: patches });
    for (const [key, value] of Object.entries(size))
      document.setIn(["config", "hybrid:nodes", 0, key], value);
    stage.lab.configure(document.toString());
  };
  const observed = async () => {
    const node = await cluster.client().get({ apiVersion: "v1", kind: "Node", name });
    return {
      bootId: textAt(node, "status", "nodeInfo", "bootID"),
      hasNewMemory:
        (parseQuantity(textAt(node, "status", "allocatable", "memory")) ?? 0) > 30 * 2 ** 30,
    };
  };
  const before = await observed();
  const larger = { memoryMiB: 32_768, cores: 6 };

  await context.step("the preview refuses a file with which the node cannot boot", async () => {
    configure([file("/etc/site.conf")]);
    checkEnd(context, await owner.hybrid(["preview"]), fails, "/etc/site.conf", "nodes-can-boot");
  });

  await context.step("a deployment reboots no node, and the status names what waits", async () => {
    configure([file("/var/site.conf"), quota], larger);
    const deployed = await owner.hybrid(["up", "--yes"]);
    requireEnd(context, deployed, 0, "no node reboots", "Waits for a reboot", "needs a reboot for");
    context.check("the node", await observed(), before);
    checkEnd(context, await owner.hybrid(["status"]), 3, ...changes, ...sizes, "hybrid upgrade");
  });

  await context.step("the upgrade refuses a size that the host cannot start", async () => {
    configure([file("/var/site.conf"), quota], { ...larger, cores: 64 });
    checkEnd(context, await runUpgrade(stage, { options: [] }), fails, "would not start again");
  });

  await context.step("the upgrade restarts the VM through the gate", async () => {
    configure([file("/var/site.conf"), quota], larger);
    const end = await runUpgrade(stage, { options: [] });
    requireEnd(context, end, 0, ...changes, ...sizes, "control planes ready", "No change waits");
    const after = await observed();
    context.check(
      "has rebooted, with its new memory",
      [after.bootId !== before.bootId, after.hasNewMemory],
      [true, true],
    );
    const { output } = await owner.hybrid(["status"]);
    context.check("the status names a reboot", output.includes("reboot") && output, false);
  });

  await context.step("the upgrade deploys a removed flag, and reboots for it", async () => {
    const { bootId } = await observed();
    configure([file("/var/site.conf")], larger);
    const end = await runUpgrade(stage, { options: [] });
    checkEnd(context, end, 0, "reboot for etcd's flag quota-backend-bytes", "No change waits");
    context.check("has rebooted", (await observed()).bootId !== bootId, true);
    checkEnd(context, await runUpgrade(stage, { options: [] }), 0, "Nothing to upgrade");
  });
}
