import { stateReader } from "../../base/pulumi/cli";
import { decryptSettings } from "../../platform/stackFile/encryptedSettings";
import { readStackFile } from "../../platform/stackFile/stackFile";
import type { Features } from "../../platform/plans/feature";
import type { Settings } from "../../config/sections/settings";
import { parseSettings, printWarning } from "../../platform/stackFile/stackSettings";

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
