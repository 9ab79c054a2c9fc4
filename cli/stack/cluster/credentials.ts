import { chmodSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { administratorValidity } from "../../../components/certificates/validity";
import { PulumiCli } from "../../../config/pulumi/cli";
import { withFix } from "../../../config/pulumi/error";
import type { Settings } from "../../../config/schema";
import { loadSettings } from "../../../config/stackSettings";
import { features } from "../../../features";
import { filesFromState } from "./fromState";
import { loginFile, loginKubeconfig } from "./loginKubeconfig";

function writePrivateFile(file: string, text: string): void {
  writeFileSync(file, text, { mode: 0o600 });
  // `mode` applies to new files only.
  chmodSync(file, 0o600);
}

/**
 * Writes kubeconfig and talosconfig into a project, and the kubeconfig of the login if the stack has one.
 *
 * @returns the last day of their client certificates
 */
export async function writeCredentials(
  directory: string,
  stack: string,
  settings: Settings = loadSettings(directory, stack, features),
): Promise<string> {
  const now = new Date();
  const state = await new PulumiCli({ stack, explain: withFix }).decryptedState();
  const files = await filesFromState(stack, settings, state, now);
  writePrivateFile(path.join(directory, "kubeconfig"), files.kubeconfig);
  writePrivateFile(path.join(directory, "talosconfig"), files.talosconfig);
  const forPeople = loginKubeconfig(stack, settings, state);
  // That of another stack must not stay beside the new files.
  if (forPeople === undefined) rmSync(path.join(directory, loginFile), { force: true });
  else writeFileSync(path.join(directory, loginFile), forPeople);
  return administratorValidity(now).notAfter.toISOString().slice(0, 10);
}
