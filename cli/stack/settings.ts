import path from "node:path";
import { checks, checksWithoutCapacity } from "../../config/checks";
import { tolerateAll, tolerateDeployed } from "../../config/checks/common/tolerance";
import { ConfigError, formatProblem } from "../../config/problems/configError";
import { type ReadState, stateReader } from "../../config/base/pulumi/cli";
import { decryptSettings } from "../../config/file/encryptedSettings";
import { refuseMisreadValues } from "../../config/file/rewriteGuard";
import type { Settings } from "../../config/sections/settings";
import { readStackFile } from "../../config/file/stackFile";
import { parseSettings } from "../../config/stackSettings";
import { features } from "../../features";

const ignore = (): void => undefined;

export interface SettingsOptions {
  /** The engine runs next, which reports the warnings itself, and can rewrite the file. */
  readonly rewritesStackFile?: boolean | undefined;
  readonly ignoresCapacity?: boolean | undefined;
  readonly deploysEdits?: boolean | undefined;
  readonly warn?: (message: string) => void;
  readonly readState?: ReadState;
}

/** The settings of a stack file. @throws ConfigError */
export function readSettings(
  directory: string,
  stack: string,
  options: SettingsOptions = {},
): Settings {
  const {
    rewritesStackFile,
    ignoresCapacity,
    deploysEdits,
    warn,
    readState = stateReader(stack, directory),
  } = options;
  const written = readStackFile(directory, stack);
  if (rewritesStackFile) {
    refuseMisreadValues(path.join(directory, `Pulumi.${stack}.yaml`), stack, ignore, features);
  }
  return parseSettings(
    decryptSettings(directory, stack, written, features),
    stack,
    rewritesStackFile ? ignore : warn,
    directory,
    features,
    readState,
    ignoresCapacity ? checksWithoutCapacity : checks,
    deploysEdits ? tolerateDeployed(readState) : tolerateAll,
  );
}

/** For a command that deploys a stack file in any case: a warning for each problem at which `hybrid up` would stop. */
export function undeployedFaults(
  directory: string,
  stack: string,
  readState: ReadState,
): readonly string[] {
  try {
    readSettings(directory, stack, { deploysEdits: true, readState });
    return [];
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    return error.problems.map((problem) => `warning: ${formatProblem(problem, stack)}`);
  }
}
