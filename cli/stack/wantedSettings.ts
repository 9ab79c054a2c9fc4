import { isPassedFinding, withoutDeployment } from "../../config/checks/common/judgeFindings";
import { notesWithoutState } from "../../migrations/platform/databases";
import type { ReadState } from "../../base/pulumi/cli";
import { decryptSettings } from "../../platform/stackFile/encryptedSettings";
import type { Settings } from "../../config/sections/settings";
import { parseSettings } from "../../platform/stackFile/stackSettings";
import { parseStackFile } from "../../platform/stackFile/stackText";
import { features } from "../../platform/features";
import { readStack } from "./readStack";

/** What the stack file states. */
export interface Wanted {
  readonly stack: string;
  readonly settings: Settings;
  /** Another reading of the stack file, which holds if the cluster has no PostgreSQL. */
  readonly withoutPostgres?: Settings | undefined;
  /** A warning for each finding at which `hybrid up` would stop. */
  readonly findings?: readonly string[];
  /** `hybrid up` has just run, so it would change nothing. */
  readonly isDeployed?: true;
  /** The project has the plan of a restore that has not ended. */
  readonly isRestoring?: boolean;
}

/**
 * Reads a stack file without its other warnings, and without the state, whose backend can be at home. A file with an
 * entry of `notesWithoutState` has two readings.
 *
 * @throws ConfigError if neither is valid
 */
export function wantedOf(directory: string, stack: string): Wanted {
  const text = decryptSettings(directory, stack, readStack(directory, stack).text, features);
  const read = (readState: ReadState) => {
    const findings: string[] = [];
    const settings = parseSettings(
      text,
      stack,
      (message, problem) => isPassedFinding(problem) && findings.push(message),
      directory,
      features,
      readState,
      withoutDeployment,
    );
    return { settings, findings };
  };
  const dependsOnState = notesWithoutState(parseStackFile(text, features).sections).length > 0;
  if (!dependsOnState) return { stack, ...read(() => []) };
  const valid = (readState: ReadState): ReturnType<typeof read> | undefined => {
    try {
      return read(readState);
    } catch {
      return undefined;
    }
  };
  const withoutPostgres = valid(() => undefined);
  const wanted = valid(() => []) ?? withoutPostgres ?? read(() => []);
  // The other reading can lack the memory for a PostgreSQL that the cluster does not have.
  const { findings } = withoutPostgres ?? wanted;
  return { stack, settings: wanted.settings, withoutPostgres: withoutPostgres?.settings, findings };
}
