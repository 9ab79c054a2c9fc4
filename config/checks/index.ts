import { databaseBackups } from "./applications/databaseWarnings";
import { addresses } from "./network/addresses";
import { adminNetworks } from "./network/adminNetworks";
import { appAttachments } from "./applications/attachments";
import { appConnectionTraps } from "./applications/connectionTraps";
import { appContainers } from "./applications/containers";
import { appExtensions } from "./applications/extensions";
import { appHardware } from "./applications/hardware";
import { databaseVolumes } from "./applications/databaseVolumes";
import { appHostnames } from "./applications/hostnames";
import { appImageTraps } from "./applications/imageTraps";
import { appLimits } from "./applications/limits";
import { appMounts } from "./applications/mounts";
import { appNames } from "./applications/names";
import { appPorts } from "./applications/ports";
import { appReferences } from "./applications/references";
import { apps } from "./applications/apps";
import { appServices } from "./applications/services";
import { appShares } from "./applications/shares";
import { appSites } from "./applications/sites";
import { appVersions } from "./applications/versions";
import { appVpn } from "./applications/vpn";
import { backupBuckets } from "./storage/backupBuckets";
import { memoryCapacity } from "./sizing/capacity";
import { certificateAuthority } from "./common/certificateAuthority";
import type { Check } from "./common/check";
import { clusterNetworks } from "./network/clusterNetworks";
import { apiEndpointNode, controlPlanes, hostMajority, workloadNodes } from "./nodes/controlPlanes";
import { dnsDatabase } from "./dns/database";
import { dnsNameServers } from "./dns/nameServers";
import { dnsProvider } from "./dns/provider";
import { dnsRecords } from "./dns/records";
import { endpoints } from "./common/endpoints";
import { entryReachability } from "./network/entryReachability";
import { bootablePatches } from "./nodes/bootablePatches";
import { extensions } from "./nodes/extensions";
import { externalApps } from "./applications/external";
import { gatewayAnnouncement } from "./network/gatewayAnnouncement";
import { gatewayEntry } from "./network/gatewayEntry";
import { gatewayHostnames } from "./dns/gatewayHostnames";
import { gpu } from "./nodes/gpu";
import { helmValues } from "./platform/helmValues";
import { homeAccess } from "./platform/homeAccess";
import { homeLan } from "./network/homeLan";
import { inference } from "./platform/inference";
import { localPathSize } from "./storage/localPathSize";
import { machineVolumes } from "./storage/machineVolumes";
import { machines } from "./nodes/machines";
import { mailFromVps } from "./network/mailFromVps";
import { mtu } from "./network/mtu";
import { hostBits, overlappingNetworks } from "./network/networks";
import { placementGroup } from "./nodes/placementGroup";
import { podCount } from "./sizing/podCount";
import { privateServers } from "./network/privateServers";
import { proxmoxHa } from "./nodes/proxmoxHa";
import { publicAddresses } from "./network/publicAddresses";
import { publishedPorts } from "./network/publishedPorts";
import { quorumMembers } from "./nodes/quorumMembers";
import { readyMade } from "./applications/readyMade";
import { readyMadeLimits } from "./applications/readyMadeLimits";
import { reservedVmId } from "./nodes/reservedVmId";
import { serverLocations } from "./sizing/serverLocations";
import { hetznerVolumes } from "./storage/hetznerVolumes";
import { shares } from "./storage/shares";
import { siteSettings } from "./nodes/siteSettings";
import { ownNames } from "./dns/ownNames";
import { smtp } from "./platform/smtp";
import { stoppedApps } from "./applications/stopped";
import { ownedPatchFields } from "./nodes/ownedFields";
import { newClusterNeeds } from "./platform/newClusterNeeds";
import { ownDiscovery } from "./network/ownDiscovery";
import { talosPatches } from "./nodes/talosPatches";
import { tenantHostnames } from "./dns/tenantHostnames";
import { timeouts } from "./nodes/timeouts";
import { uniqueValues } from "./input/uniqueValues";
import { unreadKeys } from "./input/unreadKeys";
import { externalVault } from "./platform/externalVault";
import { appSecretFiles } from "./applications/secretFiles";
import { vault } from "./platform/vault";
import { versions } from "./nodes/versions";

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
  bootablePatches,
  ownedPatchFields,
  helmValues,
  newClusterNeeds,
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
  hetznerVolumes,
  appExtensions,
  externalApps,
  stoppedApps,
  smtp,
  ownNames,
  appHardware,
  appVpn,
  appImageTraps,
  databaseVolumes,
  databaseBackups,
  appVersions,
  appConnectionTraps,
  mailFromVps,
  backupBuckets,
  privateServers,
  ownDiscovery,
  entryReachability,
];

/** In the copy, an absent `sites.home` or `proxmox` is undefined: see `absentKeys.ts`. */
const onCopy =
  (check: Check): Check =>
  (settings, written) => {
    const sites = settings.sites && { ...settings.sites };
    const home = sites?.home && { home: { ...sites.home } };
    return check({ ...settings, sites: sites && { ...sites, ...home } }, written);
  };

/** All checks of the stack file, in the order of their problems in the error message. */
export const checks: readonly Check[] = inOrder.map(onCopy);
