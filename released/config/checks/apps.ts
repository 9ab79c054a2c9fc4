import { coreNamespaces } from "../../../config/model/cluster/installedParts";

export * from "../../../config/checks/applications/apps";

/** Every namespace that the core can create. A stack reserves only those of `namespaceOwners`. */
export const reservedNamespaces: ReadonlySet<string> = new Set(coreNamespaces);
