import { type Bill, totalEuros } from "../../../config/model/cost/bill";
import { allNodes } from "../../../config/model/nodes/allNodes";
import type { Billable } from "../../../config/model/cost/billable";
import { ownCostsOf, ownersBill } from "../../../config/model/cost/ownersBill";
import {
  deployedOrderLabels,
  deployedServer,
  orderDates,
  statedOrderLabels,
} from "../../../config/model/cost/serverOrder";
import { today } from "../../../config/problems/exemption";
import type { PersistentVolume } from "../../../base/kubernetes/kinds/builtIn";
import type { StateResource } from "../../../base/pulumi/state";
import type { Settings } from "../../../config/sections/settings";
import { storageBillables } from "./storageCost";

/** What a command knows of the deployed stack. */
export interface Deployed {
  /** The resources of the state. A server that they lack is a new order. Without them, `orderedOn` counts. */
  readonly resources?: readonly StateResource[] | undefined;
  /** The PersistentVolumes of the cluster. */
  readonly volumes?: readonly PersistentVolume[] | undefined;
}

/** The monthly cost of servers, addresses and volumes. */
export function billOf(settings: Settings, { resources, volumes }: Deployed = {}): Bill {
  const servers = allNodes(settings).flatMap((node): Billable[] => {
    if (node.site !== "vps") return [];
    const { name, serverType, backups, location = settings.sites.vps.location } = node;
    const labels = resources
      ? deployedOrderLabels(node, deployedServer(resources, name), today())
      : statedOrderLabels(node);
    return [
      { kind: "server", name, serverType, location, ...orderDates(labels), hasBackups: backups },
      { kind: "primaryIpv4", name: `of ${name}` },
    ];
  });
  const storage = storageBillables(settings, volumes);
  return ownersBill([...servers, ...storage], ownCostsOf(settings.policy));
}

/** The monthly total if all servers were ordered today; undefined if no server holds another price. */
export function eurosIfNew(settings: Settings, deployed: Deployed = {}): number | undefined {
  const held = billOf(settings, deployed);
  const renewed = billOf(settings, { ...deployed, resources: [] });
  const total = totalEuros(renewed.lines);
  return renewed.unpriced.length > 0 || total === totalEuros(held.lines) ? undefined : total;
}
