import {
  backupSecretCommands,
  type BackupSecretKey,
  secretCommands,
  type SecretKey,
} from "../../config/secrets";
import type { StackContext } from "./context";
import { UnavailableError } from "../base/unavailableError";

/** The command that sets a secret of the stack. */
export const setSecretCommand = (
  { stack }: Pick<StackContext, "stack">,
  key: SecretKey | BackupSecretKey,
): string => `${{ ...secretCommands, ...backupSecretCommands }[key]} --stack ${stack}`;

/** A secret of the stack. @throws UnavailableError if it is not set */
export async function requireSecret(
  context: Pick<StackContext, "stack" | "secrets">,
  key: SecretKey | BackupSecretKey,
): Promise<string> {
  const value = (await context.secrets())[key]?.trim();
  if (value !== undefined && value !== "") return value;
  throw new UnavailableError(`${key} is not set`, setSecretCommand(context, key));
}
