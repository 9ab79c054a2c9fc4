import * as pulumi from "@pulumi/pulumi";
import type { PlannedObject } from "../../../base/kubernetes/object";
import { isKept, qualifiedName } from "../../../config/model/plans/planObjects";
import { withoutEmptyValues } from "../../../base/kubernetes/emptyValues";
import { waitForKey } from "./objectAnnotations";
import { withUpdateWait } from "./operatorUpdates";

/** An object of a plan, of any kind. `apiextensions.CustomResource` gives the kinds of `v1` a wrong type. */
export class PlannedResource extends pulumi.CustomResource {
  public constructor(prefix: string, object: PlannedObject, opts: pulumi.CustomResourceOptions) {
    const { apiVersion, kind, metadata } = object;
    const name = `${prefix}-${qualifiedName(metadata)}`;
    const isAwaited = metadata.annotations?.[waitForKey] !== undefined;
    const options = isAwaited
      ? withUpdateWait(name, { apiVersion, kind, ...metadata }, opts)
      : opts;
    const inputs = /^(apps|batch)\//.test(apiVersion) ? withoutEmptyValues(object) : object;
    super(`kubernetes:${apiVersion === "v1" ? "core/v1" : apiVersion}:${kind}`, name, inputs, {
      ...options,
      ...(isKept(object) && { retainOnDelete: true }),
    });
  }
}
