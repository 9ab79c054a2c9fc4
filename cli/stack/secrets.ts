import type { BackupSecretKey, SecretKey } from "../../config/names/coreSecrets";
import { backupSecretCommands, secretCommands } from "../../config/problems/secretFixes";
import { UnavailableError } from "../base/unavailableError";

/** The parts of the StackContext that give a secret. */
export interface SecretSource {
  readonly stack: string;
  readonly secrets: () => Promise<Readonly<Record<string, string>>>;
}

/** The command that sets a secret of the stack. */
export const setSecretCommand = (
  { stack }: Pick<SecretSource, "stack">,
  key: SecretKey | BackupSecretKey,
): string => `${{ ...secretCommands, ...backupSecretCommands }[key]} --stack ${stack}`;

/** A secret of the stack. @throws UnavailableError if it is not set */
export async function requireSecret(
  context: SecretSource,
  key: SecretKey | BackupSecretKey,
): Promise<string> {
  const value = (await context.secrets())[key]?.trim();
  if (value !== undefined && value !== "") return value;
  throw new UnavailableError(`${key} is not set`, setSecretCommand(context, key));
}
