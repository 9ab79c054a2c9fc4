import { FixableError } from "../../../base/fixableError";
import { messageOf } from "../../../base/messageOf";
import type { Site } from "../../../config/sections/settings";
import type { Account, Accounts } from "../../deploy/removal/accounts";
import {
  type ProxmoxObjects,
  proxmoxObjects,
  proxmoxTokenFault,
} from "../../deploy/removal/proxmox";
import { tokenRunbook } from "../../stack/vendors/rejectedToken";
import { type HetznerObjects, hetznerObjects, hetznerTokenFault } from "./hetzner";

/** What the vendors have. A site is absent if it was not asked. */
export interface Inventory {
  readonly vps?: HetznerObjects | undefined;
  readonly home?: ProxmoxObjects | undefined;
}

const unanswered =
  (site: Site) =>
  (error: unknown): never => {
    throw new FixableError(
      messageOf(error),
      `run the command again when it responds. '--skip-site ${site}' destroys the rest now`,
      { cause: error },
    );
  };

export async function inventoryOf({ vps, home }: Accounts): Promise<Inventory> {
  const [atHetzner, atHome] = await Promise.all([
    vps && hetznerObjects(vps.client).catch(unanswered("vps")),
    home && proxmoxObjects(home.client).catch(unanswered("home")),
  ]);
  return { vps: atHetzner, home: atHome };
}

/** @throws Error if a token cannot delete, which would stop the destruction halfway */
export async function requireTokens({ vps, home }: Accounts): Promise<void> {
  const refuse = (key: string, { provider }: Account<unknown>, fault: string | undefined): void => {
    if (fault === undefined) return;
    const renewal = provider === undefined ? `hybrid secret set ${key}` : `follow ${tokenRunbook}`;
    const fix = fault.startsWith("lacks")
      ? "give its role these privileges (docs/start/getting-started.md#proxmox-ve)"
      : renewal;
    throw new FixableError(
      `hybrid:${key}: the token${provider === undefined ? "" : " in the state"} ${fault}`,
      fix,
    );
  };
  if (vps) refuse("hcloudToken", vps, await hetznerTokenFault(vps.client).catch(unanswered("vps")));
  if (home)
    refuse("proxmoxApiToken", home, await proxmoxTokenFault(home.client).catch(unanswered("home")));
}
