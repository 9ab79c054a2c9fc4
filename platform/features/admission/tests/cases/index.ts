import { settings } from "../../../../../tests/support/settings";
import { networkCases, wiki } from "./network";
import type { Cases } from "./objects";
import { podCases } from "./pods";
import { storageCases } from "./storage";

/** By rule, the objects that the pack and the API server must judge alike. */
export const cases: Readonly<Record<string, Cases>> = {
  ...podCases,
  ...storageCases,
  ...networkCases,
};

/** Each case with the rules that refuse it. */
export const table = Object.entries(cases).flatMap(([rule, { refused, accepted }]) => [
  ...refused.map(([title, object]) => ({
    title: `${rule} refuses ${title}`,
    object,
    rules: [rule],
  })),
  ...accepted.map(([title, object]) => ({
    title: `${rule} accepts ${title}`,
    object,
    rules: [] as string[],
  })),
]);

/** The stack of the cases. */
export const core = settings({
  apps: [{ ...wiki, image: "ghcr.io/me/wiki:1.0.0", site: "home", access: "home", port: 80 }],
});
