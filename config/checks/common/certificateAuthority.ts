import { certificatesIn } from "../../model/network/trustedRoots";
import { editFix, removalFix } from "../../problems/fix";
import { formatValue, type Problem } from "../../problems/problem";
import type { Check, PartialSettings } from "./check";
import { credentialProblems } from "./endpoints";
import { unreachableServer } from "./unreachableServer";

/**
 * Checks `ca` or `caFile` below a path. No message contains the text, which may be a private key.
 *
 * @param needsAuthority false if the clients also accept the server's own certificate
 */
export function rootProblems(
  parent: string,
  text: string,
  file: string | undefined,
  needsAuthority = true,
): readonly Problem[] {
  const path = `${parent}.${file === undefined ? "ca" : "caFile"}`;
  const problem = (expected: string, got: string): Problem => ({
    path,
    message: `expected ${expected}, got ${got}${file === undefined ? "" : ` in ${formatValue(file)}`}`,
    ...editFix(
      `put only the root certificate into ${file ?? `hybrid:${path}`}; for step-ca, 'step ca root' prints it`,
    ),
  });
  if (/PRIVATE\s+KEY/.test(text)) return [problem("only certificates", "a private key")];
  const roots = certificatesIn(text);
  if (roots.length === 0) return [problem("a certificate in PEM", "none")];
  return roots.flatMap((root): readonly Problem[] => {
    if (root === undefined) return [problem("a certificate in PEM", "a corrupted one")];
    const subject = formatValue(root.subject.replaceAll("\n", ", "));
    if (needsAuthority && !root.ca)
      return [problem("the certificate of an authority", `that of ${subject}`)];
    if (root.validToDate > new Date()) return [];
    // An expiry must not block the runs of a deployed cluster.
    const day = root.validToDate.toISOString().slice(0, 10);
    return [
      { ...problem("a valid root", `${subject}, which expired on ${day},`), isWarning: true },
    ];
  });
}

function proxmoxProblems({ sites }: PartialSettings): readonly Problem[] {
  const { ca, caFile, insecure } = sites?.home?.proxmox ?? {};
  if (ca === undefined) return [];
  const path = "sites.home.proxmox.insecure";
  const message = `expected false beside ${caFile === undefined ? "ca" : "caFile"}, got true, with which no client verifies the certificate`;
  return [
    ...rootProblems("sites.home.proxmox", ca, caFile, false),
    ...(insecure === true ? [{ path, message, ...removalFix(path) }] : []),
  ];
}

/** Checks the directory and the roots of the owner's certificate authority, and the root of Proxmox VE. */
export const certificateAuthority: Check = (settings) => {
  const { directory: url, ca, caFile } = settings.certificates?.acme ?? {};
  const path = "certificates.acme.directory";
  return [
    ...(url === undefined ? [] : credentialProblems({ path, url })),
    ...unreachableServer(path, url && new URL(url).hostname, settings),
    ...(ca === undefined ? [] : rootProblems("certificates.acme", ca, caFile)),
    ...proxmoxProblems(settings),
  ];
};
