import type { ResourceValidationArgs, ResourceValidationPolicy } from "@pulumi/policy";
import { machineOf, settingName, type WantedSetting } from "../read/machines";
import { resourceRule, type RuleTexts, type Settings, type Threshold } from "./rule";
import { formatJson } from "../../config/base/values";
import { checkEach } from "./unknown";

/** A rule for settings that every machine must have. */
export function machineRule<T extends Readonly<Record<string, Threshold>>>(
  texts: RuleTexts<T>,
  wanted: (settings: Settings<T>, resource: ResourceValidationArgs) => readonly WantedSetting[],
): ResourceValidationPolicy {
  return resourceRule(texts, (resource, settings, report) => {
    const machine = machineOf(resource);
    if (machine === undefined) return;
    const { subject } = machine;
    checkEach(wanted(settings, resource), (setting) => {
      const value = machine.setting(setting.kind, ...setting.path);
      if (setting.isRight(value)) return;
      const actual = `${settingName(setting)} is ${formatJson(value)}`;
      report({ subject, actual, expected: setting.expected });
    });
  });
}
