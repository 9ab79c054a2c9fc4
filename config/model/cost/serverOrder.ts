import { resourceType } from "../../../base/pulumi/resourceTypes";
import { textOrEmpty, valueAt } from "../../../base/values";

/**
 * Hetzner bills a server at the price of its last order: its creation, or the last change of its type. Neither a preview
 * nor a state has that day, so the server of a node carries it in labels.
 */
export const orderLabels = {
  /** `orderedOn` of the node. */
  stated: "hybrid.cluster/ordered-on",
  /** The day on which the program created or replaced the server. An imported server can lack it. */
  created: "hybrid.cluster/created-on",
  /** The day on which the program last changed the type. */
  resized: "hybrid.cluster/resized-on",
} as const;

export interface OrderDates {
  /** The day whose price applies, ISO 8601. Default: the newest price. */
  readonly orderedOn?: string | undefined;
  /** `orderedOn` of the node, if the server was ordered later. */
  readonly outdatedDate?: string | undefined;
}

/** Decides which price a server has: the latest of its labels counts. */
export function orderDates(labels: unknown): OrderDates {
  const days = Object.values(orderLabels).map((key) => textOrEmpty(valueAt(labels, key)));
  const latest = days.toSorted().at(-1);
  if (!latest) return {};
  const stated = textOrEmpty(valueAt(labels, orderLabels.stated));
  return { orderedOn: latest, ...(stated !== "" && stated < latest && { outdatedDate: stated }) };
}

interface OrderedNode {
  readonly serverType: string;
  readonly orderedOn?: string | undefined;
}

type Labels = Readonly<Record<string, string>>;

const label = (key: string, day: string | undefined): Labels => (day ? { [key]: day } : {});

/** The labels of a node's server in a run without a state, which can only trust `orderedOn`. */
export const statedOrderLabels = ({ orderedOn }: OrderedNode): Labels =>
  label(orderLabels.stated, orderedOn);

/**
 * The labels of a node's server after a deployment.
 *
 * @param deployed the outputs of the server in the state; undefined if the deployment creates it
 */
export function deployedOrderLabels(node: OrderedNode, deployed: unknown, today: string): Labels {
  const { created, resized } = orderLabels;
  if (deployed === undefined) return { ...statedOrderLabels(node), [created]: today };
  const recorded = (key: string): string => textOrEmpty(valueAt(deployed, "labels", key));
  const isResized = valueAt(deployed, "serverType") !== node.serverType;
  return {
    ...statedOrderLabels(node),
    ...label(created, recorded(created)),
    ...label(resized, isResized ? today : recorded(resized)),
  };
}

/** The outputs of a node's server among the resources of a state. A name is unique in a Hetzner project. */
export const deployedServer = (resources: readonly unknown[], name: string): unknown =>
  resources
    .filter((resource) => valueAt(resource, "type") === resourceType.server)
    .map((server) => valueAt(server, "outputs"))
    .find((outputs) => valueAt(outputs, "name") === name);
