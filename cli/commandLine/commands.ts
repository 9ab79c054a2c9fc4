import type { GroupDefinition } from "../base/command/definition";
import { appCommands } from "../commands/app/definition";
import { backupCommands } from "../commands/backup/definition";
import { completionCommand } from "../commands/completion/definition";
import { credentialsCommand } from "../commands/credentials/definition";
import { destroyCommand } from "../commands/destroy/definition";
import { doctorCommand } from "../commands/doctor/definition";
import { featureCommands } from "../commands/feature/shortNames";
import { importCommand } from "../commands/import/definition";
import { initCommand } from "../commands/init/definition";
import { labCommands } from "../commands/lab/definition";
import { mapCommand } from "../commands/map/definition";
import { nodeAddCommand, nodeGroup } from "../commands/node/definition";
import { outdatedCommand } from "../commands/outdated/definition";
import { planGuardCommand } from "../commands/plan-guard/definition";
import { previewCommand } from "../commands/preview/definition";
import { recoverCommand } from "../commands/recover/definition";
import { renderCommand } from "../commands/render/definition";
import { replaceNodeCommand } from "../commands/replace-node/definition";
import { restoreCommand } from "../commands/restore/definition";
import { secretCommands } from "../commands/secret/definition";
import { sheetCommand } from "../commands/sheet/definition";
import { stateCommands } from "../commands/state/definition";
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
  ...labCommands,
  mapCommand,
  doctorCommand,
  verifyCommand,
  ...backupCommands,
  ...secretCommands,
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
  ...stateCommands,
  sheetCommand,
  ...appCommands,
  ...featureCommands,
  toolsCommand,
  completionCommand,
];
