import { hasVendor } from "../../../config/model/nodes/topology";
import { settingsPlace } from "../../../config/problems/wording";
import { UsageError } from "../../base/command/exitCodes";
import type { Invocation } from "../../stack/command";
import { StackSecrets } from "../../stack/project/stackSecrets";
import {
  certificateFault,
  fingerprintLines,
  pinnedTo,
  requireFingerprint,
  rootOf,
  type ServedCertificate,
  servedCertificate,
  trustChanges,
} from "../../stack/vendors/proxmoxCertificate";
import { changeSettings } from "../../stack/project/writeSettings";

export type TrustInvocation = Invocation<{
  readonly proxmoxFingerprint?: string | undefined;
  readonly yes?: boolean;
}>;

/** Whether the owner wants Proxmox VE to be verified by this certificate. @throws UnavailableError if the option names another */
async function isConfirmed(
  { options, terminal }: TrustInvocation,
  served: ServedCertificate,
  isInsecure: boolean,
): Promise<boolean> {
  const fault = served.isTrusted ? undefined : certificateFault(served);
  if (options.proxmoxFingerprint !== undefined) {
    if (fault) throw fault;
    if (!served.isTrusted) requireFingerprint(served, options.proxmoxFingerprint);
    return true;
  }
  if (isInsecure)
    terminal.print(
      "With 'insecure: true', whoever answers at the address of Proxmox gets its token.",
    );
  if (fault) {
    terminal.warn(fault.message);
    return false;
  }
  if (served.isTrusted) return terminal.confirm("Its certificate is valid. Remove 'insecure'?");
  terminal.print(fingerprintLines(served).join("\n"));
  return terminal.confirm("Is it the same? Then the stack file gets the root of this certificate.");
}

/**
 * Stores the root of a Proxmox VE that the stack file cannot verify, after a question or by `--proxmox-fingerprint`.
 * Without either, the command goes on, and each client refuses the certificate by itself.
 *
 * @param offersForInsecure also ask if the stack file accepts any certificate
 * @returns whether the stack file has changed
 */
export async function renewProxmoxTrust(
  invocation: TrustInvocation,
  offersForInsecure = false,
): Promise<boolean> {
  const { stack, options, terminal, interruption } = invocation;
  const isGiven = options.proxmoxFingerprint !== undefined;
  const canAsk = terminal.isInteractive && options.yes !== true && invocation.mayProbeProxmox();
  if (!isGiven && !canAsk) return false;
  const look = async (): Promise<ServedCertificate | undefined> => {
    if (!hasVendor(invocation.settings, "proxmox"))
      throw new UsageError("--proxmox-fingerprint: the stack has no VM at Proxmox", "remove it");
    const { endpoint, ca, insecure } = invocation.settings.sites.home.proxmox;
    if (insecure && !isGiven && !offersForInsecure) return undefined;
    return servedCertificate(endpoint, ca, interruption);
  };
  // A repair goes on while home is away, and some need no valid stack file.
  const served = await look().catch((error: unknown) => {
    if (isGiven || interruption.aborted) throw error;
  });
  if (!served) return false;
  const { proxmox } = invocation.settings.sites.home;
  const { insecure } = proxmox;
  if (served.isTrusted && !insecure) return false;
  if (!(await isConfirmed(invocation, served, insecure))) return false;

  new StackSecrets(invocation).refuseMisreadValues();
  const account = invocation.proxmox.withLogin({
    ...(await invocation.proxmox.login()),
    ...pinnedTo(served),
  });
  const ca = served.isTrusted ? undefined : await rootOf(served, account);
  await changeSettings(invocation, trustChanges(proxmox, { insecure: false, ca }));
  terminal.print(
    `${settingsPlace(stack)} now verifies Proxmox VE. The CSI driver does so after the next deployment.`,
  );
  return true;
}
