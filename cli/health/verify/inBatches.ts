import type { Finding } from "../checks/check";

/** A check can run kubectl or talosctl, which take 50 MiB. */
const batchSize = 8;

/** Checks a few subjects at a time. */
export async function inBatches<Subject>(
  subjects: readonly Subject[],
  check: (subject: Subject) => Promise<Finding | readonly Finding[]>,
): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (let start = 0; start < subjects.length; start += batchSize) {
    const batch = subjects.slice(start, start + batchSize);
    findings.push(...(await Promise.all(batch.map(check))).flat());
  }
  return findings;
}
