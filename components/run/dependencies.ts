import type * as pulumi from "@pulumi/pulumi";

/** Resources that a component needs before it creates its own. */
export interface Dependencies {
  readonly dependsOn?: readonly pulumi.Resource[];
  /** @deprecated Use `dependsOn`. */
  readonly after?: readonly pulumi.Resource[];
}

export const dependenciesOf = ({
  dependsOn = [],
  // oxlint-disable-next-line typescript/no-deprecated
  after = [],
}: Dependencies): readonly pulumi.Resource[] => [...dependsOn, ...after];
