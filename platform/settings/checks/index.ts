import { databaseBackups } from "../../../config/checks/applications/databaseWarnings";
import { appAttachments } from "../../../config/checks/applications/attachments";
import { appConnectionTraps } from "../../../config/checks/applications/connectionTraps";
import { appContainers } from "../../../config/checks/applications/containers";
import { appExtensions } from "../../../config/checks/applications/extensions";
import { appHardware } from "../../../config/checks/applications/hardware";
import { databaseVolumes } from "../../../config/checks/applications/databaseVolumes";
import { appHostnames } from "../../../config/checks/applications/hostnames";
import { appImageTraps } from "../../../config/checks/applications/imageTraps";
import { appLimits } from "../../../config/checks/applications/limits";
import { appMounts } from "../../../config/checks/applications/mounts";
import { appNames } from "../../../config/checks/applications/names";
import { appPorts } from "../../../config/checks/applications/ports";
import { appReferences } from "../../../config/checks/applications/references";
import { apps } from "../../../config/checks/applications/apps";
import { appServices } from "../../../config/checks/applications/services";
import { appShares } from "../../../config/checks/applications/shares";
import { appSites } from "../../../config/checks/applications/sites";
import { appVersions } from "../../../config/checks/applications/versions";
import { appVpn } from "../../../config/checks/applications/vpn";
import type { Check } from "../../../config/checks/common/check";
import { externalApps } from "../../../config/checks/applications/external";
import { homeAccess } from "../../../config/checks/platform/homeAccess";
import { inference } from "../../../config/checks/platform/inference";
import { machineVolumes } from "../../../config/checks/storage/machineVolumes";
import { mailFromVps } from "../../../config/checks/network/mailFromVps";
import { readyMade } from "../../../config/checks/applications/readyMade";
import { readyMadeLimits } from "../../../config/checks/applications/readyMadeLimits";
import { hetznerVolumes } from "../../../config/checks/storage/hetznerVolumes";
import { shares } from "../../../config/checks/storage/shares";
import { ownNames } from "../../../config/checks/dns/ownNames";
import { smtp } from "../../../config/checks/platform/smtp";
import { stoppedApps } from "../../../config/checks/applications/stopped";
import { unreadKeys } from "../../../config/checks/input/unreadKeys";
import { externalVault } from "../../../config/checks/platform/externalVault";
import { appSecretFiles } from "../../../config/checks/applications/secretFiles";

/** The checks of the platform's sections. Each list runs after the check of the core that is its key. */
export const platformChecks: ReadonlyMap<Check, readonly Check[]> = new Map([
  [externalVault, [appSecretFiles]],
  [
    inference,
    [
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
    ],
  ],
  [shares, [appServices, appShares, appMounts, appLimits, appAttachments, machineVolumes]],
  [hetznerVolumes, [appExtensions, externalApps, stoppedApps, smtp]],
  [
    ownNames,
    [
      appHardware,
      appVpn,
      appImageTraps,
      databaseVolumes,
      databaseBackups,
      appVersions,
      appConnectionTraps,
      mailFromVps,
    ],
  ],
]);
