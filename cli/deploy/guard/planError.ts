import { FixableError } from "../../../base/fixableError";

/** The input is invalid. The message contains the reason and the fix. */
export class PlanError extends FixableError {
  public readonly isInvalidInput = true;
}

/** The command that creates a complete plan. */
export const planCommand =
  "pulumi preview --stack <stack> --policy-pack policies --json --show-sames > plan.json";
