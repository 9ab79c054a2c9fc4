import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import type { CostItems } from "../../../config/model/cost/hetznerBillables";
import { type Unknowns, visitStorage } from "../../../config/model/cost/storageClaims";

export { hetznerStorageClasses } from "../../../config/model/cost/storageClasses";

/** Volumes that a Kubernetes resource claims. */
interface Claim {
  readonly storageClass: string;
  readonly count: number;
  /** Size of one volume; undefined if it is unknown. */
  readonly sizeGb: number | undefined;
}

/** Claimed volumes of one size, with the name of the resource. */
interface ClaimedVolumes extends Omit<Claim, "storageClass"> {
  readonly name: string;
}

/** A resource that the Pulumi program registers. */
interface RegisteredResource {
  readonly type: string;
  readonly urn: string;
  readonly name: string;
  readonly props: unknown;
}

/** The volumes and storage classes of one resource. */
interface Entry {
  readonly name: string;
  readonly props: unknown;
  /** Number of Hetzner volumes that are resources of the program. */
  readonly volumes: number;
  /** Claims of all storage classes. */
  readonly claims: Claim[];
  /** Hetzner storage classes that the resource creates. */
  readonly classes: Set<string>;
  /** False if the resource has unknown values, which may contain further claims. */
  isComplete: boolean;
}

/** Number of volumes that an entry claims from the given classes. */
function claimedCount({ claims }: Entry, classes: ReadonlySet<string>): number {
  return claims
    .filter(({ storageClass }) => classes.has(storageClass))
    .reduce((sum, { count }) => sum + count, 0);
}

/** For programs of earlier releases. It counts only claims that name their class; the pack uses `policies/read/volumes`. */
export class VolumeLedger {
  readonly #unknowns: Unknowns;
  readonly #entries = new Map<string, Entry>();

  public constructor(unknowns: Unknowns) {
    this.#unknowns = unknowns;
  }

  /** Records a resource. Throws if it has unknown values, after the known ones are recorded. */
  public count({ type, urn, name, props }: RegisteredResource): void {
    // The stack is the first resource of every run.
    if (type === resourceType.stack) this.#entries.clear();
    const previous = this.#entries.get(urn);
    // Several policies record the same resource.
    if (previous?.isComplete === true && previous.props === props) return;
    const volumes = type === resourceType.volume ? 1 : 0;
    const entry: Entry = {
      name,
      props,
      volumes,
      claims: [],
      classes: new Set(),
      isComplete: false,
    };
    this.#entries.set(urn, entry);
    if (type.startsWith("kubernetes:")) this.#recordStorage(entry, type);
    entry.isComplete = true;
  }

  #recordStorage(entry: Entry, type: string): void {
    visitStorage(type.slice(type.lastIndexOf(":") + 1), entry.props, {
      onClaim: (storageClass, count, sizeGb) => {
        entry.claims.push({ storageClass, count, sizeGb });
      },
      onHetznerClass: (storageClass) => entry.classes.add(storageClass),
      unknowns: this.#unknowns,
    });
  }

  /**
   * The number of all volumes so far, if the resource claims volumes or creates the class of recorded
   * claims. Returns undefined for any other resource.
   *
   * @param configured further storage classes of Hetzner
   */
  public totalAt(urn: string, configured: readonly string[]): number | undefined {
    const own = this.#entries.get(urn);
    // Most resources have no volumes. Return early to avoid the sum over all entries.
    if (own === undefined || own.volumes + own.claims.length + own.classes.size === 0) {
      return undefined;
    }
    const entries = [...this.#entries.values()];
    const created = new Set([...own.classes].filter((name) => !configured.includes(name)));
    const classes = this.#hetznerClasses(configured);
    const sum = (countOf: (entry: Entry) => number): number =>
      entries.reduce((total, entry) => total + countOf(entry), 0);

    const added =
      own.volumes + claimedCount(own, classes) + sum((entry) => claimedCount(entry, created));
    if (added === 0) return undefined;
    return sum((entry) => entry.volumes + claimedCount(entry, classes));
  }

  /** All claims of Hetzner volumes. */
  public claims(configured: readonly string[]): readonly ClaimedVolumes[] {
    const classes = this.#hetznerClasses(configured);
    return [...this.#entries.values()].flatMap(({ name, claims }) =>
      claims
        .filter(({ storageClass }) => classes.has(storageClass))
        .map(({ count, sizeGb }) => ({ name, count, sizeGb })),
    );
  }

  /** Names of resources with unknown values, which may claim further volumes. */
  public get incomplete(): readonly string[] {
    return [...this.#entries.values()].flatMap(({ name, isComplete }) =>
      isComplete ? [] : [name],
    );
  }

  #hetznerClasses(configured: readonly string[]): ReadonlySet<string> {
    const created = [...this.#entries.values()].flatMap(({ classes }) => [...classes]);
    return new Set([...configured, ...created]);
  }
}

/** The cost items of the volumes that Kubernetes will create for claims. */
export function claimedVolumes(
  ledger: VolumeLedger,
  configuredClasses: readonly string[],
): readonly CostItems[] {
  const claimed = ledger.claims(configuredClasses).map(({ name, count, sizeGb }): CostItems => {
    const item = `of ${name}${count === 1 ? "" : ` ×${count}`}`;
    return sizeGb === undefined
      ? { billables: [], unknown: [`size of the volume ${item}`] }
      : { billables: [{ kind: "volume", name: item, sizeGb: sizeGb * count }], unknown: [] };
  });
  const unknown = ledger.incomplete.map((name) => `volumes that ${name} may claim`);
  return [...claimed, { billables: [], unknown }];
}
