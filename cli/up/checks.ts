import { once } from "node:events";
import { formatValue } from "../../config/problem";
import { UsageError } from "../commandLine/exitCodes";
import type { CheckContext } from "../doctor/checkContext";
import { checksFor } from "../doctor/checks";
import { formatText, maskSecrets } from "../doctor/report";
import { type CheckResult, runChecks } from "../doctor/runChecks";

/** A deployment can succeed without them, such as while a Proxmox host is down. */
const skippable = ["hetzner", "proxmox", "hosts", "clock"];
/** The checks that can pass before a first deployment. */
const required = ["secrets", "lock", ...skippable];
/** Pulumi Cloud has no lock files, and not every server sends its time. */
const mayBeUnknown = ["lock", "clock"];
/** `hybrid up` installs the tools, refuses placeholders, renews the certificates and backs up the state. */
const covered = ["versions", "placeholders", "certificates", "state-backup"];

/** @throws UsageError for a check that `--skip-check` does not take */
export function requireSkippable(names: readonly string[]): void {
  const other = names.find((name) => !skippable.includes(name));
  if (other === undefined) return;
  throw new UsageError(
    `--skip-check: expected a check that can be skipped, got ${formatValue(other)}. Fix: use one of ${skippable.join(", ")}`,
  );
}

export const stopsDeployment = ({ check, outcome }: CheckResult): boolean =>
  required.includes(check) &&
  (outcome === "problem" || (outcome === "unknown" && !mayBeUnknown.includes(check)));

/** Rejects at Ctrl-C. The checks change nothing, so the process does not wait for their open connections. */
async function interrupted(interruption: AbortSignal): Promise<never> {
  await once(interruption, "abort");
  throw interruption.reason;
}

/**
 * Runs the doctor's checks.
 *
 * @returns the findings that do not stop a deployment, without secrets
 * @throws Error with those that do
 */
export async function checkRequirements(
  doctor: CheckContext,
  skipped: readonly string[],
  interruption: AbortSignal,
): Promise<readonly CheckResult[]> {
  interruption.throwIfAborted();
  const checks = checksFor(doctor.settings).filter(
    ({ name }) => !covered.includes(name) && !skipped.includes(name),
  );
  const results = await Promise.race([runChecks(doctor, checks), interrupted(interruption)]).catch(
    (error: unknown) => {
      setTimeout(() => process.exit(), 2_000).unref();
      throw error;
    },
  );
  const secrets = Object.values(await doctor.secrets().catch(() => ({})));
  const findings = results
    .filter(({ outcome }) => outcome !== "ok")
    .map((result) => ({ ...result, seen: maskSecrets(result.seen, secrets) }));
  const stopping = findings.filter(stopsDeployment);
  if (stopping.length === 0) return findings.filter(({ check }) => !required.includes(check));
  // Without the secrets, every check of a vendor repeats their error.
  const ofSecrets = stopping.filter(({ check }) => check === "secrets");
  const shown = ofSecrets.length > 0 ? ofSecrets : stopping;
  throw new Error(maskSecrets(formatText(shown), secrets).trimEnd());
}
