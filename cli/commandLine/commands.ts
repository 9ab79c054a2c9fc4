import {
  appLogsCommand,
  appPasswordCommand,
  appRestartCommand,
  appShellCommand,
} from "../app/definition";
import {
  appBackupCommand,
  appBackupsCommand,
  appGroup,
  appRestoreCommand,
} from "../appBackups/definition";
import { appCopyCommand } from "../appCopy/definition";
import {
  stateBackupCommand,
  stateBackupsCommand,
  stateFetchCommand,
  stateForgetHomeCommand,
  stateGroup,
  stateRestoreCommand,
} from "../backup/definition";
import { backupCommand, backupsCommand } from "../backups/definition";
import { completionCommand } from "../completion/definition";
import { credentialsCommand } from "../credentials/definition";
import { destroyCommand } from "../destroy/definition";
import { doctorCommand } from "../doctor/definition";
import { featureCommand } from "../feature/definition";
import { featureCommands } from "../feature/shortNames";
import { importCommand } from "../import/definition";
import { initCommand } from "../init/definition";
import { labCommand, labDownCommand } from "../lab/definition";
import { mapCommand } from "../map/definition";
import { outdatedCommand } from "../outdated/definition";
import { planGuardCommand } from "../planGuard/definition";
import { previewCommand } from "../preview/definition";
import { appPurgeCommand } from "../purge/definition";
import { recoverCommand } from "../recover/definition";
import { renderCommand } from "../render/definition";
import { replaceNodeCommand } from "../replaceNode/definition";
import { restoreCommand } from "../restore/definition";
import {
  secretGenerateCommand,
  secretGroup,
  secretListCommand,
  secretSetCommand,
} from "../secret/definition";
import { sheetCommand } from "../sheet/definition";
import { statusCommand } from "../status/definition";
import { toolsCommand } from "../tools/definition";
import { upCommand } from "../up/definition";
import { upgradeCommand } from "../upgrade/definition";
import { verifyCommand } from "../verify/definition";
import type { CommandDefinition, GroupDefinition } from "./definition";

/** Every command, in the order of the help. A group precedes its commands. */
export const commands: readonly (CommandDefinition | GroupDefinition)[] = [
  // The first cluster: init, then up.
  initCommand,
  upCommand,

  // Operation.
  statusCommand,
  previewCommand,
  labCommand,
  labDownCommand,
  mapCommand,
  doctorCommand,
  verifyCommand,
  backupCommand,
  backupsCommand,
  secretGroup,
  secretListCommand,
  secretSetCommand,
  secretGenerateCommand,
  credentialsCommand,
  outdatedCommand,
  upgradeCommand,
  replaceNodeCommand,
  recoverCommand,
  restoreCommand,
  destroyCommand,
  importCommand,
  renderCommand,
  planGuardCommand,
  stateGroup,
  stateBackupCommand,
  stateBackupsCommand,
  stateFetchCommand,
  stateRestoreCommand,
  stateForgetHomeCommand,
  sheetCommand,
  appGroup,
  appLogsCommand,
  appShellCommand,
  appRestartCommand,
  appPasswordCommand,
  appBackupCommand,
  appBackupsCommand,
  appRestoreCommand,
  appCopyCommand,
  appPurgeCommand,
  ...featureCommands,
  featureCommand,
  toolsCommand,
  completionCommand,
];
