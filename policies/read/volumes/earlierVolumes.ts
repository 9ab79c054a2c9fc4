import type { ResourceValidationArgs } from "@pulumi/policy";
import { isRestore } from "../../../config/base/pulumi/restoreRun";
import { currentStack } from "../../engine/currentStack";
import { toleratedFindings } from "../../engine/rule";
import { deployedState, isDeployedUnchanged } from "../../engine/tolerance";
import { isOfHybrid } from "../ancestry";
import { insideOf } from "../contents/inside";
import { programVolumes, type ProgramVolumes, type Volumes } from "./programVolumes";
import { storedResource } from "./storedResource";

const readings = new WeakMap<object, ProgramVolumes>();

function deployedResources(): readonly ResourceValidationArgs[] {
  const resources = deployedState();
  if (resources === undefined) {
    toleratedFindings.note({
      limit: "",
      subject: "the state",
      actual: "cannot be exported, so deployed claims count as new",
      expected: "a readable state",
      fix: "run `pulumi stack export`, and correct the error that it prints.",
    });
  }
  return (resources ?? []).map((resource) => storedResource(resource.urn, resource));
}

function deployedVolumes(): ProgramVolumes {
  const stack = currentStack();
  const before = readings.get(stack) ?? programVolumes(deployedResources(), stack.statedVolumes);
  readings.set(stack, before);
  return before;
}

function isDeployed(now: Volumes): boolean {
  // A restore has removed the lost claims from the state.
  if (isRestore()) return true;
  if (insideOf(now.resource)?.isRendered) return isDeployedUnchanged(now.resource.urn);
  const before = deployedVolumes();
  const isSame = ({ subject, resource }: Pick<Volumes, "subject" | "resource">): boolean =>
    subject === now.subject || resource.urn === now.resource.urn;
  const found = before.counted.filter((claim) => isSame(claim) && claim.name === now.name);
  // The state has its values encrypted.
  if (found.length === 0) return before.doubts.some((doubt) => isSame(doubt) && doubt.isPending);
  return found.some(({ count, gib = Infinity }) => count >= now.count && gib >= (now.gib ?? 0));
}

/**
 * The volumes that may exceed a limit: release 0.5.0 or 0.7.0 did not count them, and they are deployed or come from
 * the stack file. If the run adds another such claim, they must have exceeded the limit by themselves. Otherwise small
 * steps could pass any limit.
 *
 * @param all those of one place
 * @param limit which of the two counts of 0.5.0 the rule had
 * @returns their subjects; none if the limit is exceeded without them too
 */
export function earlierVolumes(
  all: readonly Volumes[],
  limit: "sites" | "hetzner",
  exceeds: (some: readonly Volumes[]) => boolean,
): readonly string[] {
  const exceedsWithout = (omitted: readonly Volumes[]): boolean =>
    exceeds(all.filter((claim) => !omitted.includes(claim)));
  const wasUncounted = ({ newTo, place }: Volumes): boolean =>
    place === all[0]?.place && (newTo === "all" || newTo === limit);

  const uncounted = all.filter(wasUncounted);
  if (exceedsWithout(uncounted)) return [];

  const earlier = uncounted.filter((claim) => isOfHybrid(claim.resource) || isDeployed(claim));
  const subjects = [...new Set(earlier.map(({ subject }) => subject))];
  const addsNone = earlier.length === uncounted.length;
  if (addsNone) return subjects;
  if (exceedsWithout(earlier)) return [];

  // From the state, because not all resources have registered yet.
  const wasExceeded = exceeds(deployedVolumes().counted.filter(wasUncounted));
  return wasExceeded ? subjects : [];
}
