import { type JsonObject, textAt } from "../../../base/json";
import type { StateResource } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { nameOfUrn, typeOfUrn, typesOfUrn, urnOfProvider } from "../../../base/pulumi/urn";
import { providerComponents } from "../../shared/kubernetes/unregisteredObjects";

/* Compares what a program has declared with the state, as the engine does before it deletes. */

/** The thing that a resource manages, whatever its URN. */
export interface Identity {
  readonly key: string;
  /** Empty in the state of an object without one. */
  readonly namespace?: string;
  readonly cluster?: string;
}

export interface Declared {
  readonly urn: string;
  readonly parent: string;
  /** Undefined until they are known. */
  aliases?: readonly string[];
  identity?: Identity | undefined;
  isRegistered?: true;
  /** The provider registers it, so the program cannot give it options. */
  readonly isOfProvider?: true;
}

export interface Deployed extends StateResource {
  readonly dependencies?: readonly string[];
  readonly external?: boolean;
  readonly pendingReplacement?: boolean;
  readonly taint?: boolean;
}

export interface Scope {
  /** Whether the run is an update that deletes this resource, if the program lacks it. */
  readonly deletes: (urn: string) => boolean;
  /** Whether a protection in the state would fail the run. */
  readonly protects: boolean;
}

/** What only the CLI can tell. It is asked once a resource is in doubt. */
export interface Details extends Scope {
  readonly resources: ReadonlyMap<string, Deployed>;
}

/** The declaration that continues a URN of the state. */
type SuccessorOf = (old: string) => Declared | undefined;

const page = "docs/pulumi/components.md#rename-or-remove";
const nodeSteps = "docs/runbooks/nodes.md#remove-a-node";

const labelOf = (urn: string): string => `${typeOfUrn(urn).replace(/.*:/, "")} '${nameOfUrn(urn)}'`;

export function childUrn(parent: string, type: string, name: string): string {
  const types = typesOfUrn(parent) === resourceType.stack ? type : `${typesOfUrn(parent)}$${type}`;
  return [...parent.split("::", 2), types, name].join("::");
}

const isProviderComponent = (urn: string): boolean => providerComponents.test(typeOfUrn(urn));

export const isKey = (urn: string): boolean => urn.includes(`${resourceType.persistentAuth}$`);

const isMachine = (urn: string): boolean =>
  [resourceType.server, resourceType.homeVm, resourceType.ownMachine].some((type) =>
    typesOfUrn(urn).endsWith(`${resourceType.talosNode}$${type}`),
  );

/** Undefined for a resource of which a program can have two. @param name of a Kubernetes object or a Helm release */
export function keyOf(urn: string, name = ""): string | undefined {
  if (isMachine(urn)) return labelOf(urn);
  if (isKey(urn) && typeOfUrn(urn) === resourceType.machineSecrets) return "keys";
  const [, group, kind] =
    /^kubernetes:(?:core\/)?(.*\/)?\w+:(\w+)(?<!Patch)$/.exec(typeOfUrn(urn)) ?? [];
  return kind && name ? `${group ?? ""}${kind} ${name}` : undefined;
}

export class Comparison {
  /** The URNs of the state, by namespace and key. */
  readonly #holders = new Map<string, readonly string[]>();

  /** @param state type and outputs of each resource at the start of the run, by URN */
  public constructor(
    /** By URN. */
    private readonly declared: ReadonlyMap<string, Declared>,
    private readonly state: JsonObject,
    private readonly details: () => Details,
  ) {
    for (const [urn, resource] of Object.entries(state)) {
      const at = typeOfUrn(urn) === resourceType.release ? ["outputs"] : ["outputs", "metadata"];
      const key = keyOf(urn, textAt(resource, ...at, "name"));
      const place = `${textAt(resource, ...at, "namespace")}/${key}`;
      if (key) this.#holders.set(place, [...(this.#holders.get(place) ?? []), urn]);
    }
    // Among several clusters, new keys belong to a further one.
    if (this.#holders.get("/keys")?.length !== 1) this.#holders.delete("/keys");
  }

  #holdersOf({ key, namespace }: Identity): readonly string[] {
    return (namespace ? ["", namespace] : [""]).flatMap(
      (place) => this.#holders.get(`${place}/${key}`) ?? [],
    );
  }

