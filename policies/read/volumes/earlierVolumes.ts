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
  return (resources ?? []).map((one) => storedResource(one.urn, one));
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
  const found = before.counted.filter((one) => isSame(one) && one.name === now.name);
  // The state has its values encrypted.
  if (found.length === 0) return before.doubts.some((one) => isSame(one) && one.isPending);
  return found.some(({ count, gib = Infinity }) => count >= now.count && gib >= (now.gib ?? 0));
}

/**
 * The volumes that exceed a limit without a refusal: 0.5.0 or 0.7.0 did not count them, and they are deployed or come from the
 * stack file. Further such claims get no room from those that fit the limit, or small steps could pass any limit.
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
  const without = (some: readonly Volumes[]) => all.filter((one) => !some.includes(one));
  const isMissed = ({ newTo, place }: Volumes): boolean =>
    place === all[0]?.place && (newTo === "all" || newTo === limit);
  const missed = all.filter(isMissed);
  if (exceeds(without(missed))) return [];
  const earlier = missed.filter((one) => isOfHybrid(one.resource) || isDeployed(one));
  // From the state, because not all resources have registered yet.
  const wasExceeded = (): boolean => exceeds(deployedVolumes().counted.filter(isMissed));
  const isTolerated =
    earlier.length === missed.length || (!exceeds(without(earlier)) && wasExceeded());
  return isTolerated ? [...new Set(earlier.map(({ subject }) => subject))] : [];
}
