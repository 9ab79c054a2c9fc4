export {
  type InstallationSettings,
  type InstalledRelease,
  coreNamespaces,
  installedParts,
  namespaceOwners,
} from "../../../config/model/cluster/installedParts";
