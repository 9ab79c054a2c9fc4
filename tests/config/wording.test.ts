import { editFix, secretFix, settingFix } from "../../config/problems/fix";
import { printedFix } from "../../config/problems/printedFix";
import { forCode, wordCommandForCode, worded } from "../../config/problems/wording";
import { features } from "../../platform/features";
import { stackSchemaOf } from "../../platform/settings/schema";
import editorSchema from "../../config/stack.schema.json";

afterEach(() => {
  wordCommandForCode(false);
});

it.each([
  ["hybrid:nodes[0].name: is missing", "settings.nodes[0].name: is missing"],
  ["add it to hybrid:apps, not to hybrid:policy", "add it to settings.apps, not to hybrid:policy"],
  [
    '5" disk\nThe stack file has (`hybrid:backup`): none',
    '5" disk\nThe program has (`settings.backup`): none',
  ],
  [
    'hybrid:apps: got "hybrid:apps in the stack file"',
    'settings.apps: got "hybrid:apps in the stack file"',
  ],
])("words %j for a program, once", (text, expected) => {
  expect(worded(text)).toBe(text);
  wordCommandForCode(true);
  expect([worded(text), worded(expected)]).toEqual([expected, expected]);
});

it.each([
  "creates hybrid:cluster:HybridCluster and hybrid:feature:login",
  "pulls ghcr.io/me/hybrid:latest",
  "pulumi config set --path hybrid:policy.budget.totalEuros 40",
  "To allow it, write in the stack file: hybrid:policy: {}",
  "create the file relative to the stack file",
])("keeps %j", (text) => {
  expect(forCode(text)).toBe(text);
});

it("renames each section, and neither a secret nor the policy", () => {
  const keys = Object.keys(editorSchema.properties.config.properties).filter((key) =>
    key.startsWith("hybrid:"),
  );
  const kept = keys.filter((key) => forCode(key) === key).map((key) => key.replace("hybrid:", ""));
  expect(kept.toSorted()).toEqual([...stackSchemaOf(features).secretKeys, "policy"].toSorted());
});

it.each([
  ["apps", settingFix("apps[0].port", 80), "set settings.apps[0].port to 80"],
  ["apps", editFix("remove it"), "in the settings, remove it"],
  ["policy", settingFix("policy.x", 1), "pulumi config set --stack dev --path hybrid:policy.x 1"],
  ["policy.budget", editFix("remove it"), "in Pulumi.dev.yaml, remove it"],
  ["smtpPassword", secretFix("hybrid:smtpPassword"), "hybrid secret set smtpPassword --stack dev"],
])("prints a fix of %s for a command on a program", (path, fix, expected) => {
  wordCommandForCode(true);
  expect(printedFix({ path, message: "", ...fix }, "dev")).toBe(expected);
});
