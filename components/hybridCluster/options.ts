import * as pulumi from "@pulumi/pulumi";
import { guarded } from "../../config/problems/refusal";
import type { Settings } from "../../config/sections/settings";
import { withHelmValues } from "../shared/helm/charts";
import { annotateObjects } from "../shared/kubernetes/transformations";

/** The options of a component that stands beside a cluster, or is one. */
export function componentOptions(
  opts: pulumi.ComponentResourceOptions | undefined,
  helmValues: Settings["helmValues"],
): pulumi.ComponentResourceOptions {
  const transformations: pulumi.ResourceTransformation[] = [];
  // An owner's component in an inline program is older than the transformations of the stack.
  if (opts?.parent) transformations.push(annotateObjects);
  transformations.push(withHelmValues(helmValues));
  return guarded(pulumi.mergeOptions({ transformations }, opts));
}
