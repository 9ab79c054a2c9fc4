import type { FindNumber } from "../../cli/deploy/recovery/vendors";
import { HetznerCloud, type Kind } from "../../simulation/hetzner/cloud";
import type { Store } from "../../simulation/store";
import type { HetznerCollection } from "../../cli/stack/state/candidates";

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
