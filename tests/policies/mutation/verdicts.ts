import { rules } from "../../../policies/rules";
import { type Verdict, violationsOf } from "../../support/violationsOf";
import type { Mutant } from "./mutants";

type Rule = (typeof rules)[number];

/** Rules that must run before another one, because it reports their notes. */
function heardBy(rule: Rule): readonly Rule[] {
  const before = rules.slice(0, rules.indexOf(rule));
  if (rule.name.startsWith("monthly-cost-")) {
    return before.filter(({ name }) => /^(hetzner-volumes|monthly-cost)-/.test(name));
  }
  return /^exemptions-are-current$|-are-listed$/.test(rule.name) ? before : [];
}

/** Verdict of one rule. The rules whose notes it reports run first. */
export async function verdictOf(
  rule: Rule,
  { program, config = {} }: Omit<Mutant, "what">,
): Promise<Verdict> {
  for (const earlier of heardBy(rule)) await violationsOf(earlier, program, config[earlier.name]);
  return violationsOf(rule, program, config[rule.name]);
}
