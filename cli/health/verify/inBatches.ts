import { inParallel } from "../../../base/inParallel";
import type { Finding } from "../checks/check";

/** A check can run kubectl, which takes 50 MiB. */
const batchSize = 8;

/** Checks a few subjects at a time. */
export const inBatches = async <Subject>(
  subjects: readonly Subject[],
  check: (subject: Subject) => Promise<Finding | readonly Finding[]>,
): Promise<readonly Finding[]> => (await inParallel(subjects, batchSize, check)).flat();
