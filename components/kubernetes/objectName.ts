import type { KubernetesObject } from "../../config/base/kubernetes/kinds/live";

export const nameOf = (object: KubernetesObject | undefined): string =>
  object?.metadata?.name ?? "";
