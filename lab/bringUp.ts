import { existsSync, writeFileSync } from "node:fs";
import path from "node:path";
import { WatchedClient } from "./kubernetes/watchedClient";
import { defaultNetworks, Lab, LabError, type LabOptions } from "./lab";
import { recoverKilled } from "./recover/recoverLab";
import { makeLab, readSource, type Source, writeSourceRecord } from "./stackFile/source";
import { setUpVendors } from "./stackFile/vendors";
import { type ClusterView, clusterView, isSettled } from "./summary/clusterView";
import { summary } from "./summary/summary";
import { supervisorStatus } from "./supervisor/control";
import { exclusively } from "./supervisor/supervisorSocket";

const settlingSeconds = 120;

/** A command of the user that works on a lab. */
export interface LabCommand extends LabOptions {
  /** Path of any stack file, which replaces `Pulumi.lab.yaml`. */
  readonly file?: string | undefined;
  readonly say: (text: string) => void;
  readonly interruption: AbortSignal;
}

/** Waits until every pod is ready, but not longer than two minutes. */
async function settledView(kubeconfig: string, signal: AbortSignal): Promise<ClusterView> {
  const client = WatchedClient.fromKubeconfig(kubeconfig);
  const deadline = performance.now() + settlingSeconds * 1_000;
  try {
    for (;;) {
      const { revision } = client;
      const view = await clusterView(client);
      const remaining = Math.ceil(deadline - performance.now());
      if (isSettled(view) || remaining <= 0) return view;
      await client.change(revision, remaining, signal);
      signal.throwIfAborted();
    }
  } finally {
    client.close();
  }
}

async function deploy(
  options: LabCommand,
  { stackFile, settings, record }: Source,
): Promise<number> {
  const { directory, root, say, interruption, file } = options;
  const lab = new Lab({ ...options, stackFile });
  try {
    writeSourceRecord(directory, record);
    setUpVendors(lab.world, settings);
    if (file !== undefined) {
      const copy = path.relative(root, lab.forOperators.configFile);
      say(`${copy} is the copy of ${file}, with loopback addresses and dummy secrets\n`);
    }
    say("starting the simulated vendors …\n");
    await lab.start();
    await recoverKilled(lab, (line) => {
      say(`${line}\n`);
    });
    interruption.throwIfAborted();
    const kubeconfigFile = path.join(directory, "kubeconfig");
    const isDeployed = existsSync(kubeconfigFile);
    const { code, outputs } = await (isDeployed ? lab.deployChanges() : lab.deploy());
    if (code !== 0) {
      throw new LabError(
        `'pulumi up' failed with exit code ${code}; its messages are above, and in ${directory}/log/pulumi.log. ` +
          `Fix: run '${makeLab(file)}' again, or 'hybrid lab down' to start from the beginning`,
      );
    }
    const kubeconfig = String((outputs ?? (await lab.outputs()))["kubeconfig"]);
    writeFileSync(kubeconfigFile, kubeconfig, { mode: 0o600 });
    const view = await settledView(kubeconfig, interruption);
    say(`\n${summary(view, path.relative(root, kubeconfigFile), file)}\n`);
    for (const problem of supervisorStatus(directory)?.problems ?? []) say(`PROBLEM: ${problem}\n`);
    return isSettled(view) ? 0 : 1;
  } finally {
    lab.world.close();
  }
}

/**
 * Deploys a stack file as the stack `lab` to simulated vendors, and prints what runs where.
 *
 * @returns the exit code: 1 if not every pod is ready
 * @throws LabError that says how to continue, also after an interruption
 */
export function bringUp(options: LabCommand): Promise<number> {
  const { directory, interruption, file } = options;
  return exclusively(directory, "hybrid lab", async () => {
    const source = readSource({ networks: defaultNetworks, ...options });
    return deploy(options, source).catch((error: unknown) => {
      if (!interruption.aborted) throw error;
      throw new LabError(
        "interrupted: existing resources and the control plane stay. " +
          `'${makeLab(file)}' continues, 'hybrid lab down' removes everything`,
      );
    });
  });
}