  /** The URN of a declaration in the state: empty for a new one, and undefined while an alias is unknown. */
  #formerUrn({ urn, parent, aliases }: Declared): string | undefined {
    if (urn in this.state) return urn;
    const outer = this.declared.get(parent);
    const above = outer ? this.#formerUrn(outer) : parent;
    if (aliases === undefined || above === undefined) return undefined;
    const [prefix, old] = [nameOfUrn(parent), above || parent];
    const inherited = (old === parent ? [] : [urn, ...aliases]).flatMap((candidate) => {
      const name = nameOfUrn(candidate);
      const renamed = name.startsWith(prefix) ? nameOfUrn(old) + name.slice(prefix.length) : name;
      return [...(candidate === urn ? [] : [name]), renamed].map((formerName) =>
        childUrn(old, typeOfUrn(candidate), formerName),
      );
    });
    return [...aliases, ...inherited].find((candidate) => candidate in this.state) ?? "";
  }

  #successors(): SuccessorOf {
    let all: ReadonlyMap<string | undefined, Declared> | undefined;
    return (old) =>
      this.declared.get(old) ??
      (all ??= new Map(
        [...this.declared.values()].map((declaration) => [
          this.#formerUrn(declaration),
          declaration,
        ]),
      )).get(old);
  }

  /** A resource of the state and its parents, the outermost first. */
  #lineage(urn: string): readonly string[] {
    const isParent = (candidate: string): boolean =>
      childUrn(candidate, typeOfUrn(urn), nameOfUrn(urn)) === urn &&
      nameOfUrn(urn).startsWith(nameOfUrn(candidate));
    if (!typesOfUrn(urn).includes("$")) return [urn];
    const parent =
      this.details().resources.get(urn)?.parent ?? Object.keys(this.state).find(isParent);
    return [...(parent ? this.#lineage(parent) : []), urn];
  }

  #isLost(urn: string, { cluster }: Identity, isNew: boolean): boolean {
    const { resources, deletes, protects } = this.details();
    const { protect = false, retainOnDelete, external, provider = "" } = resources.get(urn) ?? {};
    if (!deletes(urn) || external) return false;
    if (cluster === undefined) return protect && protects;
    const deployedIn = resources.get(urnOfProvider(provider))?.outputs?.["clusterIdentifier"];
    // Without its provider, an object that the state has twice can be in two clusters.
    return (
      (provider ? deployedIn === cluster : isNew) && (!retainOnDelete || (protect && protects))
    );
  }

  /** Names the outermost resource that needs the alias, because its children inherit it. */
  #renameError(
    declaration: Declared,
    old: string,
    successorOf: SuccessorOf,
    isNew: boolean,
  ): readonly [string, string] {
    if (successorOf(old) || this.#formerUrn(declaration)) {
      const fix =
        successorOf(old) || isNew
          ? "give each object the resource name that it was deployed with"
          : `deploy '${nameOfUrn(old)}' once more with 'retainOnDelete: true', or run: pulumi state delete '${old}'`;
      return [
        old,
        `${labelOf(old)}: this run would delete its object, which the program declares as '${nameOfUrn(declaration.urn)}'. Fix: ${fix}`,
      ];
    }
    const missing = this.#lineage(old).filter((urn) => !successorOf(urn));
    let [from, to] = [old, declaration];
    for (
      let above = this.declared.get(declaration.parent);
      above;
      above = this.declared.get(above.parent)
    ) {
      const type = typeOfUrn(above.urn);
      const match = missing.find((urn) => typeOfUrn(urn) === type);
      // A refused run leaves a component of the provider in the state, and its objects take no options.
      const needsAlias = isProviderComponent(above.urn) || !this.#formerUrn(above);
      if (match && needsAlias) [from, to] = [match, above];
    }
    const finding = `${labelOf(from)}: the program declares it under a new URN, as '${nameOfUrn(to.urn)}', so this run would delete it.`;
    if (to.isOfProvider) {
      return [
        from,
        `${finding}\n  Fix: undo the edit. An object of ${labelOf(to.parent)} takes no alias, so remove it in one deployment and add it in the next: ${page}`,
      ];
    }
    const alias =
      typesOfUrn(from) === typesOfUrn(to.urn)
        ? `{ name: ${JSON.stringify(nameOfUrn(from))} }`
        : JSON.stringify(from);
    // The provider registers its component before the objects, and answers after them.
    const isInState =
      to !== declaration && (to.isRegistered === true || isProviderComponent(to.urn));
    // The engine ignores the alias of a URN that the state has.
    const first = isInState
      ? "unless this was a preview, undo the edit and deploy once. Then "
      : "";
    const other = isKey(old)
      ? "If a HybridCluster creates it, give that cluster its former name as the alias instead"
      : `To remove it instead, see ${page}`;
    return [
      from,
      `${finding}\n  Fix: ${first}add the option 'aliases: [${alias}]' to '${nameOfUrn(to.urn)}'.\n  ${other}`,
    ];
  }

  /**
   * The errors for things that the run would delete under one URN, and that the program declares under another.
   *
   * @param undecided the URNs to compare. Those that need no further comparison before the end are removed from it.
   */
  public renames(
    hasEnded: boolean,
    undecided = new Set<string>(this.declared.keys()),
  ): readonly string[] {
    const successorOf = this.#successors();
    const errors = new Map<string, string>();
    for (const urn of undecided) {
      const declaration = this.declared.get(urn);
      const former = declaration && this.#formerUrn(declaration);
      if (declaration?.identity === undefined || former === undefined) continue;
      const holders = this.#holdersOf(declaration.identity);
      const others = holders.filter((old) => old !== former);
      const isNew = !holders.includes(former);
      // If the state already has both URNs, nothing is gained by a refusal before the end.
      const canWait = !hasEnded && !isNew;
      for (const old of others) {
        const next = successorOf(old);
        const stays = next
          ? !next.identity || this.#holdersOf(next.identity).includes(old)
          : canWait;
        if (!stays && this.#isLost(old, declaration.identity, isNew))
          errors.set(...this.#renameError(declaration, old, successorOf, isNew));
      }
      if (others.every((old) => successorOf(old)?.identity)) undecided.delete(urn);
    }
    return withoutDefaultKeys(errors);
  }

  /** Our components and their children that the run would delete. Valid once the program has ended. */
  public missing(): readonly Deployed[] {
    const successorOf = this.#successors();
    return Object.keys(this.state)
      .filter(
        (urn) =>
          /(^|\$)hybrid:[^$]+(\$[^$]+)?$/.test(typesOfUrn(urn)) && !successorOf(urn)?.isRegistered,
      )
      .flatMap((urn) => this.details().resources.get(urn) ?? [])
      .filter(({ urn }) => this.details().deletes(urn));
  }

  /** One error for each missing component with a protected resource. */
  public removals(stack: string): readonly string[] {
    const missing = this.missing();
    const groups = new Map<string, readonly string[]>();
    for (const { urn } of missing.filter(({ protect }) => protect && this.details().protects)) {
      const top =
        this.#lineage(urn).find((above) => missing.some((resource) => resource.urn === above)) ??
        urn;
      groups.set(top, [...(groups.get(top) ?? []), urn]);
    }
    return [...groups].map(
      ([top, urns]) =>
        `${labelOf(top)}: is deployed and protected, but the program has not created it.\n` +
        `  Fix: restore it. If you renamed it, add the option 'aliases: [{ name: ${JSON.stringify(nameOfUrn(top))} }]'.\n` +
        `  ${removalSteps(top, urns, stack)}`,
    );
  }

  public machineWarnings(): readonly string[] {
    return this.missing()
      .filter(
        ({ urn, retainOnDelete, type }) =>
          isMachine(urn) && !retainOnDelete && type !== resourceType.ownMachine,
      )
      .map(
        ({ urn }) =>
          `node ${nameOfUrn(urn)}: the program no longer creates it, so its machine is deleted with its disks (${nodeSteps})`,
      );
  }
}

function removalSteps(top: string, urns: readonly string[], stack: string): string {
  if (urns.some(isKey)) return `Keep its keys, because the backups need them: ${page}`;
  if (typeOfUrn(top) === resourceType.hybridCluster) return `To remove it, see ${page}`;
  if (typesOfUrn(top).includes(resourceType.talosNode)) return `To remove it, follow ${nodeSteps}`;
  return `To delete it with its data, first run: pulumi state unprotect --stack ${stack} '${urns.join("' '")}'`;
}

/** The keys that a cluster has created follow its alias. */
function withoutDefaultKeys(errors: ReadonlyMap<string, string>): readonly string[] {
  const ofClusters = new Set([...errors.keys()].map(authUrnOf).filter(Boolean));
  return [...errors].flatMap(([urn, text]) => (ofClusters.has(urn) ? [] : text));
}

/** The URN of the default `auth` of a cluster; empty for another resource. */
export const authUrnOf = (urn: string): string =>
  typeOfUrn(urn) === resourceType.hybridCluster
    ? `${urn.replace(`${resourceType.hybridCluster}::`, `${resourceType.persistentAuth}::`)}-auth`
    : "";
