import { checksWithoutCapacity } from "../../config/checks";
import { isPassedFinding, withoutDeployment } from "../../config/checks/common/judgeFindings";
import { notesWithoutState } from "../../migrations/state/databases";
import type { ReadState } from "../../config/base/pulumi/cli";
import { decryptSettings } from "../../config/file/encryptedSettings";
import type { Settings } from "../../config/sections/settings";
import { readStackFile } from "../../config/file/stackFile";
import { parseSettings } from "../../config/stackSettings";
import { parseStackFile } from "../../config/file/stackText";
import { features } from "../../features";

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
 * Reads a stack file without its other warnings, and without the state, whose backend can be at home. Only the state knows
 * whether an old Gitea has kept its SQLite, so such a file has two readings.
 *
 * @throws ConfigError if neither is valid
 */
export function wantedOf(directory: string, stack: string): Wanted {
  const text = decryptSettings(directory, stack, readStackFile(directory, stack), features);
  const findings = new Set<string>();
  const parse = (readState: ReadState): Settings =>
    parseSettings(
      text,
      stack,
      (message, problem) => isPassedFinding(problem) && findings.add(message),
      directory,
      features,
      readState,
      checksWithoutCapacity,
      withoutDeployment,
    );
  const dependsOnState = notesWithoutState(parseStackFile(text, features).sections).length > 0;
  if (!dependsOnState) return { stack, settings: parse(() => []), findings: [...findings] };
  const valid = (readState: ReadState): Settings | undefined => {
    try {
      return parse(readState);
    } catch {
      return undefined;
    }
  };
  const withoutPostgres = valid(() => undefined);
  const settings = valid(() => []) ?? withoutPostgres ?? parse(() => []);
  return { stack, settings, withoutPostgres, findings: [...findings] };
}
