import { BlockList } from "node:net";
import { type JsonObject, objectAt, objectsAt, textAt, valueAt } from "../../base/json";
import { toStrings } from "../../base/values";
import { namespaceKey, namespaceLabelPrefix, type Policy, policiesOf } from "./networkPolicies";

/*
 * The verdicts of Cilium for TCP, UDP and DNS. A field that this model does not know is an error. The drill `cilium`
 * compares them with those of the agent.
 */

export interface Pod {
  readonly namespace: string;
  readonly labels: JsonObject;
}

/** `ingress` is the identity of the Gateway. `host` is the node of the pod. */
export type Peer =
  | Pod
  | { readonly entity: "host" | "remote-node" | "ingress"; readonly hasApiServer?: boolean }
  | { readonly entity: "world"; readonly address: string; readonly name?: string };

export type Protocol = "TCP" | "UDP";
type Direction = "ingress" | "egress";

export const coreDns: Pod = { namespace: "kube-system", labels: { "k8s-app": "kube-dns" } };

function contains(cidr: string, address: string): boolean {
  const [network = "", length] = cidr.split("/");
  const list = new BlockList();
  list.addSubnet(network, Number(length));
  return list.check(address);
}

/** `*` alone matches all names, and otherwise no dot. `**.` matches one or more labels. */
function matchesName(rule: JsonObject, name: string): boolean {
  const pattern = textAt(rule, "matchName") || textAt(rule, "matchPattern");
  const wildcards: Readonly<Record<string, string>> = { "**": ".+", "*": "[^.]*", ".": "[.]" };
  const expression = pattern.replaceAll(/\*+|\./g, (one) => wildcards[one] ?? "");
  return pattern === "*" || new RegExp(`^${expression}$`, "i").test(name);
}

/** The entries of `toPorts` that have a port. A rule without any has all ports. */
function entriesFor(rule: JsonObject, port: number, protocol: Protocol): readonly JsonObject[] {
  const hasPort = (one: JsonObject): boolean => {
    if (typeof one["port"] !== "string") throw new Error("a port is a string");
    const isInRange = Number(one["port"]) <= port && port <= Number(one["endPort"] ?? one["port"]);
    return isInRange && [protocol, "ANY", ""].includes(textAt(one, "protocol"));
  };
  const entries = objectsAt(rule, "toPorts");
  return entries.length === 0
    ? [{}]
    : entries.filter((one) => objectsAt(one, "ports").some(hasPort));
}

/** The network policies of a cluster. */
export class CiliumPolicies {
  readonly #policies: readonly Policy[];
  readonly #namespaces: ReadonlyMap<string, JsonObject>;
  readonly #selecting = new WeakMap<Pod, readonly Policy[]>();

