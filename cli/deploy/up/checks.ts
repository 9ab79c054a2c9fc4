import { once } from "node:events";
import { maskSecrets } from "../../base/terminal/printable";
import { type CheckContext, findingText } from "../../health/checks/check";
import { formatText } from "../../health/checks/report";
import { type CheckResult, runChecks } from "../../health/checks/runChecks";
import { checksFor } from "../../health/doctor";
import type { UpContext } from "./context";
import { skippable } from "./skippableChecks";

/** The checks that can pass before a first deployment. */
const required = ["secrets", "lock", "iommu", ...skippable];
/** Pulumi Cloud has no lock files, not every server sends its time, not every machine reaches a NAS, and not every token lists PCI devices. */
const mayBeUnknown = ["lock", "clock", "bucket", "iommu"];
/** Of the required checks, these also show their findings that do not stop a deployment. */
const alsoWarn = ["machines", "iommu"];
/** `hybrid up` installs the tools, refuses placeholders, renews the certificates and backs up the state. */
const covered = ["versions", "placeholders", "certificates", "state-backup"];
/** Their results do not depend on a deployment. */
const unrelated = ["support", "pins", "hardware", "attachments"];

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
  doctor: CheckContext & Pick<UpContext, "isSimulated">,
  skipped: readonly string[],
  interruption: AbortSignal,
): Promise<readonly CheckResult[]> {
  interruption.throwIfAborted();
  const omitted = [...covered, ...unrelated, ...skipped];
  const checks = checksFor(doctor.settings)
    .filter(({ name, skippedWith = name }) => !omitted.includes(skippedWith))
    // The others would advise on simulated accounts and buckets, which the owner cannot change.
    .filter(({ name }) => !doctor.isSimulated || required.includes(name));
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
  if (stopping.length === 0)
    return findings.filter(({ check }) => alsoWarn.includes(check) || !required.includes(check));
  // Without the secrets, every check of a vendor repeats their error.
  const ofSecrets = stopping.filter(({ check }) => check === "secrets");
  const shown = ofSecrets.length > 0 ? ofSecrets : stopping;
  const text = formatText(shown, "These checks must pass first. Nothing was deployed.");
  throw new Error(maskSecrets(text, secrets).trimEnd());
}

/** A line for each finding. Several checks that could not run share one. */
export function findingLines(findings: readonly CheckResult[], stack: string): readonly string[] {
  const unknown = findings.filter(({ outcome }) => outcome === "unknown");
  const joined = unknown.length > 1 ? unknown : [];
  const subjects = [...new Set(joined.map(({ subject }) => subject))].join(", ");
  return [
    ...findings
      .filter((finding) => !joined.includes(finding))
      .map((finding) => `${finding.check}: ${findingText(finding)}`),
    ...(subjects
      ? [`not checked: ${subjects}. For the causes: hybrid doctor --stack ${stack}`]
      : []),
  ];
}
