import type { Site } from "../config/sections/settings";
import type { Store } from "./store";

export type Outage =
  /** `machine` is a `Machine.id`. */
  | { readonly kind: "machineDown"; readonly machine: string }
  /** A Proxmox host is off, with its VMs. `loseHost` also runs the HA manager. */
  | { readonly kind: "hostDown"; readonly host: string }
  /** The site has no connection to the internet. Its machines still reach each other. */
  | { readonly kind: "siteCutOff"; readonly site: Site }
  /** The sites cannot reach each other, but are connected to the internet. */
  | { readonly kind: "linkDown" }
  /** The operator has no connection. */
  | { readonly kind: "operatorCutOff" };

const kind = "outage";

const nameOf = (outage: Outage): string => Object.values(outage).join(" ");

/** The current outages of a world. */
export class Outages {
  public constructor(private readonly store: Store) {}

  public begin(outage: Outage): void {
    this.#outages().put(nameOf(outage), outage);
  }

  public end(outage: Outage): void {
    this.#outages().remove(nameOf(outage));
  }

  public endAll(): void {
    this.store.transaction(() => {
      for (const outage of this.current()) this.end(outage);
    });
  }

  public current(): readonly Outage[] {
    return this.#outages()
      .entries()
      .map(([, outage]) => outage);
  }

  #outages(): ReturnType<typeof this.store.collection<Outage>> {
    return this.store.collection<Outage>(kind);
  }
}
