import * as pulumi from "@pulumi/pulumi";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { deployedResources } from "../../../base/pulumi/stackState";
import { ClusterProvider } from "../../shared/kubernetes/clusterProvider";
import { mapInput } from "../../shared/kubernetes/inputs";
import { providerComponents } from "../../shared/kubernetes/unregisteredObjects";
import { childUrn, type Declared, keyOf } from "./findings";

/** What the SDK's types omit of a resource. `urn` resolves only after the registration. */
interface Internals {
  readonly urn: { readonly promise: () => Promise<string> };
  readonly __pulumiType: string;
  readonly __name: string;
  readonly __aliases?: readonly pulumi.Input<string>[];
  readonly __childResources?: ReadonlySet<pulumi.Resource>;
  readonly __transformations: pulumi.ResourceTransformation[];
}

type Named = Partial<Record<"name" | "namespace", pulumi.Input<string | undefined>>>;

const internalsOf = (resource: pulumi.Resource): Internals => resource as unknown as Internals;

/** Whether the SDK has these internals. @param hasChildren whether the program has created a resource */
export function hasInternals(hasChildren: boolean): boolean {
  const stack = (pulumi.runtime.getStackResource() ?? {}) as Partial<Internals>;
  const { __transformations: all, __aliases: aliases, __childResources: children } = stack;
  const { __pulumiType: type, __name: name, urn } = stack;
  return (
    [all, aliases].every(Array.isArray) &&
    [type, name, urn?.promise].every(Boolean) &&
    (children === undefined ? !hasChildren : children instanceof Set)
  );
}

/**
 * The resources of the program by URN, from the moment of their construction. It includes those before this call.
 *
 * @param identified gets the URN of each resource whose identity has become known
 * @param mayRegister holds back an object that the provider registers, such as one of a `ConfigGroup`
 */
export function watchDeclarations(
  identified: Set<string>,
  mayRegister: () => Promise<boolean>,
): ReadonlyMap<string, Declared> {
  const declared = new Map<string, Declared>();
  const urns = new WeakMap<pulumi.Resource, string>();
  const [project, stack] = [pulumi.getProject(), pulumi.getStack()];
  const root = `urn:pulumi:${stack}::${project}::${resourceType.stack}::${project}-${stack}`;

  const identify = (
    declaration: Declared,
    type: string,
    props: pulumi.Inputs,
    cluster: string,
  ): void => {
    const named = (type === resourceType.release ? props : props["metadata"]) as pulumi.Input<
      Named | undefined
    >;
    void mapInput(named, (known) =>
      mapInput(known?.name, (name) =>
        mapInput(known?.namespace, (namespace = "") => {
          const key = keyOf(declaration.urn, name);
          if (!key) return;
          declaration.identity = { key, namespace: namespace || "default", cluster };
          identified.add(declaration.urn);
        }),
      ),
    );
  };

  const declare = (
    resource: pulumi.Resource,
    type: string,
    name: string,
    above?: pulumi.Resource,
  ): Declared => {
    const parent = (above && urns.get(above)) ?? root;
    const urn = childUrn(parent, type, name);
    const key = keyOf(urn);
    const declaration: Declared = { urn, parent, identity: key ? { key } : undefined };
    if (key) identified.add(urn);
    urns.set(resource, urn);
    declared.set(urn, declaration);
    const follow = async (): Promise<void> => {
      const isDeployed = urn in (await deployedResources());
      const { __aliases: aliases = [], urn: registered } = internalsOf(resource);
      if (isDeployed || aliases.length === 0) declaration.aliases = [];
      else pulumi.all([...aliases]).apply((known) => (declaration.aliases = known));
      await registered.promise().finally(() => (declaration.isRegistered = true));
    };
    // The SDK reports a failed registration.
    follow().catch(() => undefined);
    return declaration;
  };

  const watchChildren =
    (cluster: string): pulumi.ResourceTransform =>
    async ({ type, name, props, opts, custom }) => {
      const parent = opts.parent ? await internalsOf(opts.parent).urn.promise() : root;
      const urn = childUrn(parent, type, name);
      if (declared.has(urn)) return undefined;
      const aliases = (
        (opts.aliases ?? []) as readonly (string | Record<"type" | "name", string>)[]
      ).map((alias) =>
        typeof alias === "string"
          ? alias
          : childUrn(parent, alias.type || type, alias.name || name),
      );
      const declaration: Declared = {
        urn,
        parent,
        aliases,
        isRegistered: true,
        isOfProvider: true,
      };
      declared.set(urn, declaration);
      if (custom) identify(declaration, type, props, cluster);
      if (await mayRegister()) return undefined;
      throw new Error("the run is refused, and the other error has the reason");
    };

  const watch: pulumi.ResourceTransformation = ({ resource, type, name, props, opts }) => {
    // The SDK iterates over this list. Only the last transformation sees the final inputs.
    const { __transformations: all } = internalsOf(resource);
    if (all.at(-1) !== watch) return void all.push(watch);
    if (typeof opts.urn === "string") return void urns.set(resource, opts.urn);
    const declaration = declare(resource, type, name, opts.parent);
    const cluster = type.startsWith("kubernetes:") ? ClusterProvider.clusterOf(opts) : undefined;
    if (cluster === undefined || opts.id) return undefined;
    if (providerComponents.test(type))
      return {
        props,
        opts: { ...opts, transforms: [...(opts.transforms ?? []), watchChildren(cluster)] },
      };
    identify(declaration, type, props, cluster);
    return undefined;
  };

  const visit = (resource: pulumi.Resource): void => {
    const { __transformations: all, __childResources: children = [] } = internalsOf(resource);
    all.push(watch);
    for (const child of children) {
      const { __pulumiType: type, __name: name } = internalsOf(child);
      declare(child, type, name, resource);
      visit(child);
    }
  };
  const stackResource = pulumi.runtime.getStackResource();
  if (stackResource !== undefined) visit(stackResource);
  return declared;
}
