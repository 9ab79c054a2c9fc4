import { Connection } from "../../../components/kubernetes/connection";
import { objectsAt, textAt } from "../../../config/json";
import { messageOf } from "../../../config/messageOf";
import type { Settings } from "../../../config/schema";
import { UsageError } from "../../base/command/exitCodes";
import type { Finding } from "../checks/check";
import type { CheckResult } from "../checks/runChecks";
import { nameOf } from "../../stack/cluster/objects";
import type { Progress } from "../../base/terminal/progress";
import type { VerifyContext } from "./check";
import { failed, notChecked } from "./diagnosis";
import { checks } from "./checks";
import { checkNames } from "./checkNames";
import { type Probes, startProbes } from "./probes";
import { Sandbox, type SandboxOptions } from "./sandbox";

export interface Verification extends Omit<SandboxOptions, "connection"> {
  readonly stack: string;
  readonly settings: Settings;
  readonly talosconfig: string;
  /** Names of checks; empty for all. */
  readonly only: readonly string[];
  readonly progress: Progress;
}

/** KUBECONFIG may be that of a cluster in which nothing must be created. @throws UsageError */
async function requireOwnCluster(
  connection: Connection,
  { stack, settings, kubeconfig }: Verification,
): Promise<void> {
  const names = objectsAt(
    await connection.ask({ method: "GET", path: "/api/v1/nodes" }),
    "items",
  ).map(nameOf);
  if (settings.nodes.some(({ name }) => names.includes(name))) return;
  throw new UsageError(
    `${kubeconfig}: expected a cluster with the nodes of the stack ${stack}, got ${names.slice(0, 3).join(", ") || "no node"} at ${connection.server}. Fix: unset KUBECONFIG; hybrid credentials --stack ${stack}`,
  );
}

async function runChecks(
  sandbox: Sandbox,
  { settings, talosconfig, only, progress, interruption }: Verification,
): Promise<readonly CheckResult[]> {
  let probes: Promise<Probes> | undefined;
  const context: VerifyContext = {
    settings,
    sandbox,
    talosconfig,
    interruption,
    probes: () => (probes ??= startProbes(sandbox, settings.nodes)),
  };
  const results: CheckResult[] = [];
  for (const check of checkNames.filter((name) => only.length === 0 || only.includes(name))) {
    const { title, run, lacking } = checks[check];
    const lack = lacking?.(settings);
    if (lack !== undefined) {
      if (only.length > 0) results.push({ check, ...lack });
      continue;
    }
    const findings = await progress
      .phase(title, () => run(context))
      .catch((error: unknown) => [
        notChecked(check, messageOf(error), `hybrid verify --only ${check}`),
      ]);
    interruption.throwIfAborted();
    if (findings.length === 0 && only.length > 0)
      results.push({
        check,
        ...notChecked(check, "found nothing to test", `omit --only ${check}`),
      });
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
export async function verifyCluster(verification: Verification): Promise<readonly CheckResult[]> {
  const { progress, interruption } = verification;
  const connection = Connection.fromKubeconfigFiles(verification.kubeconfig);
  const sandbox = new Sandbox({ ...verification, connection });
  const remove = (): Promise<void> =>
    sandbox.remove().catch((error: unknown) => {
      progress.say(
        `${sandbox.name}: may still exist. Fix: kubectl delete namespace ${sandbox.name}`,
      );
      throw error;
    });
  try {
    await requireOwnCluster(connection, verification);
    progress.say(`verifying ${connection.server} in the namespace ${sandbox.name}`);
    const results = await sandbox
      .open()
      .then(() => runChecks(sandbox, verification))
      .finally(remove);
    const left = await progress.phase("removing the namespace", () => leftovers(sandbox));
    return [...results, ...left.map((finding) => ({ check: "cleanup", ...finding }))];
  } catch (error) {
    if (!interruption.aborted || (error as Error).name !== "AbortError") throw error;
    throw new Error(`interrupted: Kubernetes removes the namespace ${sandbox.name}`, {
      cause: error,
    });
  } finally {
    connection.close();
  }
}
