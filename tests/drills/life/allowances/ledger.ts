import { sum } from "../../../../base/sum";

/* The claims that a cluster must accept, by the manual. It shares no code with the quotas or the budget. */

export const mibPerGib = 1_024;
export const standardClass = "hcloud-volumes";
/** Only `hybrid:hetznerVolumes` names it. The drill creates it after the deployment. */
export const newClass = "hcloud-xfs";

export interface Target {
  readonly namespace: string;
  readonly storageClass: string;
}

export interface Allowance extends Target {
  readonly count: number;
  readonly totalGiB: number;
}

export interface Claim extends Target {
  readonly name: string;
  readonly mib: number;
}

export const keyOf = ({ namespace, storageClass }: Target): string =>
  storageClass === standardClass ? namespace : `${namespace}/${storageClass}`;

export class Ledger {
  readonly #claims = new Map<string, Claim>();

  public constructor(public readonly allowances: readonly Allowance[]) {}

  public get claims(): readonly Claim[] {
    return [...this.#claims.values()];
  }

  /** What is left of the allowance, without the claim of this name. */
  public roomAt(target: Target, without = ""): { readonly count: number; readonly mib: number } {
    const isOfTarget = (other: Target): boolean => keyOf(other) === keyOf(target);
    const { count = 0, totalGiB = 0 } = this.allowances.find(isOfTarget) ?? {};
    const used = this.claims.filter(isOfTarget).filter(({ name }) => name !== without);
    return {
      count: count - used.length,
      mib: totalGiB * mibPerGib - sum(used.map(({ mib }) => mib)),
    };
  }

  /** For a new claim, or for a claim with its new size. */
  public fits(claim: Claim): boolean {
    const room = this.roomAt(claim, claim.name);
    return room.count > 0 && claim.mib <= room.mib;
  }

  public record(claim: Claim): void {
    this.#claims.set(claim.name, claim);
  }

  public forget({ name }: Claim): void {
    this.#claims.delete(name);
  }
}
