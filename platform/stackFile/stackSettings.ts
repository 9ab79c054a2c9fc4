import { z } from "zod";
import { judgeFindings, type Judging } from "../../config/checks/common/judgeFindings";
import { withComponents } from "../../config/model/cluster/createdComponents";
import { ConfigError } from "../../config/problems/configError";
import { withDeployedDatabases } from "../../migrations/platform/databases";
import type { ReadState } from "../../base/pulumi/cli";
import { encryptedPaths } from "./encryptedSettings";
import type { Features } from "../plans/feature";
import { withFilesBeside } from "../../config/file/filesBeside";
import { textFix } from "../../config/problems/fix";
import type { Problem } from "../../config/problems/problem";
import { projectDirectory } from "../../base/root";
import type { Settings } from "../../config/sections/settings";
import { StackFileError } from "./stackFile";
import { sharedStackFile } from "./stackText";
import { validate } from "../settings/validate";
import { joinFileProblems } from "./renamedKeys";

const notDecrypted = (path: string): Problem => ({
  path,
  message: "expected a readable value, got an encrypted one that was not decrypted",
  ...textFix("run 'pulumi login' and set PULUMI_CONFIG_PASSPHRASE, as for a deployment"),
});

/**
 * Parses and validates the settings in the text of a stack file, without Pulumi and without secrets.
 *
 * @param stack name for the commands in the error message
 * @param warn receives the problems that do not stop a command
 * @param directory of the stack file, for the files beside it
 * @param features default: the sections of features are invalid
 * @param readState default: the stack is new
 * @param judging default: a deployment
 * @throws ConfigError with all problems of the file
 */
export function parseSettings(
  text: string,
  stack?: string,
  warn: (message: string, problem: Problem) => void = () => undefined,
  directory: string = projectDirectory(),
  features?: Features,
  readState: ReadState = () => [],
  judging: Judging = {},
): Settings {
  const file = sharedStackFile(text, features);
  // The program has checked its settings itself, and its later workers are missing here.
  if (file.program?.failure !== undefined) throw new StackFileError(file.program.failure);
  const { sections, findings, locate } = withFilesBeside(directory, file.sections);
  const deployed =
    features === undefined ? sections : withDeployedDatabases(sections, readState).sections;
  const { settings, problems, warnings } = validate(deployed, features, {
    readState,
    addedWorkers: file.program?.workers,
    ...judging,
  });
  const encrypted = encryptedPaths(file).map((path) => z.core.toDotPath(path));
  const causes = new Set(
    problems.map(
      (problem) => encrypted.find((path) => `${problem.path}.`.startsWith(`${path}.`)) ?? problem,
    ),
  );
  const found = [...causes].map((cause) =>
    typeof cause === "string" ? notDecrypted(cause) : cause,
  );
  const all = [...found, ...judgeFindings(findings, judging), ...warnings];
  const errors = joinFileProblems(locate(all), { stack, file }, warn);
  if (settings === undefined || errors.length > 0) throw new ConfigError(errors, stack, file);
  return file.program ? withComponents(settings, file.program.components) : settings;
}

export function printWarning(message: string): void {
  console.warn(`warning: ${message}`);
}
