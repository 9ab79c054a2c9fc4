import { rulesConfiguration } from "../../policies/engine/stackConfiguration";
import { offerLine, policyKey, policySettings } from "../../policies/engine/stackFileLine";

const lead = "\nTo allow it, write in the stack file: ";

/** End of a message that offers settings. */
export const toAllow = (rule: string, settings: Readonly<Record<string, unknown>>): string =>
  offerLine(policySettings(rule, settings));

/** The settings that a message offers, by rule, as `hybrid:policy` would set them. */
export function offeredIn(message: string): Readonly<Record<string, object>> | undefined {
  const [, line] = message.split(lead);
  if (!line?.startsWith(policyKey)) return undefined;
  const json = line.slice(policyKey.length + 2);
  return rulesConfiguration({ [policyKey]: json }) as Readonly<Record<string, object>>;
}
