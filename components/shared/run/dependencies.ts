import type * as pulumi from "@pulumi/pulumi";

/** Resources that a component needs before it creates its own. */
export interface Dependencies {
  readonly dependsOn?: readonly pulumi.Resource[];
}
