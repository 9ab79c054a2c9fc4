import { featureFile } from "../../../platform/plans/featureFile";
import { hasAccountAt, hasVendor } from "../../../config/model/nodes/topology";
import type { Settings } from "../../../config/sections/settings";
import type { Check } from "../checks/check";
import { addresses } from "./addresses";
import { appBackups } from "./appBackups";
import { attachments } from "./attachments";
import { copies } from "./backups";
import { bucket } from "./bucket";
import { certificates } from "./certificates";
import { clock } from "./clock";
import { hardware } from "./hardware";
import { hetznerTokens } from "./hetznerTokens";
import { iommuGroups } from "./iommuGroups";
import { lock } from "./lock";
import { type AskMachines, askMachines, machineDisks, machines } from "./machines";
import { pins } from "./pins";
import { placeholders } from "./placeholders";
import { prices } from "./prices";
import { programFiles } from "./programFiles";
import { proxmoxHosts } from "./proxmoxHosts";
import { proxmoxToken } from "./proxmoxToken";
import { reachability } from "./reachability";
import { secretsSet } from "./secretsSet";
import { space } from "./space";
import { stateBackup } from "./stateBackup";
import { support } from "./support";
import { versions } from "./versions";
import { orphanedDisks, reservedGuest } from "./volumes";

/** The checks of existing machines. They share one answer of each, so they serve one run. */
function machineChecks(): readonly Check[] {
  let answers: ReturnType<AskMachines> | undefined;
  const ask: AskMachines = (context) => (answers ??= askMachines(context));
  return [machines(ask), machineDisks(ask), hardware(ask)];
}

/** The checks of the core in the order of the report. Each check follows the checks of its prerequisites. */
export const coreChecks = (hasMachines = true): readonly Check[] => [
  versions,
  secretsSet,
  placeholders,
  hetznerTokens,
  addresses,
  proxmoxToken,
  proxmoxHosts,
  iommuGroups,
  ...(hasMachines ? machineChecks() : []),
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
  attachments,
  reservedGuest,
];

/**
 * The checks of the core for the vendors of the nodes, then those in `doctor.ts` of each enabled feature.
 *
 * @param sources the folder that contains `features`
 */
export const checksFor = (settings: Settings, sources?: string): readonly Check[] => [
  ...coreChecks(hasVendor(settings, "nobody")).filter(
    ({ site }) => site === undefined || hasAccountAt(settings, site),
  ),
  ...(settings.components === undefined ? [] : [programFiles]),
  ...(settings.features ?? []).flatMap(
    ({ key }) => (featureFile(key, "doctor", sources) as readonly Check[] | undefined) ?? [],
  ),
];
