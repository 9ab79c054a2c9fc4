import { renderCommand } from "../render/definition";
import type { CommandDefinition, GroupDefinition } from "./definition";

/** Every command, in the order of the help. A group precedes its commands. */
export const commands: readonly (CommandDefinition | GroupDefinition)[] = [
  // The first cluster: init, then up.

  // Operation.
  renderCommand,
];
