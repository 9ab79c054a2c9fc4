import { z } from "zod";
import { expectedValue } from "../../../config/problems/expectedValue";
import { readYaml, schemaProblems } from "../../base/files/yamlFile";
import { PlanError } from "./planError";
import { overridableRules, type Violation } from "./violations";

/** Accepts the violation of one rule by one resource until a day. */
const overrideSchema = z.strictObject({
  /** URN, or its suffix with type and name: `hcloud:index/server:Server::talos-vps-cp-0`. */
  resource: z.string().min(1),
  rule: z.enum(overridableRules),
  reason: z.string().trim().min(10, "a reason of at least ten characters"),
  /** The last valid day, ISO 8601. */
  expires: z.iso.date("a day such as 2026-12-31"),
});
const fileSchema = z.array(overrideSchema);

const fixes = {
  resource: "copy the resource from the end of the plan guard's summary",
  rule: `use one of ${overridableRules.join(", ")}`,
  reason: "write why the plan is safe",
  expires: "write the last valid day as <year>-<month>-<day>",
};

type Override = z.infer<typeof overrideSchema>;

/** Reads the file of `--overrides`. @throws PlanError with all problems */
export function readOverrides(content: Uint8Array): readonly Override[] {
  const yaml = readYaml(content);
  const value = yaml.value ?? [];
  const result = fileSchema.safeParse(value, { error: expectedValue });
  const issues = yaml.problems.length > 0 && yaml.value === undefined ? [] : result.error?.issues;
  const problems = [
    ...yaml.problems,
    ...schemaProblems(fileSchema, { ...yaml, value }, issues ?? [], fixes),
  ];
  if (problems.length === 0 && result.success) return result.data;
  const count = problems.length === 1 ? "1 problem" : `${problems.length} problems`;
  throw new PlanError([`${count}:`, ...problems.map((problem) => `  ${problem}`)].join("\n"));
}

/** Whether an override has this URN or a suffix of it. */
const matches = (urn: string, { resource }: Override): boolean =>
  urn === resource || urn.endsWith(`$${resource}`) || urn.endsWith(`::${resource}`);

export interface GuardVerdict {
  readonly refused: readonly Violation[];
  readonly overridden: readonly { readonly violation: Violation; readonly by: Override }[];
  /** Expired overrides have no effect. */
  readonly expired: readonly Override[];
  /** Valid overrides that this plan does not need. */
  readonly unused: readonly Override[];
}

/** @param today ISO 8601 */
export function applyOverrides(
  violations: readonly Violation[],
  overrides: readonly Override[],
  today: string,
): GuardVerdict {
  const isExpired = ({ expires }: Override): boolean => expires < today.slice(0, 10);
  const valid = overrides.filter((override) => !isExpired(override));
  const overrideOf = ({ rule, resource }: Violation): Override | undefined =>
    valid.find((override) => override.rule === rule && matches(resource, override));
  const overridesOf = (violation: Violation): readonly Override[] => {
    const own = overrideOf(violation);
    if (own !== undefined) return [own];
    const ofParts = violation.parts?.map(overrideOf) ?? [];
    return ofParts.every((override) => override !== undefined) ? ofParts : [];
  };
  const used = new Set(violations.flatMap(overridesOf));
  return {
    refused: violations.filter((violation) => overridesOf(violation).length === 0),
    overridden: violations.flatMap((violation) => {
      const [by] = overridesOf(violation);
      return by === undefined ? [] : [{ violation, by }];
    }),
    expired: overrides.filter(isExpired),
    unused: valid.filter((override) => !used.has(override)),
  };
}

export const isRefused = ({ refused }: GuardVerdict): boolean => refused.length > 0;
