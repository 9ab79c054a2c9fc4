import { BlockList } from "node:net";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../config/json";

/* The verdicts of Cilium for TCP. A field that this model does not know is an error. */

export interface Pod {
  readonly namespace: string;
  readonly labels: JsonObject;
}

/** `ingress` is the identity of the Gateway. `host` is the node of the pod. */
export type Peer =
  | Pod
  | { readonly entity: "host" | "remote-node" | "ingress" }
  | { readonly entity: "world"; readonly address: string; readonly name?: string };

type Direction = "ingress" | "egress";

const namespaceKey = "io.kubernetes.pod.namespace";

/** A selector without a namespace selects in the namespace of its policy. */
function selects(selector: JsonObject, namespace: string, peer: Peer): boolean {
  if ("entity" in peer) return false;
  const wanted = Object.entries(objectAt(selector, "matchLabels")).map(
    ([key, value]) => [key.replace(/^k8s:/, ""), value] as const,
  );
  const labels: JsonObject = { ...peer.labels, [namespaceKey]: peer.namespace };
  return Object.entries({ [namespaceKey]: namespace, ...Object.fromEntries(wanted) }).every(
    ([key, value]) => labels[key] === value,
  );
}

function contains(cidr: string, address: string): boolean {
  const [network = "", length] = cidr.split("/");
  const list = new BlockList();
  list.addSubnet(network, Number(length));
  return list.check(address);
}

function matchesPeer(rule: JsonObject, field: string, namespace: string, peer: Peer): boolean {
  const texts = rule[field] as readonly string[];
  // Networks and host names match neither pods nor nodes.
  const outside = "address" in peer ? peer : undefined;
  const isIn = (cidr: string): boolean => outside !== undefined && contains(cidr, outside.address);
  switch (field.replace(/^(to|from)/, "")) {
    case "Endpoints":
      return objectsAt(rule, field).some((selector) => selects(selector, namespace, peer));
    case "Entities":
      return texts.includes("all") || ("entity" in peer && texts.includes(peer.entity));
    case "CIDR":
      return texts.some(isIn);
    case "CIDRSet":
      return objectsAt(rule, field).some(
        (set) => isIn(textAt(set, "cidr")) && !((set["except"] ?? []) as string[]).some(isIn),
      );
    case "FQDNs":
      return objectsAt(rule, field).some((name) => textAt(name, "matchName") === outside?.name);
    default:
      throw new Error(`unknown field ${field}`);
  }
}

function matches(rule: JsonObject, namespace: string, peer: Peer, port: number): boolean {
  const [field, ...others] = Object.keys(rule).filter((key) => key !== "toPorts");
  if (others.length > 0) throw new Error(`Cilium rejects ${field} with ${others.join()}`);
  const ports = objectsAt(rule, "toPorts").flatMap((one) => objectsAt(one, "ports"));
  if (ports.some((one) => typeof one["port"] !== "string")) throw new Error("a port is a string");
  const isOpen = ports.some((one) => one["port"] === String(port) && one["protocol"] === "TCP");
  if (field === undefined) return isOpen;
  return (isOpen || ports.length === 0) && matchesPeer(rule, field, namespace, peer);
}

/** The CiliumNetworkPolicies of a cluster. */
export class CiliumPolicies {
  readonly #policies: readonly JsonObject[];

  public constructor(policies: readonly JsonObject[]) {
    this.#policies = policies;
  }

  /** Whether a pod can open a connection. */
  public connects(client: Pod, server: Peer, port: number): boolean {
    return (
      this.#allows("egress", client, server, port) &&
      ("entity" in server || this.#allows("ingress", server, client, port))
    );
  }

  /** The result of an HTTPS request through the Gateway on the client's own node, and on another node. */
  public callsRoute(client: Pod, backend: Pod, port: number): readonly string[] {
    return (["host", "remote-node"] as const).map((entity) => {
      if (!this.connects(client, { entity }, 443)) return "timeout";
      if (entity === "host" && !this.#allows("egress", client, backend, port)) return "403";
      return this.#allows("ingress", backend, { entity: "ingress" }, port) ? "200" : "503";
    });
  }

  /** A pod without a rule for a direction allows everything in it. */
  #allows(direction: Direction, pod: Pod, peer: Peer, port: number): boolean {
    const rules = this.#policies
      .filter((policy) =>
        selects(
          objectAt(policy, "spec", "endpointSelector"),
          textAt(policy, "metadata", "namespace"),
          pod,
        ),
      )
      .flatMap((policy) => objectsAt(policy, "spec", direction));
    const verdicts = rules.map((rule) => matches(rule, pod.namespace, peer, port));
    return rules.length === 0 || verdicts.includes(true);
  }
}
