import { stateReader } from "../../config/base/pulumi/cli";
import { decryptSettings } from "../../config/file/encryptedSettings";
import { readStackFile } from "../../config/file/stackFile";
import type { Features } from "../../config/model/features/feature";
import type { Settings } from "../../config/sections/settings";
import { parseSettings, printWarning } from "../../config/stackSettings";

/**
 * Reads, decrypts and validates the settings of a stack. Prints warnings on standard error.
 *
 * @param root directory of the stack files
 * @param features default: only the sections of the core are valid
 * @throws ConfigError with all problems of the file
 */
export const loadSettings = (root: string, stack: string, features?: Features): Settings =>
  parseSettings(
    decryptSettings(root, stack, readStackFile(root, stack), features),
    stack,
    printWarning,
    root,
    features,
    stateReader(stack, root),
    { goesOn: true },
  );
