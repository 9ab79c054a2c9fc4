import { pinsChecked } from "../../../catalog/checked";
import { daysBetween } from "../../../base/values";
import { type Check, ok, warning } from "../checks/check";

const maximumAgeDays = 90;

/** Reports pins whose advisories were read long ago. Only a release mends that, so it is no problem of the stack. */
export const pins: Check = {
  name: "pins",
  run: ({ now }) =>
    Promise.resolve(
      Object.entries(pinsChecked).map(([subject, day]) => {
        const seen = `advisories read on ${day}`;
        return daysBetween(day, now.toISOString()) <= maximumAgeDays
          ? ok(subject, seen)
          : warning(
              subject,
              `${seen}, more than ${maximumAgeDays} days ago`,
              "take the newest release of hybrid (docs/operate/updates.md#install-and-update-hybrid)",
            );
      }),
    ),
};
