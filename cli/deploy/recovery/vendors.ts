import { messageOf } from "../../../config/messageOf";
import { HetznerCloud, type Kind } from "../../../simulation/hetzner/cloud";
import type { Store } from "../../../simulation/store";
import type { HetznerCollection } from "../../stack/state/candidates";

/** Finds the ID of a Hetzner resource by its name, or of a primary IP by its address. */
export type FindNumber = (
  collection: HetznerCollection,
  value: string,
  field?: "ip" | "name",
) => Promise<number | undefined>;

const timeoutMilliseconds = 30_000;

/**
 * Uses the Hetzner Cloud API.
 *
 * @throws Error if the API does not respond or rejects the token
 */
export function hetznerApi(token: string, endpoint = "https://api.hetzner.cloud/v1"): FindNumber {
  return async (collection, value, field = "name") => {
    const response = await fetch(
      `${endpoint}/${collection}?${field}=${encodeURIComponent(value)}`,
      {
        headers: { authorization: `Bearer ${token}` },
        signal: AbortSignal.timeout(timeoutMilliseconds),
      },
    ).catch((error: unknown) => {
      // The message of `fetch` itself is only "fetch failed".
      const { cause = error } = error as { readonly cause?: unknown };
      throw new Error(`${endpoint} does not respond: ${messageOf(cause)}. Fix: check the network`);
    });
    if (!response.ok) {
      throw new Error(
        `${endpoint}/${collection}: expected a list, got HTTP ${response.status}. Fix: check hybrid:hcloudToken`,
      );
    }
    const body = (await response.json()) as Record<string, readonly { readonly id: number }[]>;
    return body[collection]?.[0]?.id;
  };
}

const kinds = {
  firewalls: "firewall",
  placement_groups: "placement_group",
  primary_ips: "primary_ip",
  servers: "server",
} as const satisfies Readonly<Record<HetznerCollection, Kind>>;

/** Uses the simulated Hetzner Cloud of the lab. */
export function simulatedHetzner(world: Store): FindNumber {
  const cloud = new HetznerCloud(world);
  return (collection, value, field = "name") => {
    const resources: readonly {
      readonly id: number;
      readonly name: string;
      readonly ip?: string;
    }[] = cloud.all(kinds[collection]);
    return Promise.resolve(resources.find((resource) => resource[field] === value)?.id);
  };
}
