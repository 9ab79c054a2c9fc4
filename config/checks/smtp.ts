import { editFix, settingFix } from "../fix";
import type { Problem } from "../problem";
import { appsOf } from "./appEntries";
import type { Check } from "./check";

/** Applications that ask for the relay need one, and no password travels in clear. */
export const smtp: Check = (settings): readonly Problem[] => {
  const relay = settings.smtp;
  if (relay?.security === "none" && relay.username !== undefined) {
    const message = `expected encryption for the password of 'username', got "none"`;
    return [{ path: "smtp.security", message, ...settingFix("smtp.security", "starttls") }];
  }
  return appsOf(settings)
    .filter(({ app }) => app.smtp === true && relay === undefined)
    .map(({ path }) => ({
      path: `${path}.smtp`,
      message: "expected a relay in hybrid:smtp, got none",
      ...editFix(`add the section hybrid:smtp, or remove 'smtp' at hybrid:${path}`),
    }));
};
