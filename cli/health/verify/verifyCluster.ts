import type { PersistentVolume } from "../../../base/kubernetes/kinds/builtIn";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { messageOf } from "../../../base/messageOf";
import { once } from "../../base/once";
import { isOfServer } from "../../stack/cluster/apiServers";
import type { ClusterWork } from "../../stack/cluster/application";
import { nameOf } from "../../stack/cluster/objects";
import type { StackContext } from "../../stack/context";
import type { Finding } from "../checks/check";
import type { CheckResult } from "../checks/runChecks";
import type { VerifyContext } from "./check";
import { type CheckName, checkNames, talosChecks } from "./checkNames";
import { checks } from "./checks";
import { failed, notChecked } from "./diagnosis";
import { nodeAddresses } from "./nodeAddresses";
import { startProbes } from "./probes";
import { Sandbox } from "./sandbox";

type Verifier = ClusterWork & Pick<StackContext, "settings" | "progress">;

export interface Verification {
  readonly talosconfig: string;
  /** Names of checks; empty for all. */
  readonly only: readonly string[];
  readonly timeoutSeconds: number;
}

async function runChecks(
  context: VerifyContext,
  progress: Verifier["progress"],
  names: readonly CheckName[],
  only: readonly string[],
): Promise<readonly CheckResult[]> {
  const { settings, interruption } = context;
  const results: CheckResult[] = [];
  for (const check of names) {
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
    const volumes: readonly PersistentVolume[] = await sandbox.list("/api/v1/persistentvolumes");
    const exists = (await sandbox.get(`/api/v1/namespaces/${sandbox.name}`)) !== undefined;
    return [
      ...(exists ? [`namespace/${sandbox.name}`] : []),
      ...volumes
        .filter((volume) => volume.spec?.claimRef?.namespace === sandbox.name)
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

/** Runs checks in a new namespace, and removes it. */
async function inNamespace(
  { cluster, progress, interruption }: Verifier,
  sandbox: Sandbox,
  work: () => Promise<readonly CheckResult[]>,
): Promise<readonly CheckResult[]> {
  const remove = (): Promise<void> =>
    sandbox.remove().catch((error: unknown) => {
      progress.say(
        `${sandbox.name}: may still exist. Fix: kubectl delete namespace ${sandbox.name}`,
      );
      throw error;
    });
  try {
    progress.say(`verifying ${await cluster.server()} in the namespace ${sandbox.name}`);
    const results = await sandbox.open().then(work).finally(remove);
    const left = await progress.phase("removing the namespace", () => leftovers(sandbox));
    return [...results, ...left.map((finding) => ({ check: "cleanup", ...finding }))];
  } catch (error) {
    if (!interruption.aborted || (error as Error).name !== "AbortError") throw error;
    throw new Error(`interrupted: Kubernetes removes the namespace ${sandbox.name}`, {
      cause: error,
    });
  }
}

/**
 * Checks the nodes through Talos, and then the rest in Kubernetes.
 *
 * @throws Error after Ctrl-C, if the cluster is another one, and if it does not respond and Talos shows no cause
 */
export async function verifyCluster(
  context: Verifier,
  { talosconfig, only, timeoutSeconds }: Verification,
): Promise<readonly CheckResult[]> {
  // An invalid stack file ends the command before it creates anything.
  const { settings, cluster, progress, interruption } = context;
  const silence = await cluster.announce().catch((error: unknown) => {
    if (!isOfServer(error)) throw error;
    return error as Error;
  });
  const sandbox = new Sandbox(context, timeoutSeconds);
  const checkContext: VerifyContext = {
    settings,
    sandbox,
    interruption,
    talosconfig,
    joined: once(async () => (silence ? new Map() : nodeAddresses(sandbox))),
    probes: once(() => startProbes(sandbox, allNodes(settings))),
  };
  const run = (names: readonly CheckName[]): Promise<readonly CheckResult[]> =>
    runChecks(checkContext, progress, names, only);
  const isChosen = (name: string): boolean => only.length === 0 || only.includes(name);
  const results = await run(talosChecks.filter(isChosen));
  const hasProblem = results.some(({ outcome }) => outcome === "problem");
  if (silence && !hasProblem) throw silence;
  const later = checkNames.slice(talosChecks.length).filter(isChosen);
  const [next] = later;
  if (next === undefined) return results;
  // Each later check would wait for its timeout.
  if (silence || (hasProblem && only.length === 0)) {
    const fix = `fix the problems above${silence ? "" : `, or name a check: hybrid verify --only ${next}`}`;
    const seen = silence ? "the Kubernetes API does not respond" : "they need every node";
    return [...results, { check: next, ...notChecked("and later checks", seen, fix) }];
  }
  return [...results, ...(await inNamespace(context, sandbox, () => run(later)))];
}
