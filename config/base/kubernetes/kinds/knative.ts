import type { PodTemplate } from "./builtIn";
import type { Condition, CustomObject } from "./live";

/** A `Service` of serving.knative.dev/v1. */
export type KnativeService = CustomObject<{
  spec: { template: PodTemplate };
  status: {
    conditions: Condition[];
    latestReadyRevisionName: string;
  };
}>;
