import { textAt } from "../../../config/json";
import { messageOf } from "../../../config/messageOf";
import { once } from "../../base/once";
import type { ClusterWork } from "../../stack/cluster/application";
import { nameOf } from "../../stack/cluster/objects";
import type { StackContext } from "../../stack/context";
import type { Finding } from "../checks/check";
import type { CheckResult } from "../checks/runChecks";
import type { VerifyContext } from "./check";
import { checkNames } from "./checkNames";
import { checks } from "./checks";
import { failed, notChecked } from "./diagnosis";
import { startProbes } from "./probes";
import { Sandbox } from "./sandbox";

type Verifier = ClusterWork & Pick<StackContext, "settings" | "progress" | "run">;

export interface Verification {
  readonly talosconfig: string;
  /** Names of checks; empty for all. */
  readonly only: readonly string[];
  readonly timeoutSeconds: number;
}

async function runChecks(
  context: VerifyContext,
  progress: Verifier["progress"],
  only: readonly string[],
): Promise<readonly CheckResult[]> {
  const { settings, interruption } = context;
  const results: CheckResult[] = [];
  for (const check of checkNames.filter((name) => only.length === 0 || only.includes(name))) {
    const { title, run, lacking } = checks[check];
    const [lack, omit] = [lacking?.(settings), `omit --only ${check}`];
    if (lack !== undefined) {
      if (only.length > 0) results.push({ check, ...notChecked(...lack, omit) });
      continue;
    }
    const findings = await progress
      .phase(title, () => run(context))
      .catch((error: unknown) => [
        notChecked(check, messageOf(error), `hybrid verify --only ${check}`),
      ]);
    interruption.throwIfAborted();
    if (findings.length === 0 && only.length > 0)
      results.push({ check, ...notChecked(check, "found nothing to test", omit) });
    results.push(...findings.map((finding) => ({ check, ...finding })));
  }
  return results;
}

/** Waits for the end of the namespace and of its volumes, which cost money. */
async function leftovers(sandbox: Sandbox): Promise<readonly Finding[]> {
  const look = async (): Promise<readonly string[]> => {
    const volumes = await sandbox.list("/api/v1/persistentvolumes");
    const exists = (await sandbox.get(`/api/v1/namespaces/${sandbox.name}`)) !== undefined;
    return [
      ...(exists ? [`namespace/${sandbox.name}`] : []),
      ...volumes
        .filter((volume) => textAt(volume, "spec", "claimRef", "namespace") === sandbox.name)
        .map((volume) => `persistentvolume/${nameOf(volume)}`),
    ];
  };
  return (await sandbox.until(look, (left) => left.length === 0)).map((object) =>
    failed(object, `still exists after ${sandbox.timeoutSeconds} s`, {
      cause: "a node or a storage driver is down; Kubernetes completes the removal when it is back",
      fix: `kubectl describe ${object}`,
    }),
  );
}

/**
 * Runs the checks in a new namespace, and removes it.
 *
 * @throws Error after Ctrl-C, and if the cluster is another one or does not respond
 */
export async function verifyCluster(
  context: Verifier,
  verification: Verification,
): Promise<readonly CheckResult[]> {
  // An invalid stack file ends the command before it creates anything.
  const { settings, cluster, progress, interruption } = context;
  const sandbox = new Sandbox(context, verification.timeoutSeconds);
  const checkContext: VerifyContext = {
    settings,
    sandbox,
    interruption,
    talosconfig: verification.talosconfig,
    run: context.run,
    probes: once(() => startProbes(sandbox, settings.nodes)),
  };
  const remove = (): Promise<void> =>
    sandbox.remove().catch((error: unknown) => {
      progress.say(
        `${sandbox.name}: may still exist. Fix: kubectl delete namespace ${sandbox.name}`,
      );
      throw error;
    });
  try {
    await cluster.announce();
    progress.say(`verifying ${await cluster.server()} in the namespace ${sandbox.name}`);
    const results = await sandbox
      .open()
      .then(() => runChecks(checkContext, progress, verification.only))
      .finally(remove);
    const left = await progress.phase("removing the namespace", () => leftovers(sandbox));
    return [...results, ...left.map((finding) => ({ check: "cleanup", ...finding }))];
  } catch (error) {
    if (!interruption.aborted || (error as Error).name !== "AbortError") throw error;
    throw new Error(`interrupted: Kubernetes removes the namespace ${sandbox.name}`, {
      cause: error,
    });
  }
}
