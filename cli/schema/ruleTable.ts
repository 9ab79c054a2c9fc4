import type { Policies } from "@pulumi/policy";
import type { Features } from "../../config/model/features/feature";
import { featureFile } from "../../config/model/features/featureFile";
import { packageDirectory } from "../../config/base/root";
import { rules } from "../../policies/rules";
import { type Row, withTable } from "./markdownTable";

export const rulePage = "policies/README.md";

const rowsOf = (policies: Policies, suffix = ""): readonly Row[] =>
  policies.map(({ name, enforcementLevel = "mandatory", description }) => [
    `\`${name}\``,
    enforcementLevel,
    description.replaceAll("|", "\\|") + suffix,
  ]);

/**
 * The pack's README with the current table of rules: those of the core, then those of each feature.
 *
 * @param directory the folder that contains `policies` and `features`
 */
export function withRuleTable(features: Features, directory = packageDirectory): string {
  const ofFeatures = Object.keys(features).flatMap((key) =>
    rowsOf(
      (featureFile(key, "rules", directory) ?? []) as Policies,
      ` Only with \`hybrid:${key}\`.`,
    ),
  );
  const rows = [...rowsOf(rules), ...ofFeatures];
  return withTable(rulePage, ["Rule", "Level", "Checks"], rows, directory);
}
