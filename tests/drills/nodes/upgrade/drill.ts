import type { ChildProcess } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { textAt } from "../../../../base/json";
import { parseSettings } from "../../../../platform/stackFile/stackSettings";
import { features } from "../../../../platform/features";
import { recordsOf } from "../../../../simulation/talos/records";
import type { Cluster } from "../../grounds/cluster/cluster";
import { type Declaration, ownerTools } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import type { Finished } from "../../../../lab/lab";
import { randomNumbers } from "../../harness/randomNumbers";
import { enginesOf } from "../../../../lab/supervisor/labProcesses";
import { runUpgrade, withValues } from "./command";
import { previousTalos } from "../../../../catalog/talosVersions";
import { observe, versionsOf } from "../../grounds/cluster/observer";

const oldTalos = "v1.12.11";
const oldStack = { talosVersion: "v1.13.1", kubernetesVersion: "v1.35.4" } as const;
/** Talos and kubelet on five nodes, two steps on three control planes, and `pulumi up`. */
const stepCount = 17;
const longestDelayMilliseconds = 3_000;

/** The program cannot configure Talos 1.12, so the machines are set back after the deployment. */
async function deployOldCluster(context: DrillContext): Promise<Cluster> {
  const { stage } = context;
  const cluster = await stage.cluster(withValues(stage.stackFile, oldStack));
  const { machines } = recordsOf(stage.lab.world);
  for (const [id, record] of machines.entries())
    machines.put(id, { ...record, boot: { id, version: oldTalos } });
  await context.eventually("every node reports Talos 1.12", true, async () =>
    (await cluster.client().list("v1", "Node")).every((node) =>
      textAt(node, "status", "nodeInfo", "osImage").includes(oldTalos),
    ),
  );
  return cluster;
}

interface Interruption {
  readonly step: number;
  readonly delayMilliseconds: number;
  readonly signal: "SIGINT" | "SIGKILL";
}

/** Moments that are spread over all steps. */
function interruptions(seed: number, count: number): readonly Interruption[] {
  const random = randomNumbers(seed);
  return Array.from({ length: count }, (_, index) => ({
    step: 1 + Math.floor(((index + random()) * stepCount) / count),
    delayMilliseconds: Math.round(random() * longestDelayMilliseconds),
    signal: index % 2 === 0 ? "SIGKILL" : "SIGINT",
  }));
}

async function runUntil(context: DrillContext, moment?: Interruption): Promise<Finished> {
  const { stage } = context;
  let timer: NodeJS.Timeout | undefined;
  const onLine = (line: string, command: ChildProcess): void => {
    const [, number, total, what] = /\[(\d+)\/(\d+)\] (.*) …$/.exec(line) ?? [];
    if (what === undefined) return;
    const step = stepCount - Number(total) + Number(number);
    context.measure(`step ${step}`, what);
    if (moment === undefined || step < moment.step) return;
    timer ??= setTimeout(() => {
      context.measure(
        moment.signal,
        `${moment.delayMilliseconds} ms after the start of step ${step}`,
      );
      command.kill(moment.signal);
    }, moment.delayMilliseconds);
  };
  const finished = await runUpgrade(stage, { onLine });
  clearTimeout(timer);
  // As after a power cut, the engine of a killed command cannot release its lock.
  for (const { pid } of enginesOf(stage.lab.directory)) {
    try {
      process.kill(-pid, "SIGKILL");
    } catch {
      // It has ended meanwhile.
    }
  }
  if (finished.code === 1) throw new Error(finished.output);
  return finished;
}

async function run(context: DrillContext): Promise<void> {
  const { stage } = context;
  const { lab } = stage;
  // An upgrade raises Talos by one minor version.
  const stackFile = withValues(stage.stackFile, { talosVersion: previousTalos });
  const cluster = await context.step("a cluster with Talos 1.12 and Kubernetes 1.35", () =>
    deployOldCluster(context),
  );
  const seed = Number(process.env["SEED"] ?? 1);
  const moments = interruptions(seed, process.env["SOAK"] === "1" ? 2 * stepCount : 4);
  let output = "";

  await context.step(
    `the upgrade, with ${moments.length} interruptions of seed ${seed}`,
    async () => {
      lab.configure(stackFile);
      await cluster.client().list("v1", "ComponentStatus");
      await observe(context, cluster, async () => {
        for (const moment of [...moments, undefined])
          output += (await runUntil(context, moment)).output;
      });
    },
  );

  await context.step("the result", async () => {
    const { talosVersion, kubernetesVersion: kubernetes } = parseSettings(
      stackFile,
      "lab",
      undefined,
      undefined,
      features,
    ).cluster;
    context.check("every part runs the new version", versionsOf(stage), [
      [talosVersion],
      [kubernetes],
      [kubernetes],
      [kubernetes],
    ]);
    context.check(
      "the plan names a deprecated API in use",
      output.includes("v1 componentstatuses"),
      true,
    );
    context.check(
      "VPS, VM and GPU node each get their own installer",
      new Set(output.match(/installing \S+/g)).size,
      3,
    );
    const directory = path.join(lab.project, "etcd-snapshots");
    const snapshots = readdirSync(directory).map((file) =>
      readFileSync(path.join(directory, file)),
    );
    context.check(
      "one etcd snapshot has the nodes before the upgrade",
      snapshots.map((bytes) =>
        [oldTalos, talosVersion].map((version) => bytes.includes(`Talos (${version})`)),
      ),
      [[true, false]],
    );
    context.check(
      "a second run has nothing to do",
      (await runUpgrade(stage)).output.includes("Nothing to upgrade"),
      true,
    );
    const preview = await lab.pulumi(["preview", "--expect-no-changes"]);
    context.check("a preview shows no changes", preview.code === 0 || preview.output, true);
  });
}

export const upgrade: Declaration = {
  name: "upgrade",
  description: "Talos and Kubernetes are upgraded with interruptions: quorum, writes and DNS stay",
  tools: [...ownerTools, "etcdctl"],
  run,
};
