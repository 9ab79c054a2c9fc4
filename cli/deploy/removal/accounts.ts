import { templateText, textAt, valueAt } from "../../../config/json";
import { hasSite } from "../../../config/planning/topology";
import type { Site } from "../../../config/schema";
import type { CheckContext } from "../../stack/checkContext";
import { requireSecret } from "../../stack/secrets";
import type { ProxmoxAccess } from "../../stack/vendors/proxmox";
import type { HetznerProject } from "../../stack/vendors/hetznerRequest";
import {
  inputsOf,
  isAt,
  isOfProgram,
  keyOf,
  packages,
  type Resource,
} from "../../stack/state/resources";

export interface Account {
  /** URN and ID of its provider in the state. Without it, the token is that of the stack file. */
  readonly provider?: string | undefined;
}

export interface HetznerAccount extends Account, HetznerProject {}

export interface ProxmoxAccount extends Account, ProxmoxAccess {
  readonly token: string;
}

export interface Accounts {
  readonly vps?: HetznerAccount;
  readonly home?: ProxmoxAccount;
}

function providerOf(resources: readonly Resource[], site: Site): Resource | undefined {
  const used = resources.find((one) => isAt(site, one) && isOfProgram(one))?.provider;
  const name = `pulumi:providers:${packages[site]}::${site === "vps" ? "hetzner" : "home"}`;
  return resources.find((one) =>
    used === undefined ? one.urn.endsWith(name) : keyOf(one) === used,
  );
}

/**
 * The accounts with which the engine deletes: those in the state. With the token of another project, every server
 * would seem to be gone.
 */
export async function accountsOf(
  context: CheckContext,
  resources: readonly Resource[],
  skippedSite?: Site,
): Promise<Accounts> {
  const { settings, stack, endpoints } = context;
  const [hetzner, proxmox] = [providerOf(resources, "vps"), providerOf(resources, "home")];
  const has = (site: Site, provider?: Resource): boolean =>
    site !== skippedSite && (provider !== undefined || hasSite(settings, site));
  const vps = async (): Promise<HetznerAccount> => ({
    provider: hetzner && keyOf(hetzner),
    endpoint: endpoints.hetzner,
    token: hetzner
      ? textAt(inputsOf(hetzner), "token")
      : await requireSecret(context, "hcloudToken"),
  });
  const home = async (): Promise<ProxmoxAccount> => {
    if (!proxmox)
      return { stack, settings, token: await requireSecret(context, "proxmoxApiToken") };
    const inputs = inputsOf(proxmox);
    const insecure = templateText(valueAt(inputs, "insecure")) === "true";
    return {
      provider: keyOf(proxmox),
      stack,
      settings: {
        sites: { home: { proxmox: { endpoint: textAt(inputs, "endpoint"), insecure } } },
      },
      token: textAt(inputs, "apiToken"),
    };
  };
  return {
    ...(has("vps", hetzner) && { vps: await vps() }),
    ...(has("home", proxmox) && { home: await home() }),
  };
}