  /** @param objects policies of Cilium and of Kubernetes, and Namespaces. Other kinds have no effect */
  public constructor(objects: readonly JsonObject[]) {
    this.#policies = objects.flatMap(policiesOf);
    this.#namespaces = new Map(
      objects
        .filter(({ kind }) => kind === "Namespace")
        .map((one) => [textAt(one, "metadata", "name"), objectAt(one, "metadata", "labels")]),
    );
  }

  /** Whether a client can open a connection. */
  public connects(client: Peer, server: Peer, port: number, protocol: Protocol = "TCP"): boolean {
    const isOwnNode = "entity" in client && client.entity === "host";
    return (
      this.#allowing("egress", client, server, port, protocol).length > 0 &&
      (isOwnNode || this.#allowing("ingress", server, client, port, protocol).length > 0)
    );
  }

  /** Whether a query for a name reaches the resolver. Cilium's DNS proxy refuses names that no rule matches. */
  public resolves(client: Pod, name: string, resolver: Pod = coreDns): boolean {
    return this.#allowing("egress", client, resolver, 53, "UDP")
      .map((entry) => objectsAt(entry, "rules", "dns"))
      .some((rules) => rules.length === 0 || rules.some((rule) => matchesName(rule, name)));
  }

  /** The result of an HTTPS request through the Gateway on the client's own node, and on another node. */
  public callsRoute(client: Pod, backend: Pod, port: number): readonly string[] {
    return (["host", "remote-node"] as const).map((entity) => {
      if (!this.connects(client, { entity }, 443)) return "timeout";
      const mayLeave = this.#allowing("egress", client, backend, port, "TCP").length > 0;
      if (entity === "host" && !mayLeave) return "403";
      return this.connects({ entity: "ingress" }, backend, port) ? "200" : "503";
    });
  }

  #labelOf({ namespace, labels }: Pod, key: string): unknown {
    if ([namespaceKey, `${namespaceLabelPrefix}kubernetes.io/metadata.name`].includes(key))
      return namespace;
    if (!key.startsWith(namespaceLabelPrefix)) return labels[key];
    return this.#namespaces.get(namespace)?.[key.slice(namespaceLabelPrefix.length)];
  }

  /** A selector that says nothing of namespaces selects in that of its policy. */
  #selects(selector: JsonObject, { namespace }: Policy, pod: Pod): boolean {
    const labels = Object.entries(objectAt(selector, "matchLabels"));
    const terms = [
      ...labels.map(([key, value]) => ({ key, operator: "In", values: [value] })),
      ...objectsAt(selector, "matchExpressions"),
    ].map((term) => [textAt(term, "key").replace(/^k8s:/, ""), term] as const);
    const isWide = terms.some(
      ([key]) => key === namespaceKey || key.startsWith(namespaceLabelPrefix),
    );
    if (!isWide && namespace !== undefined && namespace !== pod.namespace) return false;
    return terms.every(([key, term]) => {
      const [value, operator] = [this.#labelOf(pod, key), textAt(term, "operator")];
      if (operator === "Exists") return value !== undefined;
      if (operator === "DoesNotExist") return value === undefined;
      if (operator === "In") return toStrings(valueAt(term, "values")).some((one) => one === value);
      throw new Error(`unknown operator ${operator}`);
    });
  }

  #policiesFor(pod: Pod): readonly Policy[] {
    const found =
      this.#selecting.get(pod) ??
      this.#policies.filter((one) =>
        this.#selects(objectAt(one.spec, "endpointSelector"), one, pod),
      );
    this.#selecting.set(pod, found);
    return found;
  }

  /** Cilium learns the address of a name only from a query that a DNS rule matches. */
  #observes(pod: Pod, name: string): boolean {
    return this.#policiesFor(pod)
      .flatMap(({ spec }) => objectsAt(spec, "egress"))
      .flatMap((rule) => objectsAt(rule, "toPorts"))
      .some((entry) => objectsAt(entry, "rules", "dns").some((rule) => matchesName(rule, name)));
  }

  #matchesPeer(rule: JsonObject, policy: Policy, pod: Pod, peer: Peer): boolean {
    const [field, ...others] = Object.keys(rule).filter((key) => key !== "toPorts");
    if (others.length > 0) throw new Error(`Cilium rejects ${field} with ${others.join()}`);
    if (field === undefined) return "toPorts" in rule;
    const [texts, objects] = [toStrings(rule[field]), objectsAt(rule, field)];
    // Networks and host names match neither pods nor nodes.
    const { address, name } = "address" in peer ? peer : {};
    const isIn = (cidr: string): boolean => address !== undefined && contains(cidr, address);
    switch (field.replace(/^(to|from)/, "")) {
      case "Endpoints":
        return !("entity" in peer) && objects.some((one) => this.#selects(one, policy, peer));
      case "Entities":
        return (
          texts.includes("all") ||
          ("entity" in peer && texts.includes(peer.entity)) ||
          ("hasApiServer" in peer && peer.hasApiServer && texts.includes("kube-apiserver"))
        );
      case "CIDR":
        return texts.some(isIn);
      case "CIDRSet":
        return objects.some(
          (set) => isIn(textAt(set, "cidr")) && !toStrings(set["except"]).some(isIn),
        );
      case "FQDNs":
        return (
          name !== undefined &&
          objects.some((one) => matchesName(one, name)) &&
          this.#observes(pod, name)
        );
      default:
        throw new Error(`unknown field ${field}`);
    }
  }

  /** The entries of `toPorts` that allow a connection. A pod without a rule for a direction allows everything in it. */
  #allowing(
    direction: Direction,
    pod: Peer,
    peer: Peer,
    port: number,
    protocol: Protocol,
  ): readonly JsonObject[] {
    if ("entity" in pod) return [{}];
    const policies = this.#policiesFor(pod);
    const matching = (key: string): readonly JsonObject[] =>
      policies.flatMap((policy) =>
        objectsAt(policy.spec, key).flatMap((rule) =>
          this.#matchesPeer(rule, policy, pod, peer) ? entriesFor(rule, port, protocol) : [],
        ),
      );
    if (matching(`${direction}Deny`).length > 0) return [];
    const deniesByDefault = policies.some(
      ({ spec }) =>
        valueAt(spec, "enableDefaultDeny", direction) !== false &&
        [direction, `${direction}Deny`].some((key) => objectsAt(spec, key).length > 0),
    );
    return deniesByDefault ? matching(direction) : [{}];
  }
}
