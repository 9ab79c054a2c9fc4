import { hetznerPrices } from "../../../config/model/cost/hetznerPrices";
import { priceAgeDays, maximumPriceAgeDays } from "../../../config/model/cost/lookup";
import { type Check, ok, problem } from "../checks/check";

/** Checks that the price table of the cost estimate is up to date. */
export const prices: Check = {
  name: "prices",
  site: "vps",
  run: ({ now }) => {
    const days = priceAgeDays(hetznerPrices, now.toISOString());
    const seen = `of ${hetznerPrices.asOf}, ${days} days old, maximum ${maximumPriceAgeDays}`;
    const finding =
      days <= maximumPriceAgeDays
        ? ok("Hetzner", seen)
        : problem(
            "Hetzner",
            seen,
            "take the newest release of hybrid (docs/operate/updates.md#install-and-update-hybrid)",
          );
    return Promise.resolve([finding]);
  },
};
