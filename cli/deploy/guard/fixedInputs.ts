import { claimedGib } from "../../../config/model/cost/quantity";
import { formatJson, valueAt } from "../../../base/values";
import { minorDistance, tagOf } from "../../../base/versions";
import { maskedSecret } from "../../../base/pulumi/engineValues";
import type { PlannedResource } from "./plan";

interface FixedInput {
  /** Pattern for the URN. */
  readonly resource: RegExp;
  readonly input: string;
  /** Path in the stack file. */
  readonly setting?: string;
  /** Default: every change. */
  readonly isRefused?: (before: unknown, after: unknown) => boolean;
}

const shrinks = (before: unknown, after: unknown): boolean =>
  (claimedGib(after) ?? Infinity) < (claimedGib(before) ?? 0);

/** Hooks of the program compare the networks and datastores with their old inputs. */
const fixedInputs: readonly FixedInput[] = [
  { resource: /:secrets:Vault::/, input: "flavor", setting: "vault.flavor" },
  { resource: /:secrets:Vault::/, input: "backend", setting: "vault.storage.backend" },
  {
    resource: /:Vault\$.*:Release::/,
    input: "values.server.dataStorage.size",
    setting: "vault.storage.sizeGiB",
  },
  {
    resource: /:GaleraDns\$.*:Release::/,
    input: "values.txtOwnerId",
    setting: "dns.externalDns.ownerId",
  },
  { resource: /:GaleraDns\$.*:MariaDB::/, input: "spec.storage.size", setting: "dns.databaseGiB" },
  {
    resource: /:GaleraDns\$.*:MariaDB::/,
    input: "spec.image",
    setting: "dns.versions.mariaDb",
    isRefused: (before, after) => minorDistance(tagOf(String(before)), tagOf(String(after))) < 0,
  },
  {
    resource: /:PersistentVolumeClaim::/,
    input: "spec.resources.requests.storage",
    isRefused: shrinks,
  },
];

/**
 * Describes the changes of inputs that a running cluster cannot take. This covers states without the output
 * `fixedSettings`, and values that do not come from a setting.
 */
export function fixedInputChanges({ urn, before, after }: PlannedResource): readonly string[] {
  return fixedInputs
    .filter(({ resource }) => resource.test(urn))
    .flatMap(({ input, setting, isRefused }) => {
      const values = [before, after].map((state) => valueAt(state?.inputs, ...input.split(".")));
      const [old, wanted] = values;
      if (values.includes(undefined) || values.includes(maskedSecret)) return [];
      if (old === wanted || isRefused?.(old, wanted) === false) return [];
      const what = setting === undefined ? input : `hybrid:${setting}`;
      return [
        `changes ${what} from ${formatJson(old)} to ${formatJson(wanted)}, which a running cluster cannot do`,
      ];
    });
}
