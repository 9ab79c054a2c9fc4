import type { PolicyResource } from "@pulumi/policy";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { known, unchecked } from "../engine/unknown";
import { elementReaders } from "../../base/values";

/** Firewalls of a server or an attachment. */
interface AttachedFirewalls {
  /** Firewalls of the program. */
  readonly managed: readonly PolicyResource[];
  /** Ids of firewalls outside of the program. */
  readonly foreignIds: readonly string[];
  /** Throws when an unknown id may be that of a firewall outside of the program. */
  readonly requireAll: () => void;
}

/** "" for a new firewall. Some providers also return no id for an existing one. */
const idOf = (firewall: PolicyResource): string =>
  known(() => String(firewall.props["id"] ?? ""))?.value ?? "";

/**
 * Reads the firewalls of an input. The id of a new firewall is unknown, but the engine knows which
 * resource it comes from.
 */
export function attachedFirewalls(
  resource: PolicyResource,
  input: "firewallIds" | "firewallId",
): AttachedFirewalls {
  const sources = [...new Set(resource.propertyDependencies[input] ?? [])].filter(
    ({ type }) => type === resourceType.firewall,
  );
  const requireIds = (): void => {
    throw unchecked([`some firewall ids of '${resource.name}' can't be known during preview`]);
  };
  const whole = known((): unknown => resource.props[input]);
  // A resource that does not exist yet may have no values, but it has their sources.
  const isListKnown = whole !== undefined && (whole.value !== undefined || sources.length === 0);
  if (input === "firewallIds" && !isListKnown) {
    return { managed: sources, foreignIds: [], requireAll: requireIds };
  }

  const elements = input === "firewallId" ? [whole] : elementReaders(whole?.value).map(known);
  const knownIds = elements.flatMap((element) => (element ? [String(element.value)] : []));
  const unknownIdCount = elements.length - knownIds.length;

  const matched = sources.filter((firewall) => knownIds.includes(idOf(firewall)));
  const firewallsWithoutId = sources.filter((firewall) => idOf(firewall) === "");
  const matchedIds = matched.map(idOf);
  const unmatchedIds = knownIds.filter((id) => !matchedIds.includes(id));

  // Each firewall without an id explains one id: first the unknown ones, then the unmatched ones.
  const hasUnexplainedIds = unmatchedIds.length + unknownIdCount > 0;
  const spareFirewalls = Math.max(0, firewallsWithoutId.length - unknownIdCount);
  const hasForeignIds = unmatchedIds.length > spareFirewalls;
  const mayHaveForeignIds = unknownIdCount > firewallsWithoutId.length;
  return {
    managed: hasUnexplainedIds ? [...matched, ...firewallsWithoutId] : matched,
    foreignIds: hasForeignIds ? unmatchedIds : [],
    requireAll: mayHaveForeignIds ? requireIds : () => undefined,
  };
}
