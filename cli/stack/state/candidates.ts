import { resourceType } from "../../../base/pulumi/resourceTypes";
import { maskedSecret, unknownValue } from "../../../base/pulumi/engineValues";

/** The used part of a step of `pulumi preview --json`. Secrets are masked. */
export interface PreviewStep {
  readonly op: string;
  readonly urn: string;
  readonly oldState?: { readonly outputs?: Readonly<Record<string, unknown>> };
  readonly newState?: {
    readonly type: string;
    readonly inputs?: Readonly<Record<string, unknown>>;
    readonly custom?: boolean;
    readonly parent?: string;
    /** URN and ID. */
    readonly provider?: string;
  };
}

/** Collections of the Hetzner API. */
export type HetznerCollection = "firewalls" | "placement_groups" | "primary_ips" | "servers";

/** How to find the ID of a resource that may exist already. */
type Lookup =
  /** The program sets the ID. The provider reports whether the resource exists. */
  | { readonly by: "id"; readonly id: string }
  /** Hetzner assigned the ID. The API returns it for a name. */
  | { readonly by: "name"; readonly collection: HetznerCollection; readonly name: string }
  /** After the bootstrap, the Kubernetes API of this node accepts connections. */
  | { readonly by: "bootstrap"; readonly node: string };

/** A resource that the program would create, but that may exist already. */
export interface Candidate {
  readonly urn: string;
  readonly type: string;
  /** Logical name in the program. */
  readonly name: string;
  readonly lookup: Lookup;
  /** The inputs that are known before the deployment and not masked. */
  readonly inputs: Readonly<Record<string, unknown>>;
  /** The vendor shows its secret only once, so the next deployment must replace the resource. */
  readonly hasLostSecret: boolean;
}

const placeholders = [unknownValue, maskedSecret];

/** Whether a preview shows a placeholder for an unknown or secret value. */
export const isPlaceholder = (value: unknown): boolean =>
  typeof value === "string" && placeholders.some((placeholder) => value.includes(placeholder));

const knownInputs = (inputs: Inputs): Inputs =>
  Object.fromEntries(
    Object.entries(inputs).filter(
      ([, value]) =>
        !placeholders.some((placeholder) => JSON.stringify(value).includes(placeholder)),
    ),
  );

type Inputs = Readonly<Record<string, unknown>>;

const text = (value: unknown): string | undefined =>
  typeof value === "string" || typeof value === "number" ? `${value}` : undefined;

const byName =
  (collection: HetznerCollection) =>
  ({ name }: Inputs): Lookup | undefined => {
    const known = text(name);
    return known === undefined ? undefined : { by: "name", collection, name: known };
  };

/** The ID for an import as the provider documents it: values of inputs with a separator. */
const byId =
  (separator: string, ...keys: readonly string[]) =>
  (inputs: Inputs): Lookup | undefined => {
    const parts = keys.map((key) => text(inputs[key]));
    return parts.includes(undefined) ? undefined : { by: "id", id: parts.join(separator) };
  };

const lookups: Readonly<Record<string, (inputs: Inputs) => Lookup | undefined>> = {
  "hcloud:index/firewall:Firewall": byName("firewalls"),
  "hcloud:index/placementGroup:PlacementGroup": byName("placement_groups"),
  "hcloud:index/primaryIp:PrimaryIp": byName("primary_ips"),
  "hcloud:index/server:Server": byName("servers"),
  // VMs are not imported, but read by a refresh: see `vms.ts`.
  [resourceType.homeVm]: byId("/", "nodeName", "vmId"),
  "proxmoxve:hardware/mapping/pci:Pci": byId("", "name"),
  "proxmoxve:index/haresource:Haresource": byId("", "resourceId"),
  "proxmoxve:index/harule:Harule": byId("", "rule"),
  "proxmoxve:index/roleLegacy:RoleLegacy": byId("", "roleId"),
  "proxmoxve:index/userLegacy:UserLegacy": byId("", "userId"),
  "proxmoxve:user/token:Token": byId("!", "userId", "tokenName"),
  [resourceType.bootstrap]: ({ node }) => {
    const known = text(node);
    return known === undefined ? undefined : { by: "bootstrap", node: known };
  },
};

const typesWithLostSecret: readonly string[] = ["proxmoxve:user/token:Token"];

/**
 * The resources that a preview would create and that may exist already. All other types can be created
 * again: they exist only in the state (passwords, secrets), the provider adopts existing ones (grants, machine
 * configs, Kubernetes objects), or it overwrites them (disk images).
 */
export function importCandidates(steps: readonly PreviewStep[]): readonly Candidate[] {
  return steps.flatMap(({ op, urn, newState }) => {
    if (op !== "create" || newState === undefined) return [];
    const { type, inputs = {} } = newState;
    const lookup = lookups[type]?.(knownInputs(inputs));
    if (lookup === undefined) return [];
    const name = urn.split("::").at(-1) ?? "";
    const hasLostSecret = typesWithLostSecret.includes(type);
    return [{ urn, type, name, lookup, inputs: knownInputs(inputs), hasLostSecret }];
  });
}

/** URNs of the providers that an import needs and that the state lacks. */
export const missingProviders = (steps: readonly PreviewStep[]): readonly string[] =>
  steps.flatMap(({ op, urn, newState }) => {
    const isNeeded = /^pulumi:providers:(hcloud|proxmoxve)$/.test(newState?.type ?? "");
    return op === "create" && isNeeded ? [urn] : [];
  });

/** An entry of the file that `pulumi preview --import-file` writes and `pulumi import` reads. */
interface ImportEntry {
  readonly type: string;
  readonly name: string;
  readonly id?: string;
  /** Name in the program, if `name` was changed to be unique. */
  readonly logicalName?: string;
  /** Name of another entry or key of `nameTable`. */
  readonly parent?: string;
  readonly component?: boolean;
}

export interface ImportFile {
  readonly nameTable?: Readonly<Record<string, string>>;
  readonly resources: readonly ImportEntry[];
}

/** Reduces an import file to resources with known IDs and their missing parent components. */
export function importFileFor(file: ImportFile, ids: ReadonlyMap<Candidate, string>): ImportFile {
  const found = [...ids].flatMap(([{ type, name }, id]) =>
    file.resources
      .filter((entry) => entry.type === type && (entry.logicalName ?? entry.name) === name)
      .map((entry) => ({ ...entry, id })),
  );
  const parents = new Set<ImportEntry>();
  const addParents = ({ parent }: ImportEntry): void => {
    const component = file.resources.find((entry) => entry.component && entry.name === parent);
    if (component === undefined || parents.has(component)) return;
    addParents(component);
    parents.add(component);
  };
  found.forEach(addParents);
  return { ...file, resources: [...parents, ...found] };
}
