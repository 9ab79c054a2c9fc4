import type { types } from "@pulumi/kubernetes";
import type { Condition, CustomObject } from "./live";

/** A `Service` of serving.knative.dev/v1. */
export type KnativeService = CustomObject<{
  spec: { template: types.output.core.v1.PodTemplateSpec };
  status: {
    conditions: Condition[];
    latestReadyRevisionName: string;
  };
}>;
