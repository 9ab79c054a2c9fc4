import { resourceType } from "../../../base/pulumi/resourceTypes";

/**
 * Whether the creation of a node's server or VM has failed halfway. Such a machine has no machine config and no
 * data. A failed update also leaves `initErrors`, which the plugins start with "updating".
 */
export const isFailedCreation = (urn: string, initErrors: readonly string[] = []): boolean =>
  [resourceType.server, resourceType.homeVm].some((type) =>
    urn.includes(`${resourceType.talosNode}$${type}::`),
  ) && initErrors.some((error) => error.startsWith("creating "));
