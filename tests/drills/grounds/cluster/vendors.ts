import { hostNetworkSetting } from "../../../../simulation/http/proxmox";
import {
  type ServedVendors,
  serveVendors,
  type VendorAccounts,
} from "../../../../simulation/http/serveVendors";
import { networkSettings } from "../../../../simulation/network/network";
import { changeSetting } from "../../../../simulation/settings";
import type { Lab } from "../../../../lab/lab";
import { startSupervisor } from "../../../../lab/supervisor/control";
import { serveImageFactory } from "./imageFactory";

export interface OwnerVendors extends ServedVendors {
  /** The variables that lead an owner's commands to these vendors. */
  readonly variables: NodeJS.ProcessEnv;
  /** The options with which `hybrid init` and `hybrid restore` find and trust this Proxmox VE. */
  readonly proxmoxOptions: readonly string[];
}

/** Starts what `hybrid init` and `hybrid up` need: the APIs of the vendors, the Image Factory, and the lab's supervisor. */
export async function startVendors(
  { directory, world, networks }: Lab,
  accounts: VendorAccounts & { readonly publicAddress: string },
): Promise<OwnerVendors> {
  const host = (number: number): string => `${networks.homePrefix}.${number}`;
  const lan = { addresses: [`${host(253)}/24`], gateway: host(254), nameservers: [host(254)] };
  changeSetting(world, hostNetworkSetting, lan);
  changeSetting(world, networkSettings.homeAddress, accounts.publicAddress);
  await startSupervisor(directory, "fast");
  return serveOwnerVendors(world, accounts);
}

/** The APIs of the vendors and the Image Factory alone. */
export async function serveOwnerVendors(
  world: Lab["world"],
  accounts: VendorAccounts,
): Promise<OwnerVendors> {
  const [vendors, factory] = await Promise.all([
    serveVendors(world, accounts),
    serveImageFactory(world),
  ]);
  return {
    ...vendors,
    variables: {
      HCLOUD_ENDPOINT: vendors.hetzner,
      HYBRID_IMAGE_FACTORY: factory.url,
      HYBRID_PUBLIC_ADDRESS_URL: vendors.publicAddressUrl,
    },
    proxmoxOptions: [
      "--proxmox",
      vendors.proxmox,
      "--proxmox-fingerprint",
      vendors.proxmoxFingerprint,
    ],
    close: () => {
      vendors.close();
      factory.close();
    },
  };
}
