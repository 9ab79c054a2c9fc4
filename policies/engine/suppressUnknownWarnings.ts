import type { Policies } from "@pulumi/policy";
import { missingIn } from "./unknown";

type Policy = Policies[number];

const passing =
  <Args extends readonly unknown[]>(validate: (...args: Args) => unknown) =>
  async (...args: Args): Promise<void> => {
    try {
      await validate(...args);
    } catch (error) {
      if (missingIn(error) === undefined) throw error;
    }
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
