import { homeNode, merged, prodNodes, vpsNode } from "../support/settings";

/** A condition, the changes to the prod settings that create it, and all problems as `path: message`. */
export type Rejection = readonly [
  condition: string,
  overrides: unknown,
  problems: readonly string[],
];

export const nodes = (): readonly object[] => Object.values(prodNodes);

type Key = keyof typeof prodNodes;

/** The prod nodes with changes and additional nodes. */
export function node(
  key: Key,
  change: object,
  others: Readonly<Partial<Record<Key, object>>> = {},
  more: Readonly<Record<string, object>> = {},
): { nodes: readonly unknown[] } {
  return {
    nodes: Object.values(merged(prodNodes, { ...others, [key]: change, ...more }) as object),
  };
}

export const without = (key: Key): readonly unknown[] =>
  Object.values(merged(prodNodes, { [key]: undefined }) as object);

export const homeCp1 = homeNode({
  name: "talos-pve-cp-1",
  role: "controlplane",
  address: "10.2.1.2",
  vmId: 2_102,
  localPathGiB: 0,
});

/** Creates additional VPS. */
export function moreVps(count: number, role: "controlplane" | "worker" = "controlplane"): object[] {
  return Array.from({ length: count }, (_, index) =>
    vpsNode({ name: `talos-vps-more-${index}`, role, localPathGiB: 0 }),
  );
}

/** The default of `network.publishedPorts`. */
export const web = [
  { protocol: "tcp", port: 80, description: "HTTP" },
  { protocol: "tcp", port: 443, description: "HTTPS" },
] as const;

/** Creates a number of published ports, including those of the Gateway. */
export const manyPorts = (count: number): readonly object[] => [
  ...web,
  ...Array.from({ length: count - web.length }, (_, index) => ({
    protocol: "tcp",
    port: 20000 + index,
    description: `port ${index}`,
  })),
];
