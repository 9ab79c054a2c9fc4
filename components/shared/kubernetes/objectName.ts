import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";

export const nameOf = (object: KubernetesObject | undefined): string =>
  object?.metadata?.name ?? "";
