import type { PolicyConfigSchema } from "@pulumi/policy";
import { type Exemption, isExpired, today } from "../../config/problems/exemption";
import { stableSubject } from "./generatedNames";
import { RunNotes } from "./runNotes";

/** JSON schema of one setting of a rule. */
export type SettingSchema = PolicyConfigSchema["properties"][string];

/** The settings of a rule have its exemptions without its name. */
type RuleExemption = Omit<Exemption, "rule">;

/** Settings that every rule has. */
export interface Exempting {
  readonly exemptions?: readonly RuleExemption[];
}

/** Schema of the exemptions. The engine rejects other entries. */
export const exemptionsSchema = {
  type: "array",
  description: "Accepted violations, each with a reason and a last day.",
  default: [],
  items: {
    type: "object",
    required: ["resource", "reason", "expires"],
    additionalProperties: false,
    properties: {
      resource: { type: "string", minLength: 1 },
      reason: { type: "string", minLength: 10 },
      expires: { type: "string", format: "date" },
    },
  },
} satisfies SettingSchema;

/** Expired exemptions of this run. */
export const expiredExemptions = new RunNotes<Exemption>();

/** Collects the expired exemptions of a rule. */
export function noteExpired(rule: string, { exemptions = [] }: Exempting): void {
  if (exemptions.length === 0) return;
  const day = today();
  for (const exemption of exemptions) {
    if (isExpired(exemption, day)) expiredExemptions.note({ rule, ...exemption });
  }
}

/** Whether a valid exemption names the subject of a message. */
export function isExempt(
  exemptions: readonly RuleExemption[],
  subject: string,
  day: string = today(),
): boolean {
  return exemptions.some(
    (exemption) =>
      stableSubject(exemption.resource) === stableSubject(subject) && !isExpired(exemption, day),
  );
}
