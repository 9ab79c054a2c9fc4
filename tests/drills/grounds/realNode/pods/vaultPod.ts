import { activeUrl, flavors, imageOf } from "../../../../../components/vault/flavors";
import { vaultNamespace } from "../../../../../components/vault/names";
import { programOf } from "../../daemons/prerequisites";
import type { Image } from "../images";
import { type Context, shellOf } from "./podDrill";

export const flavor = flavors.openbao;

export const vaultImage: Image = {
  name: imageOf(flavor),
  files: { "/usr/bin/bao": programOf("bao") },
};

/** Runs a command after a login as administrator, which is a write. */
export async function runAs(context: Context, account: string, command: string): Promise<string> {
  const jwt = await context.stage.kubectl("create", "token", "-n", vaultNamespace, account);
  const inVault = shellOf(context, vaultNamespace, "openbao-0");
  return inVault(`export BAO_ADDR=${activeUrl(flavor)}
    BAO_TOKEN=$(bao write -field=token auth/kubernetes/login role=admin jwt=${jwt.trim()}) &&
    export BAO_TOKEN && ${command}`);
}
