import { rmSync } from "node:fs";
import path from "node:path";
import { administratorValidity } from "../../../components/shared/certificates/validity";
import { replaceFile } from "../../../base/replaceFile";
import type { StackContext } from "../context";
import { createKeysFolder, privateMode } from "../keysFolder";
import { credentialsFile } from "./credentialFiles";
import { filesFromState } from "./fromState";
import { loginFile, loginKubeconfig } from "./loginKubeconfig";

/**
 * Writes kubeconfig and talosconfig into `keys/` for the commands, and into the project for the owner. With a login,
 * it also writes the kubeconfig of that.
 *
 * @returns the last day of their client certificates
 */
export async function writeCredentials(
  context: Pick<StackContext, "directory" | "stack" | "settings" | "state">,
): Promise<string> {
  const { directory, stack, settings } = context;
  const now = new Date();
  const state = await context.state.decrypted();
  const files = await filesFromState(stack, settings, state, now);
  createKeysFolder(directory);
  for (const kind of ["kubeconfig", "talosconfig"] as const) {
    for (const name of [credentialsFile(stack, kind), kind])
      replaceFile(path.join(directory, name), files[kind], privateMode);
  }
  const forPeople = loginKubeconfig(stack, settings, state);
  // The login file of another stack must not stay beside the new files.
  if (forPeople === undefined) rmSync(path.join(directory, loginFile), { force: true });
  else replaceFile(path.join(directory, loginFile), forPeople);
  return administratorValidity(now).notAfter.toISOString().slice(0, 10);
}
