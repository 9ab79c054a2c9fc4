import path from "node:path";
import { thisMachine } from "../../../cli/base/machine";
import { ApiServers } from "../../../cli/stack/cluster/apiServers";
import { Cluster } from "../../../cli/stack/cluster/cluster";
import { extended, type StackContext } from "../../../cli/stack/context";
import { openContext } from "../../../cli/stack/openContext";
import { accessOfFiles } from "../../../components/shared/kubernetes/clusterAccess";

const cleanUps: (() => void)[] = [];

/** The `atEnd` of a drill's context: the clean-ups run when the process ends. */
export function atExit(cleanUp: () => void): void {
  if (cleanUps.push(cleanUp) > 1) return;
  process.once("exit", () => {
    for (const pending of cleanUps) pending();
  });
}

/** A context in the cluster of a kubeconfig, for a drill that calls a part of a command. */
export function contextOfKubeconfig(
  kubeconfigFile: string,
  place: Partial<Pick<StackContext, "directory" | "stack" | "interruption">> = {},
): StackContext {
  const { directory = ".", stack = "drill", interruption = new AbortController().signal } = place;
  const machine = { ...thisMachine, ensureTools: () => Promise.resolve() };
  const context = openContext({ directory, stack, interruption, atEnd: atExit }, machine);
  const route = () => ({
    ...accessOfFiles(kubeconfigFile),
    files: path.resolve(kubeconfigFile),
    identify: () => Promise.resolve({ name: "the cluster of the drill" }),
  });
  return extended(context, {
    cluster: new Cluster(new ApiServers(route, () => undefined), context),
  });
}
