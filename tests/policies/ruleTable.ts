import type { rules } from "../../policies/rules";
import { type Subject, violationsOf } from "../support/violationsOf";

/** Resources for a rule, with the reason for the verdict. */
interface Example {
  readonly of: string;
  readonly resources: readonly Subject[];
  readonly config?: Readonly<Record<string, unknown>>;
}

export interface RuleTable {
  readonly accepts: readonly Example[];
  /** Planted violations, at least one, with the expected messages without their fix. */
  readonly reports: readonly (Example & { readonly findings: readonly string[] })[];
  /** Resources with unknown values: number of statements, and messages about known values. */
  readonly leavesUnchecked: readonly (Example & {
    readonly statements?: number;
    readonly findings?: readonly string[];
  })[];
}

/** Removes the fix from messages. */
const findingsIn = (violations: readonly string[]): readonly string[] =>
  violations.map((message) => message.replace(/\. Fix: .*$/s, ""));

/** Subject of a message, which an exemption names. */
const subjectOf = (finding: string): string => finding.slice(0, finding.indexOf(": "));

/** Tests a rule with a table of examples. Each violation can be exempted by its subject. */
export function describeRule(rule: (typeof rules)[number], table: RuleTable): void {
  const { accepts, reports, leavesUnchecked } = table;
  describe(rule.name, () => {
    it.each(accepts)("accepts $of", async ({ resources, config }) => {
      const verdict = await violationsOf(rule, resources, config);

      expect(verdict).toEqual({ violations: [], urns: [], unchecked: [] });
    });

    it("has a planted violation", () => {
      expect(reports.flatMap(({ findings }) => findings)).not.toEqual([]);
    });

    it.each(reports)("reports $of", async ({ resources, config, findings }) => {
      const { violations, unchecked } = await violationsOf(rule, resources, config);

      expect(findingsIn(violations)).toEqual(findings);
      expect(unchecked).toEqual([]);
    });

    it.each(reports)("accepts $of with an exemption", async (example) => {
      const { resources, config = {}, findings } = example;
      const exemptions = findings.map((finding) => ({
        resource: subjectOf(finding),
        reason: "a reason of some length",
        expires: "2999-12-31",
      }));

      expect((await violationsOf(rule, resources, { ...config, exemptions })).violations).toEqual(
        [],
      );
    });

    if (leavesUnchecked.length === 0) return;
    it.each(leavesUnchecked)("lists as unchecked: $of", async (example) => {
      const { resources, config, statements = 1, findings = [] } = example;
      const { violations, unchecked } = await violationsOf(rule, resources, config);

      expect(findingsIn(violations)).toEqual(findings);
      expect(unchecked).toHaveLength(statements);
      expect(unchecked[0]).toMatch(/can't be known|no rule reads/);
    });
  });
}
