import path from "node:path";
import { type ReadState, stateReader } from "../../config/deployedDatabases";
import { decryptSettings } from "../../config/encryptedSettings";
import { refuseMisreadValues } from "../../config/rewriteGuard";
import type { Settings } from "../../config/schema";
import { readStackFile } from "../../config/stackFile";
import { parseSettings } from "../../config/stackSettings";
import { features } from "../../features";

const ignore = (): void => undefined;

/** @throws ConfigError */
export function readSettings(
  directory: string,
  stack: string,
  warn: (message: string) => void = ignore,
  readState: ReadState = stateReader(stack, directory),
): Settings {
  const text = decryptSettings(directory, stack, readStackFile(directory, stack), features);
  return parseSettings(text, stack, warn, directory, features, readState);
}

/** The settings for a run of the engine, which reports their warnings, and can rewrite the file. @throws ConfigError */
export function rewritableSettings(
  directory: string,
  stack: string,
  readState?: ReadState,
): Settings {
  // Names a missing or unreadable file.
  readStackFile(directory, stack);
  refuseMisreadValues(path.join(directory, `Pulumi.${stack}.yaml`), stack, ignore, features);
  return readSettings(directory, stack, ignore, readState);
}
