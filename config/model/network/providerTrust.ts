import { readFileSync } from "node:fs";
import path from "node:path";
import { getCACertificates } from "node:tls";
import { replaceFile } from "../../../base/replaceFile";
import { certificatesIn } from "./trustedRoots";

/* The provider of Proxmox has no setting for a root certificate. It takes its trust from the environment of the engine. */

/** The provider accepts any certificate if one of them is true, also with `insecure: false`. */
export const insecureVariables = ["PROXMOX_VE_INSECURE", "PM_VE_INSECURE"] as const;

/** The roots that a Go program with this environment trusts, in PEM. */
function rootsOf({ SSL_CERT_FILE: file }: NodeJS.ProcessEnv): string {
  const system = getCACertificates("system");
  const roots = (system.length > 0 ? system : getCACertificates("bundled")).join("\n");
  try {
    return file ? `${readFileSync(file, "utf8")}\n${roots}` : roots;
  } catch {
    return roots;
  }
}

/** Whether a provider with this environment trusts each certificate of `ca`. */
export function providerTrusts(ca: string, env: NodeJS.ProcessEnv): boolean {
  const trusted = rootsOf(env).replaceAll(/\s/g, "");
  return certificatesIn(ca).every((root) => root && trusted.includes(root.raw.toString("base64")));
}

/** Writes `ca` and the roots that the environment trusts. @returns the value for SSL_CERT_FILE */
export function writeRoots(file: string, ca: string, env: NodeJS.ProcessEnv): string {
  // A former root in this file is no longer trusted.
  const isInUse = path.resolve(env["SSL_CERT_FILE"] ?? "") === file;
  const others = isInUse ? getCACertificates("bundled").join("\n") : rootsOf(env);
  replaceFile(file, [...certificatesIn(ca), others, ""].join("\n"));
  return file;
}

/** The file with the roots for the engine of a stack. */
export const rootsFile = (directory: string, stack: string): string =>
  path.resolve(directory, ".tools", "roots", `${path.basename(stack)}.pem`);
