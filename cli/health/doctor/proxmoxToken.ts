import { haPrivilege, requiredPrivileges } from "../../../config/model/nodes/proxmoxPrivileges";
import { UntrustedCertificateError } from "../../base/http/request";
import { setSecretCommand } from "../../stack/secrets";
import { type Check, type CheckContext, type Finding, ok, problem } from "../checks/check";

const key = "proxmoxApiToken";

async function checkPrivileges(context: CheckContext): Promise<Finding> {
  const privileges = await context.proxmox.privileges();
  if (privileges === undefined) {
    const fix = `pveum user token add hybrid@pve pulumi --privsep 0, then ${setSecretCommand(context, key)}`;
    return problem(key, "does not exist in Proxmox VE", fix);
  }
  const needed = [
    ...requiredPrivileges,
    ...(context.settings.sites.home.proxmox.ha ? [haPrivilege] : []),
  ];
  const missing = needed.filter((privilege) => !privileges.includes(privilege));
  if (missing.length === 0) return ok(key, `has all ${needed.length} privileges`);
  return problem(
    key,
    `lacks ${missing.join(", ")} at /`,
    `pveum role modify hybrid --append 1 --privs "${missing.join(" ")}"`,
  );
}

/** Checks that the API certificate of Proxmox VE is trusted, and the token has all privileges. */
export const proxmoxToken: Check = {
  name: "proxmox",
  site: "home",
  run: async (context) => {
    try {
      return [await checkPrivileges(context)];
    } catch (error) {
      if (!(error instanceof UntrustedCertificateError)) throw error;
      return [problem("endpoint", error.problem, error.fix)];
    }
  },
};
