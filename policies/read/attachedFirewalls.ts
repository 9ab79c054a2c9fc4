import type { PolicyResource } from "@pulumi/policy";
import { resourceType } from "../../config/base/pulumi/resourceTypes";
import { known, unchecked } from "../engine/unknown";
import { elementReaders } from "../../config/base/values";

/** Firewalls of a server or an attachment. */
interface AttachedFirewalls {
  /** Firewalls of the program. */
  readonly managed: readonly PolicyResource[];
  /** Ids of firewalls outside of the program. */
  readonly foreignIds: readonly string[];
  /** Throws when an unknown id may be that of a firewall outside of the program. */
  readonly requireAll: () => void;
}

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

  const values = input === "firewallId" ? [whole] : elementReaders(whole?.value).map(known);
  const ids = values.flatMap((box) => (box === undefined ? [] : [String(box.value)]));
  const idOf = (firewall: PolicyResource): string =>
    known(() => String(firewall.props["id"] ?? ""))?.value ?? "";
  const named = sources.filter((firewall) => ids.includes(idOf(firewall)));
  // New firewalls have no id yet, and some providers return none for existing ones.
  const unnamed = sources.filter((firewall) => idOf(firewall) === "");

  const ownIds = named.map(idOf);
  const leftIds = ids.filter((id) => !ownIds.includes(id));
  const unknownIds = values.length - ids.length;
  return {
    managed: [...named, ...(leftIds.length + unknownIds > 0 ? unnamed : [])],
    foreignIds: leftIds.length > Math.max(0, unnamed.length - unknownIds) ? leftIds : [],
    requireAll: unknownIds > unnamed.length ? requireIds : () => undefined,
  };
}
