import path from "node:path";
import { stateReader } from "../../config/deployedDatabases";
import { decryptSettings } from "../../config/encryptedSettings";
import { refuseMisreadValues } from "../../config/rewriteGuard";
import type { Settings } from "../../config/schema";
import { readStackFile } from "../../config/stackFile";
import { parseSettings } from "../../config/stackSettings";
import { features } from "../../features";

/** The settings of a stack. The preview reports their warnings. @throws ConfigError */
export function settingsOf(directory: string, stack: string): Settings {
  const written = readStackFile(directory, stack);
  const ignore = (): void => undefined;
  refuseMisreadValues(path.join(directory, `Pulumi.${stack}.yaml`), stack, ignore, features);
  const text = decryptSettings(directory, stack, written, features);
  return parseSettings(text, stack, ignore, directory, features, stateReader(stack, directory));
}
