import { globSync } from "node:fs";
import path from "node:path";
import type { Policies } from "@pulumi/policy";
import type { Features } from "../../platform/plans/feature";
import { featureFile } from "../../platform/plans/featureFile";
import { packageDirectory } from "../../base/root";
import { FixableError } from "../../base/fixableError";
import { rules } from "../../policies/rules";
import { type Row, withTables } from "./markdownTable";

export const rulePage = "policies/README.md";

const rowsOf = (policies: Policies, suffix = ""): readonly Row[] =>
  policies.map(({ name, enforcementLevel = "mandatory", description }) => [
    `\`${name}\``,
    enforcementLevel,
    description.replaceAll("|", "\\|") + suffix,
  ]);

/** The subject of a rule of the core: the folder of its file in `policies/rules`. */
function subjectOf(ruleName: string): string {
  const moduleName = ruleName.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase());
  const cwd = path.join(packageDirectory, "policies", "rules");
  const [file] = globSync(`*/${moduleName}.ts`, { cwd });
  if (file === undefined) {
    throw new FixableError(
      `${ruleName}: has no file of its name`,
      `move the rule to policies/rules/<subject>/${moduleName}.ts`,
    );
  }
  return path.dirname(file);
}

/** The table that also lists the rules of features. */
const lastSubject = "pack";

/**
 * The pack's README with the current rules, in one table for each subject.
 *
 * @param directory the folder that contains the page and `platform/features`
 */
export function withRuleTables(features: Features, directory = packageDirectory): string {
  const ofFeatures = Object.keys(features).flatMap((key) =>
    rowsOf(
      (featureFile(key, "rules", path.join(directory, "platform")) ?? []) as Policies,
      ` Only with \`hybrid:${key}\`.`,
    ),
  );
  const subjects = new Map(rules.map((rule) => [rule, subjectOf(rule.name)]));
  const tables = [...new Set(subjects.values())].map((subject) => {
    const ofCore = rowsOf(rules.filter((rule) => subjects.get(rule) === subject));
    const rows = subject === lastSubject ? [...ofCore, ...ofFeatures] : ofCore;
    return { subject, header: ["Rule", "Level", "Checks"], rows };
  });
  return withTables(rulePage, tables, directory);
}
