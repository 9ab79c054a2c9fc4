import { placeholderProblems } from "../../../config/checks/input/placeholders";
import { ConfigError } from "../../../config/problems/configError";
import type { ReadState } from "../../../base/pulumi/cli";
import type { Settings } from "../../../config/sections/settings";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { features } from "../../../platform/features";
import { validateMachineConfigs } from "../../deploy/render/machineConfigs";
import type { StackContext } from "../../stack/context";

interface PreviewKind {
  readonly isLive: boolean;
  /** An offline preview has no state. */
  readonly readState?: ReadState;
}

/** The settings of a stack file; undefined if it has problems, which the program reports. */
function validSettings(text: string, readState?: ReadState): Settings | undefined {
  try {
    return parseSettings(text, undefined, undefined, undefined, features, readState, {
      readState: readState ?? (() => undefined),
    });
  } catch (error) {
    if (error instanceof ConfigError) return undefined;
    throw error;
  }
}

function placeholderNote(settings: Settings): string | undefined {
  const paths = placeholderProblems(settings)
    .filter(({ isWarning }) => !isWarning)
    .map(({ path }) => `hybrid:${path}`);
  if (paths.length === 0) return undefined;
  return `before a deployment, replace the example values in ${paths.join(", ")}`;
}

/**
 * Checks what the engine cannot: the Talos provider validates no machine config in a preview, and the program
 * accepts example values while the vendors are simulated. Prints notes on standard error.
 *
 * @param text the stack file with its settings decrypted
 * @returns the settings; undefined if they have problems, which the program reports
 * @throws StackFileError if Talos rejects a machine config
 */
export async function checkBeforePreview(
  text: string,
  { stack, terminal }: Pick<StackContext, "stack" | "terminal">,
  { isLive, readState }: PreviewKind,
): Promise<Settings | undefined> {
  const settings = validSettings(text, readState);
  if (settings === undefined) return undefined;
  const notes = [
    await validateMachineConfigs(settings, stack),
    isLive ? undefined : placeholderNote(settings),
  ];
  for (const note of notes) if (note !== undefined) terminal.note(`note: ${note}`);
  return settings;
}
