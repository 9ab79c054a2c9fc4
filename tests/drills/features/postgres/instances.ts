import type { NodeContext } from "../../../../cli/deploy/nodes/context";
import { prepareNodes } from "../../../../cli/deploy/nodes/preparation";
import { extended } from "../../../../cli/stack/context";
import { textAt } from "../../../../base/json";
import { renderProgram, settingsOf } from "../../grounds/program";
import { nodesDirectory } from "../../grounds/realNode/node";
import { becomesReady, type Context, shellOf } from "../../grounds/realNode/pods/podDrill";
import {
  areApplied,
  becomesHealthy,
  install,
  sectionsWith,
} from "../../grounds/realNode/postgres/deployment";
import { contextOfKubeconfig } from "../../harness/commandContext";
import { namespace } from "../../../../platform/features/postgres/databases";

export const homeNode = "home-1";

/** The pods of the shared cluster with a role, and their nodes. */
export async function withRole({ stage }: Context, role: "primary" | "replica") {
  const pods = await stage.pods(namespace, `cnpg.io/cluster=postgres,cnpg.io/instanceRole=${role}`);
  return pods.map((pod) => ({ pod: pod.metadata.name, node: textAt(pod, "spec", "nodeName") }));
}

export const primaryNode = async (context: Context): Promise<string> =>
  (await withRole(context, "primary")).map(({ node }) => node).join();

/** The parts of a stack that the commands for nodes use. */
export function stackOf({ stage }: Context): NodeContext {
  const context = contextOfKubeconfig(stage.kubeconfigFile, { interruption: stage.signal });
  return extended(context, {
    settings: settingsOf(sectionsWith()),
    cluster: context.cluster.impatient,
    credentialFiles: { KUBECONFIG: stage.kubeconfigFile, TALOSCONFIG: "", HOME: nodesDirectory },
    command: "hybrid upgrade",
  }) as unknown as NodeContext;
}

/** The standby stays ready, and receives nothing, as behind a line that hangs. @returns what ends that */
export async function stallStandby(context: Context, pod: string): Promise<() => Promise<unknown>> {
  const inStandby = shellOf(context, namespace, pod, "postgres");
  const receiver = await inStandby("psql -qAtc 'SELECT pid FROM pg_stat_wal_receiver'");
  context.check(
    "stops the WAL receiver of a standby",
    await inStandby(`kill -STOP ${receiver}`),
    "",
  );
  return () => inStandby(`kill -CONT ${receiver}`);
}

export async function deployUnlessPresent(context: Context): Promise<void> {
  if ((await withRole(context, "primary")).length > 0) return;
  await install(context, await renderProgram(sectionsWith({})));
  await becomesHealthy(context, "postgres", 3);
  await areApplied(context);
  await becomesReady(context, "wiki");
}

/** An earlier failover can have elected the instance at home. */
export async function startOnVps(context: Context): Promise<void> {
  await prepareNodes(stackOf(context), [homeNode], "maintenance");
  await becomesHealthy(context, "postgres", 3);
}
