import { addresses } from "./network/addresses";
import { adminNetworks } from "./network/adminNetworks";
import { backupBuckets } from "./storage/backupBuckets";
import { memoryCapacity } from "./sizing/capacity";
import { certificateAuthority } from "./common/certificateAuthority";
import type { Check, PartialSettings } from "./common/check";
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
import { gatewayAnnouncement } from "./network/gatewayAnnouncement";
import { gatewayEntry } from "./network/gatewayEntry";
import { gatewayHostnames } from "./dns/gatewayHostnames";
import { gpu } from "./nodes/gpu";
import { helmValues } from "./services/helmValues";
import { homeLan } from "./network/homeLan";
import { inference } from "./services/inference";
import { localPathSize } from "./storage/localPathSize";
import { machines } from "./nodes/machines";
import { mtu } from "./network/mtu";
import { hostBits, overlappingNetworks } from "./network/networks";
import { placementGroup } from "./nodes/placementGroup";
import { podCount } from "./sizing/podCount";
import { privateServers } from "./network/privateServers";
import { proxmoxHa } from "./nodes/proxmoxHa";
import { publicAddresses } from "./network/publicAddresses";
import { publishedPorts } from "./network/publishedPorts";
import { quorumMembers } from "./nodes/quorumMembers";
import { reservedVmId } from "./nodes/reservedVmId";
import { serverLocations } from "./sizing/serverLocations";
import { hetznerVolumes } from "./storage/hetznerVolumes";
import { shares } from "./storage/shares";
import { siteSettings } from "./nodes/siteSettings";
import { ownNames } from "./dns/ownNames";
import { ownedPatchFields } from "./nodes/ownedFields";
import { newClusterNeeds } from "./services/newClusterNeeds";
import { ownDiscovery } from "./network/ownDiscovery";
import { talosPatches } from "./nodes/talosPatches";
import { tenantHostnames } from "./dns/tenantHostnames";
import { timeouts } from "./nodes/timeouts";
import { uniqueValues } from "./input/uniqueValues";
import { externalVault } from "./services/externalVault";
import { vault } from "./services/vault";
import { versions } from "./nodes/versions";
import type { Platform } from "../platform";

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
  inference,
  shares,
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
