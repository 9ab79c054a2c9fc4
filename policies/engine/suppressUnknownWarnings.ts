import type { Policies } from "@pulumi/policy";
import { known } from "./unknown";

type Policy = Policies[number];

const passing =
  <Args extends readonly unknown[]>(validate: (...args: Args) => unknown) =>
  (...args: Args): void => {
    known(() => validate(...args));
  };

/**
 * Hides unknown values from the SDK, which prints a line for each rule and resource. `unchecked-values-
 * are-listed` prints them once.
 */
export const suppressUnknownWarnings = (rule: Policy): Policy => ({
  ...rule,
  ...("validateResource" in rule && {
    validateResource: [rule.validateResource ?? []].flat().map(passing),
  }),
  ...("validateStack" in rule && { validateStack: passing(rule.validateStack) }),
});
