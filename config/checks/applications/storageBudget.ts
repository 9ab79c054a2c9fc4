import { volumeGb } from "../../model/cost/quantity";
import { changesFix } from "../../problems/fix";
import { defaultStorageEuros } from "../../sections/policy";
import { hetznerPrices } from "../../model/cost/hetznerPrices";
import { priceIn } from "../../model/cost/lookup";
import { completeAppsOf } from "../common/appEntries";
import type { Check } from "../common/check";

const rule = "monthly-cost-is-within-budget";

/**
 * Volumes of applications that exceed the storage budget. The policy pack enforces the budget, but sees no
 * resource of a rejected stack file. So this check only completes a list of other problems.
 */
export const appStorageBudget: Check = (settings) => {
  const { budget, rules = {}, exemptions = [] } = settings.policy ?? {};
  if (rule in rules || exemptions.some((exemption) => exemption?.rule === rule)) return [];
  const volumes = completeAppsOf(settings)
    .filter(({ app }) => app.site === "vps")
    .flatMap(({ app }) => Object.values(app.volumes).map((gib) => ({ app: app.name, gib })));
  const sizeGb = volumes.reduce((sum, { gib }) => sum + (volumeGb(`${gib}Gi`) ?? 0), 0);
  const euros = sizeGb * (priceIn(hetznerPrices, hetznerPrices.volumeGb, undefined)?.euros ?? 0);
  const limit = budget?.storageEuros ?? defaultStorageEuros;
  if (euros <= limit) return [];
  const names = [...new Set(volumes.map(({ app }) => app))].join(", ");
  return [
    {
      path: "apps",
      message: `expected volumes on the VPS within the storage budget of ${limit} EUR a month, got ${euros.toFixed(2)} EUR for ${sizeGb} GB (${names})`,
      ...changesFix(
        [{ path: "policy.budget.storageEuros", value: Math.ceil(euros) }],
        "choose 'site: home' for new volumes",
      ),
    },
  ];
};
