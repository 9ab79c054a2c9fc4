import { rules } from "../../policies/rules";
import { asOneRun, type Subject, violationsOf } from "./violationsOf";

/** The messages of the rules on placement, volumes and cost, by rule. A silent rule is absent. */
export type Messages = Readonly<Record<string, readonly string[]>>;

const judging = rules.filter(({ name }) =>
  /^(critical|heavy|sites-are|pods-can|placement|quorum-members|charts-are-(known|rendered)|hetzner|storage|claims|volumes|monthly|unchecked)/.test(
    name,
  ),
);

/** @param config settings by rule */
export async function messagesOn(
  subjects: readonly Subject[],
  config: Readonly<Record<string, object>> = {},
): Promise<Messages> {
  const messages: Record<string, readonly string[]> = {};
  const program = asOneRun(subjects);
  for (const rule of judging) {
    const { violations } = await violationsOf(rule, program, config[rule.name]);
    if (violations.length > 0) messages[rule.name] = violations;
  }
  return messages;
}

/** The names of the mandatory rules among them. */
export const refusing = (messages: Messages): readonly string[] =>
  judging
    .filter(({ name, enforcementLevel }) => name in messages && enforcementLevel === "mandatory")
    .map(({ name }) => name);

/** The first line of the printed cost, up to its sum; "" if nothing costs. */
export const costIn = (messages: Messages): string =>
  /^monthly cost: (.*?) EUR/.exec(messages["monthly-cost-is-shown"]?.[0] ?? "")?.[1] ?? "";

export const exempting = (resource: string): object => ({
  exemptions: [{ resource, reason: "a reason of some length", expires: "2999-12-31" }],
});
