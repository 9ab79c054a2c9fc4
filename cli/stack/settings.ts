import path from "node:path";
import { checks, checksWithoutCapacity } from "../../config/checks";
import { type ReadState, stateReader } from "../../config/deployedDatabases";
import { decryptSettings } from "../../config/encryptedSettings";
import { refuseMisreadValues } from "../../config/rewriteGuard";
import type { Settings } from "../../config/schema";
import { readStackFile } from "../../config/stackFile";
import { parseSettings } from "../../config/stackSettings";
import { features } from "../../features";

const ignore = (): void => undefined;

export interface SettingsOptions {
  /** The engine runs next, which reports the warnings itself, and can rewrite the file. */
  readonly rewritesStackFile?: boolean | undefined;
  readonly ignoresCapacity?: boolean | undefined;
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
  );
}
