import { editFix, settingFix } from "../../config/problems/fix";
import type { Problem } from "../../config/problems/problem";
import { appsOf } from "../apps/checks/appEntries";
import type { Check, PartialSettings } from "../../config/checks/common/check";

/** The encryption that a server expects on a port. */
const usualSecurity: Readonly<Record<number, string>> = {
  25: "starttls",
  465: "tls",
  587: "starttls",
};

function securityProblems({
  smtp: { port = 0, security } = {},
}: PartialSettings): readonly Problem[] {
  const usual = usualSecurity[port];
  if (usual === undefined || security === undefined || [usual, "none"].includes(security))
    return [];
  const path = "smtp.security";
  const message = `expected "${usual}" on port ${port}, got "${security}"; a relay that follows the standard refuses the connection`;
  return [{ path, message, ...settingFix(path, usual), isWarning: true }];
}

/** Applications that ask for the relay need one, and no password travels in clear. */
export const smtp: Check = (settings): readonly Problem[] => {
  const relay = settings.smtp;
  if (relay?.security === "none" && relay.username !== undefined) {
    const message = `expected encryption for the password of 'username', got "none"`;
    return [{ path: "smtp.security", message, ...settingFix("smtp.security", "starttls") }];
  }
  const withoutRelay = appsOf(settings)
    .filter(({ app }) => app.smtp === true && relay === undefined)
    .map(({ path }) => ({
      path: `${path}.smtp`,
      message: "expected a relay in hybrid:smtp, got none",
      ...editFix(`add the section hybrid:smtp, or remove 'smtp' at hybrid:${path}`),
    }));
  return [...securityProblems(settings), ...withoutRelay];
};
