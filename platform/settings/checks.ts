import type { Check } from "../../config/checks/common/check";
import { ownNames } from "../../config/checks/dns/ownNames";
import { externalVault } from "../../config/checks/services/externalVault";
import { inference } from "../../config/checks/services/inference";
import { hetznerVolumes } from "../../config/checks/storage/hetznerVolumes";
import { shares } from "../../config/checks/storage/shares";
import { apps } from "../apps/checks/apps";
import { appAttachments } from "../apps/checks/attachments";
import { appConnectionTraps } from "../apps/checks/connectionTraps";
import { appContainers } from "../apps/checks/containers";
import { databaseVolumes } from "../apps/checks/databaseVolumes";
import { databaseBackups } from "../apps/checks/databaseWarnings";
import { appExtensions } from "../apps/checks/extensions";
import { externalApps } from "../apps/checks/external";
import { appHardware } from "../apps/checks/hardware";
import { appHostnames } from "../apps/checks/hostnames";
import { appImageTraps } from "../apps/checks/imageTraps";
import { appLimits } from "../apps/checks/limits";
import { machineVolumes } from "../apps/checks/machineVolumes";
import { appMounts } from "../apps/checks/mounts";
import { appNames } from "../apps/checks/names";
import { appPorts } from "../apps/checks/ports";
import { readyMade } from "../apps/checks/readyMade";
import { readyMadeLimits } from "../apps/checks/readyMadeLimits";
import { appReferences } from "../apps/checks/references";
import { appSecretFiles } from "../apps/checks/secretFiles";
import { appServices } from "../apps/checks/services";
import { appShares } from "../apps/checks/shares";
import { appSites } from "../apps/checks/sites";
import { stoppedApps } from "../apps/checks/stopped";
import { unreadKeys } from "../apps/checks/unreadKeys";
import { appVersions } from "../apps/checks/versions";
import { appVpn } from "../apps/checks/vpn";
import { homeAccess } from "../homeAccess/check";
import { smtp } from "../mail/check";
import { mailFromVps } from "../mail/mailFromVps";
import { clientNetworks } from "../../config/checks/network/clientNetworks";
import { machineRoom } from "../../config/checks/storage/machineRoom";

/**
 * The checks of the platform's sections. Each list runs after the check of the core that is its key.
 * None may find a problem in settings without such a section: a cluster then runs only the checks of the core.
 */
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
    ],
  ],
  [clientNetworks, [homeAccess, appNames, appPorts]],
  [shares, [appServices, appShares, appMounts, appLimits, appAttachments]],
  [machineRoom, [machineVolumes]],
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
