import type { CostItems } from "../../../config/cost/hetznerBillables";
import type { Unknowns } from "../../../config/cost/storageClaims";
import {
  claimedVolumes,
  hetznerStorageClasses,
  VolumeLedger,
} from "../../../config/cost/volumeLedger";
import { maskedSecret, unknownValue } from "../../stack/state/engineValues";
import { isRetained, type Plan } from "./plan";

/** The plan does not contain a value: it is unknown or masked. */
class UnknownValueError extends Error {}

/** Keys that can contain volume claims. A masked secret below another key does not matter. */
const claimKeys = ["spec", "values", "items", "storageClass", "storageClassName"];

const isUnknown = (key: string | symbol, value: unknown): boolean =>
  value === unknownValue || (value === maskedSecret && claimKeys.includes(String(key)));

/** Wraps inputs so that reading an unknown value throws an error. */
function throwOnUnknown<T>(inputs: T): T {
  if (typeof inputs !== "object" || inputs === null) return inputs;
  return new Proxy(inputs, {
    get: (target, key): unknown => {
      const value: unknown = Reflect.get(target, key);
      if (isUnknown(key, value)) throw new UnknownValueError(String(key));
      return typeof key === "symbol" || typeof value === "function" ? value : throwOnUnknown(value);
    },
  });
}

/** @returns undefined if `read` reads an unknown value */
function readKnown<T>(read: () => T): { readonly value: T } | undefined {
  try {
    return { value: read() };
  } catch (error) {
    if (error instanceof UnknownValueError) return undefined;
    throw error;
  }
}

const unknowns: Unknowns = {
  known: readKnown,
  collectUnknowns: (checks) => {
    const results = [...checks].map(readKnown);
    if (results.includes(undefined)) throw new UnknownValueError();
  },
  unchecked: (statements) => new UnknownValueError(statements.join("; ")),
};

/** The Hetzner volumes that the manifests and charts of a plan request from Kubernetes. */
export function requestedVolumes(
  { resources }: Plan,
  moment: "before" | "after",
): readonly CostItems[] {
  const ledger = new VolumeLedger(unknowns);
  for (const resource of resources) {
    const { urn, type, name } = resource;
    const state = isRetained(resource) ? resource.before : resource[moment];
    if (state === undefined) continue;
    readKnown(() => {
      ledger.count({ urn, type, name, props: throwOnUnknown(state.inputs) });
    });
  }
  return claimedVolumes(ledger, hetznerStorageClasses);
}
