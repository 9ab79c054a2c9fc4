import { type Json, objectsAt, textAt } from "../../config/json";
import type { User } from "./access";

interface Api {
  ask(call: { readonly method: "GET"; readonly path: string }): Promise<Json>;
}

/** The buckets for which a tenant has a `Bucket`, also if it has deleted them since. */
export async function declaredBuckets(
  { cluster }: { readonly cluster: Api },
  user: User,
): Promise<readonly string[]> {
  const path = `/apis/hybrid.cluster/v1/namespaces/${user.namespace}/buckets`;
  const list = await cluster.ask({ method: "GET", path }).catch(() => null);
  return objectsAt(list, "items").map((one) =>
    user.buckets.replace("*", textAt(one, "metadata", "name")),
  );
}
