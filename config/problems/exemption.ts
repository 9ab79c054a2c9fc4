/** An entry of `hybrid:policy.exemptions`. It allows one finding of a check or of the policy pack. */
export interface Exemption {
  readonly rule: string;
  readonly resource: string;
  readonly reason: string;
  /** Last day on which the exemption is valid, ISO 8601, UTC. */
  readonly expires: string;
}

const offeredDays = 90;

const dayOf = (time: Date): string => time.toISOString().slice(0, 10);

export const today = (): string => dayOf(new Date());

export const isExpired = ({ expires }: Pick<Exemption, "expires">, day: string): boolean =>
  expires < day;

/** The exemption that a refusal prints, ready to paste. */
export function offeredExemption(rule: string, resource: string): Exemption {
  const lastDay = new Date();
  lastDay.setUTCDate(lastDay.getUTCDate() + offeredDays);
  return { rule, resource, reason: "accepted until it is fixed", expires: dayOf(lastDay) };
}
