import path from "node:path";
import { type ReadState, stateReader } from "../../base/pulumi/cli";
import { decryptSettings } from "../../platform/stackFile/encryptedSettings";
import { refuseMisreadValues } from "../../platform/stackFile/rewriteGuard";
import { isPassedFinding } from "../../config/checks/common/judgeFindings";
import type { Settings } from "../../config/sections/settings";
import { parseSettings } from "../../platform/stackFile/stackSettings";
import { features } from "../../platform/features";
import type { StandingFinding } from "./findings";
import { readStack } from "./readStack";

const ignore = (): void => undefined;

export interface SettingsOptions {
  /** The engine runs next, which reports the warnings itself, and can rewrite the file. */
  readonly rewritesStackFile?: boolean | undefined;
  readonly warn?: (message: string) => void;
  readonly onFinding?: (finding: StandingFinding) => void;
  readonly readState?: ReadState;
}

/** The settings of a stack file. A finding is only a warning here. @throws ConfigError */
export function readSettings(
  directory: string,
  stack: string,
  options: SettingsOptions = {},
): Settings {
  const { rewritesStackFile, warn, onFinding, readState = stateReader(stack, directory) } = options;
  const { text: written, program } = readStack(directory, stack);
  if (rewritesStackFile && program === undefined) {
    refuseMisreadValues(path.join(directory, `Pulumi.${stack}.yaml`), stack, ignore, features);
  }
  return parseSettings(
    decryptSettings(directory, stack, written, features),
    stack,
    (text, problem) => {
      if (isPassedFinding(problem)) onFinding?.({ problem, text });
      if (!rewritesStackFile) warn?.(text);
    },
    directory,
    features,
    readState,
    { goesOn: true },
  );
}
