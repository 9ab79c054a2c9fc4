import { initCommand } from "../init/definition";
import { renderCommand } from "../render/definition";
import type { CommandDefinition, GroupDefinition } from "./definition";

/** Every command, in the order of the help. A group precedes its commands. */
export const commands: readonly (CommandDefinition | GroupDefinition)[] = [
  // The first cluster: init, then up.
  initCommand,

  // Operation.
  renderCommand,
];
