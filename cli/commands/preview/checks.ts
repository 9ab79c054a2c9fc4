// @lazyImports
import { placeholderProblems } from "../../../config/checks/input/placeholders";
import { ConfigError } from "../../../config/problems/configError";
import type { ReadState } from "../../../base/pulumi/cli";
import type { Settings } from "../../../config/sections/settings";
import { encryptedPaths } from "../../../platform/stackFile/encryptedSettings";
import { sharedStackFile } from "../../../platform/stackFile/stackText";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { features } from "../../../platform/features";
import { validateMachineConfigs } from "../../deploy/render/machineConfigs";
import type { StackContext } from "../../stack/context";

interface PreviewKind {
  readonly isLive: boolean;
  /** An offline preview has no state. */
  readonly readState?: ReadState;
  /** Options of `pulumi preview` replace values of the file. */
  readonly setsConfig?: boolean;
}

/**
 * Whether the program would certainly refuse the file too. A live one also reads the deployed versions, and the
 * state can decide a finding. A file without nodes can belong to a program with its settings in code.
 */
function isCertain({ problems }: ConfigError, text: string, kind: PreviewKind): boolean {
  const file = sharedStackFile(text, features);
  if (kind.setsConfig === true || !("nodes" in file.sections)) return false;
  const isAsInProgram = !kind.isLive && encryptedPaths(file).length === 0;
  return problems.some(
    ({ cause, finding }) => cause === "unknownKey" || (isAsInProgram && finding === undefined),
  );
}

/** The settings of a stack file; undefined if it has problems that only the program can judge. */
function validSettings(text: string, stack: string, kind: PreviewKind): Settings | undefined {
  const { readState } = kind;
  try {
    return parseSettings(text, stack, undefined, undefined, features, readState, {
      readState: readState ?? (() => undefined),
    });
  } catch (error) {
    if (error instanceof ConfigError && !isCertain(error, text, kind)) return undefined;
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
 * @returns the settings; undefined if they have problems that only the program can judge
 * @throws ConfigError for the other problems
 * @throws StackFileError if Talos rejects a machine config
 */
export async function checkBeforePreview(
  text: string,
  { stack, terminal }: Pick<StackContext, "stack" | "terminal">,
  kind: PreviewKind,
): Promise<Settings | undefined> {
  const settings = validSettings(text, stack, kind);
  if (settings === undefined) return undefined;
  const notes = [
    await validateMachineConfigs(settings, stack),
    kind.isLive ? undefined : placeholderNote(settings),
  ];
  for (const note of notes) if (note !== undefined) terminal.note(`note: ${note}`);
  return settings;
}
