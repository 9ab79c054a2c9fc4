import type { GroupDefinition } from "../base/command/definition";
import {
  appBackupCommand,
  appBackupsCommand,
  appGroup,
  appRestoreCommand,
} from "../commands/app/backup/definition";
import { appCopyCommand } from "../commands/app/copy/definition";
import {
  appLogsCommand,
  appPasswordCommand,
  appRestartCommand,
  appShellCommand,
} from "../commands/app/definition";
import { appPurgeCommand } from "../commands/app/purge/definition";
import { appUpdateCommand } from "../commands/app/update/definition";
import { backupCommand, backupsCommand } from "../commands/backup/definition";
import { completionCommand } from "../commands/completion/definition";
import { credentialsCommand } from "../commands/credentials/definition";
import { destroyCommand } from "../commands/destroy/definition";
import { doctorCommand } from "../commands/doctor/definition";
import { featureCommand } from "../commands/feature/definition";
import { featureCommands } from "../commands/feature/shortNames";
import { importCommand } from "../commands/import/definition";
import { initCommand } from "../commands/init/definition";
import { labCommand, labDownCommand } from "../commands/lab/definition";
import { mapCommand } from "../commands/map/definition";
import { nodeAddCommand, nodeGroup } from "../commands/node/definition";
import { outdatedCommand } from "../commands/outdated/definition";
import { planGuardCommand } from "../commands/plan-guard/definition";
import { previewCommand } from "../commands/preview/definition";
import { recoverCommand } from "../commands/recover/definition";
import { renderCommand } from "../commands/render/definition";
import { replaceNodeCommand } from "../commands/replace-node/definition";
import { restoreCommand } from "../commands/restore/definition";
import {
  secretGenerateCommand,
  secretGroup,
  secretListCommand,
  secretSetCommand,
} from "../commands/secret/definition";
import { sheetCommand } from "../commands/sheet/definition";
import {
  stateBackupCommand,
  stateBackupsCommand,
  stateFetchCommand,
  stateForgetHomeCommand,
  stateGroup,
  stateRestoreCommand,
} from "../commands/state/definition";
import { statusCommand } from "../commands/status/definition";
import { toolsCommand } from "../commands/tools/definition";
import { upCommand } from "../commands/up/definition";
import { upgradeCommand } from "../commands/upgrade/definition";
import { verifyCommand } from "../commands/verify/definition";
import type { Command } from "../stack/command";

/** Every command, in the order of the help. A group precedes its commands. */
export const commands: readonly (Command | GroupDefinition)[] = [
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
  nodeGroup,
  nodeAddCommand,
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
  appUpdateCommand,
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
