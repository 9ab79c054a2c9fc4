import type { Site } from "../../config/sections/settings";
import type { Machine, MachineVendor, Packet } from "../machine";
import { type Outage, Outages } from "../outages";
import { setting } from "../settings";
import type { Store } from "../store";

/** Sender of a packet. The operator is the workstation that runs the program. */
type Sender = Machine | "operator";

/** Names of the settings of a world's network. */
export const networkSettings = {
  /** Public address of the home router, which all home machines share. */
  homeAddress: "network.homeAddress",
  /** Public address of the operator; default: the operator is at home. */
  operatorAddress: "network.operatorAddress",
} as const;

/** The example stack file allows this address in `adminCidrs`. */
const defaultHomeAddress = "203.0.113.7";

export interface NetworkState {
  readonly vendors: readonly MachineVendor[];
  readonly outages: readonly Outage[];
  readonly homeAddress: string;
  readonly operatorAddress?: string;
}

/** The simulated network: sites, the home router with NAT, firewalls and outages. */
export class Network {
  public readonly machines: readonly Machine[];
  readonly #vendors: ReadonlyMap<string, MachineVendor>;
  readonly #down: ReadonlySet<string>;
  readonly #disconnected: ReadonlySet<Site>;

  /** @param isOff ids of further machines that are off */
  public constructor(
    private readonly state: NetworkState,
    isOff: ReadonlySet<string> = new Set(),
  ) {
    const entries = state.vendors.flatMap((vendor) =>
      vendor.machines().map((machine) => ({ machine, vendor })),
    );
    this.machines = entries.map(({ machine }) => machine);
    this.#vendors = new Map(entries.map(({ machine, vendor }) => [machine.id, vendor]));
    const { outages } = state;
    this.#down = new Set([
      ...isOff,
      ...outages.flatMap((outage) => (outage.kind === "machineDown" ? [outage.machine] : [])),
    ]);
    this.#disconnected = new Set(
      outages.flatMap((outage) => (outage.kind === "siteCutOff" ? [outage.site] : [])),
    );
  }

  public machine(id: string): Machine | undefined {
    return this.machines.find((machine) => machine.id === id);
  }

  public machineAt(address: string): Machine | undefined {
    return this.machines.find(({ addresses }) => addresses.includes(address));
  }

  public isUp({ id, isPoweredOn, isDisconnected = false }: Machine): boolean {
    return isPoweredOn && !isDisconnected && !this.#down.has(id);
  }

  /** Why a connection fails; undefined if it succeeds. */
  public unreachableReason(
    from: Sender,
    to: Machine,
    { protocol, port }: Pick<Packet, "protocol" | "port">,
  ): string | undefined {
    if (!this.isUp(to)) return `${to.name} is down`;
    if (from !== "operator" && !this.isUp(from)) return `${from.name} is down`;
    const has = (kind: Outage["kind"]): boolean =>
      this.state.outages.some((outage) => outage.kind === kind);
    if (from === "operator" && has("operatorCutOff")) return "the operator is disconnected";

    const origin = this.#siteOf(from);
    if (origin !== to.site) {
      const disconnected = [origin, to.site].find(
        (site) => site !== undefined && this.#disconnected.has(site),
      );
      if (disconnected !== undefined) return `the site '${disconnected}' is disconnected`;
      if (origin !== undefined && has("linkDown")) return "the link between the sites is down";
      if (to.site === "home") return "the home network is not reachable from the internet";
    }
    const source = this.#sourceAddress(from, to);
    const isAllowed =
      this.#vendors.get(to.id)?.firewallAllows(to, { from: source, protocol, port }) === true;
    return isAllowed ? undefined : `the firewall of ${to.name} rejects ${source}`;
  }

  #siteOf(sender: Sender): Site | undefined {
    if (sender !== "operator") return sender.site;
    return this.state.operatorAddress === undefined ? "home" : undefined;
  }

  #sourceAddress(from: Sender, to: Machine): string {
    const { homeAddress, operatorAddress = homeAddress } = this.state;
    if (from === "operator") return operatorAddress;
    return from.site === "home" && to.site !== "home" ? homeAddress : (from.addresses[0] ?? "");
  }
}

/** The current network of a world. */
export function readNetwork(
  store: Store,
  vendors: readonly MachineVendor[],
  isOff?: ReadonlySet<string>,
): Network {
  const operatorAddress = setting<string | undefined>(
    store,
    networkSettings.operatorAddress,
    undefined,
  );
  return new Network(
    {
      vendors,
      outages: new Outages(store).current(),
      homeAddress: setting(store, networkSettings.homeAddress, defaultHomeAddress),
      ...(operatorAddress !== undefined && { operatorAddress }),
    },
    isOff,
  );
}
