import type { Json } from "../../../base/json";
import type { Live } from "../../../base/kubernetes/kinds/live";

type ApiResource = Live<{ kind: string; name: string; namespaced: boolean }>;

/** The resource of a kind, without its subresources. @param discovery the response to a GET of its API group and version */
export function servedResource(
  discovery: Json | undefined,
  kind: string | undefined,
): ApiResource | undefined {
  const list = discovery as { readonly resources?: readonly ApiResource[] } | null | undefined;
  return list?.resources?.find(
    (resource) => resource.kind === kind && !resource.name?.includes("/"),
  );
}
