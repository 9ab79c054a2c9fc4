import * as pulumi from "@pulumi/pulumi";
import type { PlannedObject } from "../../config/features/plan";
import { isKept, qualifiedName } from "../../config/features/planObjects";

/** An object of a plan, of any kind. `apiextensions.CustomResource` gives the kinds of `v1` a wrong type. */
export class PlannedResource extends pulumi.CustomResource {
  public constructor(prefix: string, object: PlannedObject, opts: pulumi.CustomResourceOptions) {
    const { apiVersion, kind, metadata } = object;
    super(
      `kubernetes:${apiVersion === "v1" ? "core/v1" : apiVersion}:${kind}`,
      `${prefix}-${qualifiedName(metadata)}`,
      object,
      { ...opts, ...(isKept(object) && { retainOnDelete: true }) },
    );
  }
}
