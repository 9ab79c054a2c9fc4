import type { JsonObject } from "../../../base/json";
import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import type { User } from "./access";

interface Api {
  findAll(path: string): Promise<readonly JsonObject[]>;
}

/** The buckets for which a tenant has a `Bucket`, also if it has deleted them since. */
export async function declaredBuckets(
  { cluster }: { readonly cluster: Api },
  user: User,
): Promise<readonly string[]> {
  const path = `/apis/hybrid.cluster/v1/namespaces/${user.namespace}/buckets`;
  return (await cluster.findAll(path)).map(({ metadata }: KubernetesObject) =>
    user.buckets.replace("*", metadata?.name ?? ""),
  );
}
