import type { PolicyConfigSchema } from "@pulumi/policy";
import { stableSubject } from "./generatedNames";
import { RunNotes } from "./runNotes";

/** JSON schema of one setting of a rule. */
export type SettingSchema = PolicyConfigSchema["properties"][string];

/** An accepted violation. */
interface Exemption {
  /** Text of the message before the first `: `. */
  readonly resource: string;
  readonly reason: string;
  /** Last day on which the exemption is valid, ISO 8601, UTC. */
  readonly expires: string;
}

/** Settings that every rule has. */
export interface Exempting {
  readonly exemptions?: readonly Exemption[];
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

interface ExpiredExemption extends Exemption {
  readonly rule: string;
}

/** Expired exemptions of this run. */
export const expiredExemptions = new RunNotes<ExpiredExemption>();

const today = (): string => new Date().toISOString().slice(0, 10);

const offeredDays = 90;

/** An item of `hybrid:policy.exemptions` that allows a finding, ready to paste. */
export function offeredExemption(rule: string, resource: string): Exemption & { rule: string } {
  const lastDay = new Date();
  lastDay.setUTCDate(lastDay.getUTCDate() + offeredDays);
  const expires = lastDay.toISOString().slice(0, 10);
  return { rule, resource, reason: "accepted until it is fixed", expires };
}

export const isExpired = ({ expires }: Exemption, day: string): boolean => expires < day;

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
  exemptions: readonly Exemption[],
  subject: string,
  day: string = today(),
): boolean {
  return exemptions.some(
    (exemption) =>
      stableSubject(exemption.resource) === stableSubject(subject) && !isExpired(exemption, day),
  );
}
