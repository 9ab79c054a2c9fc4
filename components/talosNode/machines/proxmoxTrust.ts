import * as pulumi from "@pulumi/pulumi";
import { hasEngine, isInline } from "../../../base/pulumi/run";
import { RunError } from "../../../base/pulumi/runError";
import { isSimulated } from "../../../config/run/simulatedRun";
import { projectDirectory } from "../../../base/root";
import { shellQuote } from "../../../base/shell";
import {
  insecureVariables,
  providerTrusts,
  rootsFile,
  writeRoots,
} from "../../../config/model/network/providerTrust";
import { warn } from "../../../config/problems/wording";
import type { Settings } from "../../../config/sections/settings";

/**
 * The program cannot change the environment of a provider. The commands set it, and plain Pulumi needs the printed line.
 *
 * @throws RunError if the provider would not verify Proxmox VE as the settings state
 */
export function requireProviderTrust({ ca, insecure }: Settings["sites"]["home"]["proxmox"]): void {
  if (insecure || !hasEngine() || isSimulated()) return;
  const { env } = process;
  const variable = insecureVariables.find((name) => ["true", "1"].includes(env[name] ?? ""));
  if (variable !== undefined) {
    throw new RunError(
      `${variable}: expected no value, got "${env[variable]}", with which the provider sends its token to whoever answers. Fix: unset ${variable}`,
    );
  }
  if (ca === undefined || providerTrusts(ca, env)) return;
  const file = writeRoots(rootsFile(projectDirectory(), pulumi.getStack()), ca, env);
  // A pipeline sets the variable before the file exists.
  if (providerTrusts(ca, env)) return;
  const problem = `SSL_CERT_FILE: expected a file with the root of Proxmox VE, got ${env["SSL_CERT_FILE"] ?? "no value"}. The provider has no other setting for it`;
  // The engine of an inline program can have other variables than this process.
  if (isInline()) void warn(`${problem}. Fix: set it to ${file} in 'envVars' of the workspace`);
  else throw new RunError(`${problem}. Fix:\n  export SSL_CERT_FILE=${shellQuote(file)}`);
}
