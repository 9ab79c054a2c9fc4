import { writeFileSync } from "node:fs";
import path from "node:path";
import { parseSettings } from "../../../../platform/stackFile/stackSettings";
import { features } from "../../../../platform/features";
import { Outages } from "../../../../simulation/outages";
import { type TalosFaultKind, TalosFaults } from "../../../../simulation/talos/faults";
import { recordsOf } from "../../../../simulation/talos/records";
import { readyTimeoutSeconds } from "../../grounds/daemons/timeouts";
import type { Cluster } from "../../grounds/cluster/cluster";
import { type Declaration, ownerTools } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import type { Finished } from "../../../../lab/lab";
import { checkEnd, fails, requireEnd } from "../../harness/hybrid";
import { runUpgrade, withValues } from "./command";
import { machinesOf } from "../../grounds/cluster/observer";

const next = "v1.14.99";
const [worker, controlPlane] = ["lab-pve-worker-0", "lab-vps-cp-0"];

function configure({ stage }: DrillContext, values: Parameters<typeof withValues>[1] = {}): void {
  stage.lab.configure(withValues(stage.stackFile, { talosVersion: next, ...values }));
}

const upgraded = ({ stage }: DrillContext): readonly string[] =>
  machinesOf(stage)
    .flatMap(({ name, talosVersion }) => (talosVersion === next ? name : []))
    .sort();

async function refusals(context: DrillContext, cluster: Cluster): Promise<void> {
  const { stage } = context;
  const faults = new TalosFaults(stage.lab.world);
  configure(context);
  checkEnd(context, await stage.lab.pulumi(["preview"]), fails, "Fix: hybrid upgrade --stack main");
  checkEnd(context, await runUpgrade(stage, { options: [] }), fails, "its GPU may hang");
  checkEnd(context, await runUpgrade(stage, { answer: "no" }), fails, "Not confirmed");
  const fault = faults.inject({ kind: "etcdUnhealthy", machine: controlPlane, times: 1 });
  await context.eventually(
    "one control plane is down",
    2,
    async () => (await cluster.writableOn()).length,
  );
  checkEnd(context, await runUpgrade(stage), fails, `not healthy: control plane ${controlPlane}`);
  faults.remove(fault);
  await context.eventually("it is back", 3, async () => (await cluster.writableOn()).length);
  faults.inject({ kind: "imageMissing", machine: controlPlane, times: 1 });
  checkEnd(
    context,
    await runUpgrade(stage),
    fails,
    `${controlPlane}: cannot pull factory.talos.dev/hcloud-installer/`,
  );
  context.check("no node has changed", upgraded(context), []);
}

/** Runs the command until the fault has stopped it. On a busy machine, the short timeout stops it earlier too. */
async function runInto(
  context: DrillContext,
  kind: TalosFaultKind,
  machine: string,
): Promise<Finished> {
  const faults = new TalosFaults(context.stage.lab.world);
  configure(context, { "gate.timeoutSeconds": 10 });
  faults.inject({ kind, machine, times: 1 });
  let finished: Finished = { code: 0, output: "" };
  await context.eventually(
    `the upgrade reaches ${machine}`,
    true,
    async () => {
      finished = await runUpgrade(context.stage);
      return !faults.isPending(kind, machine) || finished.output;
    },
    readyTimeoutSeconds,
  );
  return finished;
}

async function run(context: DrillContext): Promise<void> {
  const { stage } = context;
  const { lab } = stage;
  const cluster = await context.step("every pod is ready", () => stage.cluster());
  await context.step("refusals", () => refusals(context, cluster));

  await context.step("a worker does not boot", async () => {
    checkEnd(context, await runInto(context, "noBoot", worker), fails, "qm reset 2201");
    context.check("no other node has changed", upgraded(context), []);
    configure(context, { talosVersion: "v1.14.98" });
    checkEnd(context, await runUpgrade(stage), fails, "is unfinished, and the stack file names");
    new Outages(lab.world).endAll();
  });

  await context.step("the etcd of a control plane rejects its old data", async () => {
    const { output } = await runInto(context, "oldEtcdData", controlPlane);
    await context.eventually("no later node has changed", [worker, controlPlane], () =>
      upgraded(context),
    );
    const talosconfig = String((await lab.outputs())["talosconfig"]);
    writeFileSync(path.join(lab.project, "talosconfig"), talosconfig, { mode: 0o600 });
    const rollback = /talosctl .* rollback/.exec(output)?.[0] ?? "false";
    requireEnd(context, await (await stage.owner()).shell(rollback, {}), 0);
    await context.eventually("the printed command rolls it back", [[worker], 1], () => [
      upgraded(context),
      cluster.etcd().margin,
    ]);
    checkEnd(context, await runUpgrade(stage, { options: ["--abandon"] }), 0, "is abandoned");
    await stage.cluster();
  });

  await context.step("another attempt", async () => {
    configure(context);
    checkEnd(context, await runUpgrade(stage), 0, `The cluster runs Talos ${next}`);
    const { talosVersion } = parseSettings(
      stage.stackFile,
      "lab",
      undefined,
      undefined,
      features,
    ).cluster;
    context.check(
      "every node runs the new version, and can roll back",
      recordsOf(lab.world)
        .machines.entries()
        .map(([, { boot }]) => [boot?.version, boot?.fallback]),
      cluster.nodes.map(() => [next, talosVersion]),
    );
  });

  await context.step("a stack file without versions", async () => {
    configure(context, { talosVersion: undefined, kubernetesVersion: undefined });
    checkEnd(context, await runUpgrade(stage), 0, "Nothing to upgrade");
    checkEnd(context, await lab.pulumi(["preview", "--expect-no-changes"]), 0, "unchanged");
  });
}

export const upgradeFaults: Declaration = {
  name: "upgrade-faults",
  description: "an upgrade is refused, stops at a node that fails, is rolled back, and succeeds",
  tools: [...ownerTools, "etcdctl"],
  follows: "replace-switches",
  run,
};
