import { featureFile } from "../../../config/features/featureFile";
import { hasAccountAt, hasVendor } from "../../../config/planning/topology";
import type { Settings } from "../../../config/schema";
import type { Check } from "../checks/check";
import { addresses } from "./addresses";
import { appBackups } from "./appBackups";
import { copies } from "./backups";
import { bucket } from "./bucket";
import { certificates } from "./certificates";
import { clock } from "./clock";
import { hardware } from "./hardware";
import { hetznerTokens } from "./hetznerTokens";
import { lock } from "./lock";
import { machineDisks, machines } from "./machines";
import { pins } from "./pins";
import { placeholders } from "./placeholders";
import { prices } from "./prices";
import { proxmoxHosts } from "./proxmoxHosts";
import { proxmoxToken } from "./proxmoxToken";
import { reachability } from "./reachability";
import { secretsSet } from "./secretsSet";
import { space } from "./space";
import { stateBackup } from "./stateBackup";
import { support } from "./support";
import { versions } from "./versions";
import { orphanedDisks } from "./volumes";

/** The checks of the core in the order of the report. Each check follows the checks of its prerequisites. */
export const coreChecks: readonly Check[] = [
  versions,
  secretsSet,
  placeholders,
  hetznerTokens,
  addresses,
  proxmoxToken,
  proxmoxHosts,
  machines,
  machineDisks,
  hardware,
  space,
  clock,
  certificates,
  reachability,
  lock,
  stateBackup,
  bucket,
  copies,
  appBackups,
  prices,
  support,
  pins,
  orphanedDisks,
];

/**
 * The checks of the core for the vendors of the nodes, then those in `doctor.ts` of each enabled feature.
 *
 * @param sources the folder that contains `features`
 */
export const checksFor = (settings: Settings, sources?: string): readonly Check[] => [
  ...coreChecks
    .filter(({ site }) => site === undefined || hasAccountAt(settings, site))
    .filter(
      (check) =>
        ![machines, machineDisks, hardware].includes(check) || hasVendor(settings, "nobody"),
    ),
  ...(settings.features ?? []).flatMap(
    ({ key }) => (featureFile(key, "doctor", sources) as readonly Check[] | undefined) ?? [],
  ),
];
