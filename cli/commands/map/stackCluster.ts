import type { Settings } from "../../../config/schema";
import { Connection } from "../../../components/kubernetes/connection";
import { textAt, type Json } from "../../../config/json";
import { parse } from "yaml";
import type { Invocation } from "../../stack/command";
import { createContext } from "../../stack/createContext";
import type { ClusterObjects } from "./livePlacement";
import { readCluster } from "./readCluster";

/**
 * Reads the cluster of the stack output `kubeconfig` through the first control plane that responds.
 *
 * @returns undefined before the first deployment
 * @throws Error if the state or the cluster cannot be read
 */
export async function stackCluster(
  invocation: Invocation,
  settings: Settings,
): Promise<ClusterObjects | undefined> {
  const { directory, stack, interruption } = invocation;
  await invocation.prepare({ tools: ["pulumi"], passphrase: "optional" });
  const { kubeconfig } = await createContext(directory, stack, settings).state.outputs();
  if (typeof kubeconfig !== "string") return undefined;
  const done = new AbortController();
  const signal = AbortSignal.any([interruption, done.signal]);
  const { contexts } = parse(kubeconfig) as { readonly contexts: readonly Json[] };
  const attempts = contexts.map((context) =>
    readCluster(Connection.fromKubeconfig(kubeconfig, textAt(context, "name")), signal),
  );
  try {
    return await Promise.any(attempts);
  } catch (error) {
    throw (error as AggregateError).errors[0];
  } finally {
    done.abort();
  }
}
