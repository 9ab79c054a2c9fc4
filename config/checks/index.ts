import { databaseBackups } from "../backups/databaseWarnings";
import { addresses } from "./addresses";
import { adminNetworks } from "./adminNetworks";
import { appAttachments } from "./appAttachments";
import { appConnectionTraps } from "./appConnectionTraps";
import { appContainers } from "./appContainers";
import { appExtensions } from "./appExtensions";
import { appHardware } from "./appHardware";
import { appHostnames } from "./appHostnames";
import { appImageTraps } from "./appImageTraps";
import { appLimits } from "./appLimits";
import { appMounts } from "./appMounts";
import { appNames } from "./appNames";
import { appPorts } from "./appPorts";
import { appReferences } from "./appReferences";
import { apps } from "./apps";
import { appServices } from "./appServices";
import { appShares } from "./appShares";
import { appSites } from "./appSites";
import { appVersions } from "./appVersions";
import { appVpn } from "./appVpn";
import { backupBuckets } from "./backupBuckets";
import { memoryCapacity } from "./capacity";
import { certificateAuthority } from "./certificateAuthority";
import type { Check } from "./check";
import { clusterNetworks } from "./clusterNetworks";
import { apiEndpointNode, controlPlanes, hostMajority, workloadNodes } from "./controlPlanes";
import { dnsDatabase } from "./dnsDatabase";
import { dnsNameServers } from "./dnsNameServers";
import { dnsProvider } from "./dnsProvider";
import { dnsRecords } from "./dnsRecords";
import { endpoints } from "./endpoints";
import { entryReachability } from "./entryReachability";
import { extensions } from "./extensions";
import { externalApps } from "./externalApps";
import { gatewayAnnouncement } from "./gatewayAnnouncement";
import { gatewayEntry } from "./gatewayEntry";
import { gatewayHostnames } from "./gatewayHostnames";
import { gpu } from "./gpu";
import { helmValues } from "./helmValues";
import { homeAccess } from "./homeAccess";
import { homeLan } from "./homeLan";
import { inference } from "./inference";
import { localPathSize } from "./localPathSize";
import { machineVolumes } from "./machineVolumes";
import { machines } from "./machines";
import { mailFromVps } from "./mailFromVps";
import { mtu } from "./mtu";
import { hostBits, overlappingNetworks } from "./networks";
import { placementGroup } from "./placementGroup";
import { podCount } from "./podCount";
import { privateServers } from "./privateServers";
import { proxmoxHa } from "./proxmoxHa";
import { publicAddresses } from "./publicAddresses";
import { publishedPorts } from "./publishedPorts";
import { quorumMembers } from "./quorumMembers";
import { readyMade } from "./readyMade";
import { readyMadeLimits } from "./readyMadeLimits";
import { reservedVmId } from "./reservedVmId";
import { serverLocations } from "./serverLocations";
import { shares } from "./shares";
import { siteSettings } from "./siteSettings";
import { ownNames } from "./ownNames";
import { smtp } from "./smtp";
import { stoppedApps } from "./stoppedApps";
import { talosPatches } from "./talosPatches";
import { tenantHostnames } from "./tenantHostnames";
import { timeouts } from "./timeouts";
import { uniqueValues } from "./uniqueValues";
import { unreadKeys } from "./unreadKeys";
import { externalVault } from "./externalVault";
import { appSecretFiles } from "./appSecretFiles";
import { vault } from "./vault";
import { versions } from "./versions";

const inOrder: readonly Check[] = [
  siteSettings,
  versions,
  timeouts,
  hostBits,
  overlappingNetworks,
  clusterNetworks,
  adminNetworks,
  publishedPorts,
  mtu,
  homeLan,
  endpoints,
  proxmoxHa,
  reservedVmId,
  extensions,
  talosPatches,
  helmValues,
  controlPlanes,
  apiEndpointNode,
  workloadNodes,
  hostMajority,
  placementGroup,
  uniqueValues,
  addresses,
  publicAddresses,
  serverLocations,
  machines,
  gpu,
  localPathSize,
  quorumMembers,
  memoryCapacity,
  podCount,
  gatewayEntry,
  gatewayAnnouncement,
  gatewayHostnames,
  tenantHostnames,
  certificateAuthority,
  dnsProvider,
  dnsNameServers,
  dnsRecords,
  dnsDatabase,
  vault,
  externalVault,
  appSecretFiles,
  inference,
  apps,
  appReferences,
  appContainers,
  readyMade,
  readyMadeLimits,
  unreadKeys,
  appSites,
  appHostnames,
  homeAccess,
  appNames,
  appPorts,
  shares,
  appServices,
  appShares,
  appMounts,
  appLimits,
  appAttachments,
  machineVolumes,
  appExtensions,
  externalApps,
  stoppedApps,
  smtp,
  ownNames,
  appHardware,
  appVpn,
  appImageTraps,
  databaseBackups,
  appVersions,
  appConnectionTraps,
  mailFromVps,
  backupBuckets,
  privateServers,
  entryReachability,
];

/** In the copy, an absent `sites.home` or `proxmox` is undefined: see `absentKeys.ts`. */
const onCopy =
  (check: Check): Check =>
  (settings) => {
    const sites = settings.sites && { ...settings.sites };
    const home = sites?.home && { home: { ...sites.home } };
    return check({ ...settings, sites: sites && { ...sites, ...home } });
  };

/** All checks of the stack file, in the order of their problems in the error message. */
export const checks: readonly Check[] = inOrder.map(onCopy);

/** For a command that deploys nothing, so that a full cluster does not stop it. */
export const checksWithoutCapacity: readonly Check[] = inOrder
  .filter((check) => check !== memoryCapacity)
  .map(onCopy);
