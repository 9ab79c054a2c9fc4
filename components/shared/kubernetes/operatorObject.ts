import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { withUpdateWait } from "./operatorUpdates";

interface OperatorObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  /** Undefined for cluster-scoped kinds. */
  readonly namespace?: string;
  readonly spec: object;
  /**
   * Condition for `pulumi.com/waitFor`, such as `condition=Ready` or `jsonpath={.status.phase}=Done`.
   * Without it, Pulumi does not wait for the operator.
   */
  readonly awaited?: string | undefined;
}

/** Creates a custom resource and waits until its operator reports the condition `awaited`. */
export function operatorObject(
  resourceName: string,
  { apiVersion, kind, name, namespace, spec, awaited }: OperatorObject,
  opts: pulumi.CustomResourceOptions,
): k8s.apiextensions.CustomResource {
  return new k8s.apiextensions.CustomResource(
    resourceName,
    {
      apiVersion,
      kind,
      metadata: {
        name,
        ...(namespace !== undefined && { namespace }),
        ...(awaited !== undefined && { annotations: { "pulumi.com/waitFor": awaited } }),
      },
      spec,
    },
    awaited === undefined
      ? opts
      : withUpdateWait(resourceName, { apiVersion, kind, name, namespace }, opts),
  );
}
