import { type Json, templateText, textAt, valueAt } from "../../../base/json";
import { hasAccountAt } from "../../../config/model/nodes/topology";
import type { Site } from "../../../config/sections/settings";
import type { StackContext } from "../../stack/context";
import {
  inputsOf,
  isAt,
  isOfProgram,
  referenceOf,
  packages,
  type Resource,
} from "../../stack/state/resources";
import type { Hetzner } from "../../stack/vendors/hetzner";
import type { Proxmox } from "../../stack/vendors/proxmox";

export interface Account<Client> {
  readonly client: Client;
  /** URN and ID of its provider in the state. Without it, the token is that of the stack file. */
  readonly provider?: string | undefined;
}

export interface Accounts {
  readonly vps?: Account<Hetzner> | undefined;
  readonly home?: Account<Proxmox> | undefined;
}

function providerOf(resources: readonly Resource[], site: Site): Resource | undefined {
  const used = resources.find(
    (resource) => isAt(site, resource) && isOfProgram(resource),
  )?.provider;
  const name = `pulumi:providers:${packages[site]}::${site === "vps" ? "hetzner" : "home"}`;
  return resources.find((resource) =>
    used === undefined ? resource.urn.endsWith(name) : referenceOf(resource) === used,
  );
}

/**
 * The accounts with which the engine deletes: those in the state. With the token of another project, every server
 * would seem to be gone.
 */
export function accountsOf(
  context: Pick<StackContext, "settings" | "hetzner" | "proxmox">,
  resources: readonly Resource[],
  skippedSite?: Site,
): Accounts {
  const accountAt = <Client>(site: Site, own: Client, stored: (inputs: Json) => Client) => {
    if (site === skippedSite) return undefined;
    const provider = providerOf(resources, site);
    if (provider) return { provider: referenceOf(provider), client: stored(inputsOf(provider)) };
    return hasAccountAt(context.settings, site) ? { client: own } : undefined;
  };
  const { hetzner, proxmox } = context;
  return {
    vps: accountAt("vps", hetzner, (inputs) => hetzner.withToken(textAt(inputs, "token"))),
    home: accountAt("home", proxmox, (inputs) => {
      const endpoint = textAt(inputs, "endpoint");
      // The state has no root, and keeps `insecure` until the next deployment.
      const own = hasAccountAt(context.settings, "home")
        ? context.settings.sites.home.proxmox
        : undefined;
      const wasInsecure = templateText(valueAt(inputs, "insecure")) === "true";
      const insecure = own?.endpoint === endpoint ? own.insecure : wasInsecure;
      return proxmox.withLogin({
        endpoint,
        insecure,
        ca: own?.ca,
        token: textAt(inputs, "apiToken"),
      });
    }),
  };
}
