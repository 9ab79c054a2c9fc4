import type { Platform } from "../platform";
import { certificateAuthority } from "./common/certificateAuthority";
import type { Check, PartialSettings } from "./common/check";
import { endpoints } from "./common/endpoints";
import { dnsDatabase } from "./dns/database";
import { gatewayHostnames } from "./dns/gatewayHostnames";
import { dnsNameServers } from "./dns/nameServers";
import { ownNames } from "./dns/ownNames";
import { dnsProvider } from "./dns/provider";
import { dnsRecords } from "./dns/records";
import { tenantHostnames } from "./dns/tenantHostnames";
import { uniqueValues } from "./input/uniqueValues";
import { addresses } from "./network/addresses";
import { adminNetworks } from "./network/adminNetworks";
import { clusterNetworks } from "./network/clusterNetworks";
import { entryReachability } from "./network/entryReachability";
import { gatewayAnnouncement } from "./network/gatewayAnnouncement";
import { gatewayEntry } from "./network/gatewayEntry";
import { homeLan } from "./network/homeLan";
import { mtu } from "./network/mtu";
import { hostBits, overlappingNetworks } from "./network/networks";
import { ownDiscovery } from "./network/ownDiscovery";
import { privateServers } from "./network/privateServers";
import { publicAddresses } from "./network/publicAddresses";
import { publishedPorts } from "./network/publishedPorts";
import { addedWorkers } from "./nodes/addedWorkers";
import { bootablePatches } from "./nodes/bootablePatches";
import { apiEndpointNode, controlPlanes, hostMajority, workloadNodes } from "./nodes/controlPlanes";
import { extensions } from "./nodes/extensions";
import { gpu } from "./nodes/gpu";
import { machines } from "./nodes/machines";
import { ownedPatchFields } from "./nodes/ownedFields";
import { placementGroup } from "./nodes/placementGroup";
import { proxmoxHa } from "./nodes/proxmoxHa";
import { quorumMembers } from "./nodes/quorumMembers";
import { reservedVmId } from "./nodes/reservedVmId";
import { siteSettings } from "./nodes/siteSettings";
import { talosPatches } from "./nodes/talosPatches";
import { timeouts } from "./nodes/timeouts";
import { versions } from "./nodes/versions";
import { externalVault } from "./services/externalVault";
import { helmValues } from "./services/helmValues";
import { inference } from "./services/inference";
import { newClusterNeeds } from "./services/newClusterNeeds";
import { vault } from "./services/vault";
import { memoryCapacity } from "./sizing/capacity";
import { podCount } from "./sizing/podCount";
import { serverLocations } from "./sizing/serverLocations";
import { backupBuckets } from "./storage/backupBuckets";
import { hetznerVolumes } from "./storage/hetznerVolumes";
import { localPathSize } from "./storage/localPathSize";
import { shares } from "./storage/shares";
import { clientNetworks } from "./network/clientNetworks";
import { machineRoom } from "./storage/machineRoom";

const inOrder: readonly Check[] = [
  addedWorkers,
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
  inference,
  clientNetworks,
  shares,
  machineRoom,
  hetznerVolumes,
  ownNames,
  backupBuckets,
  privateServers,
  ownDiscovery,
  entryReachability,
];

type CheckedPlatform = Pick<Platform, "checks" | "appReader">;

/** The settings that a check gets. In the copy, an absent `sites.home` or `proxmox` is undefined: see `absentKeys.ts`. */
export function forChecks(
  settings: PartialSettings,
  { appReader }: CheckedPlatform,
): PartialSettings {
  const sites = settings.sites && { ...settings.sites };
  const home = sites?.home && { home: { ...sites.home } };
  return { ...settings, sites: sites && { ...sites, ...home }, appReader };
}

/** All checks of the core and of a platform, in the order of their problems in the error message. */
export const checksWith = (platform: CheckedPlatform): readonly Check[] =>
  inOrder
    .flatMap((check) => [check, ...(platform.checks.get(check) ?? [])])
    .map((check) => (settings, written) => check(forChecks(settings, platform), written));
