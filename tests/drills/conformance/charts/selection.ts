import path from "node:path";
import { type InstalledChart, charts } from "../../../../catalog";
import { gatewayApi } from "../../../../catalog/gatewayApi";
import type { Features } from "../../../../platform/plans/feature";
import { gatewayApiChart } from "../../../../config/run/gatewayApiChart";
import { root } from "../../../../base/root";

export interface Selection {
  readonly charts: readonly InstalledChart[];
  readonly hasPlugins: boolean;
  readonly hasImages: boolean;
  /** Whether all charts are selected. */
  readonly isEverything: boolean;
}

/**
 * Reads `NAME`: `plugins`, `images`, `charts`, or names of features and charts. Empty selects everything.
 *
 * @throws Error for an unknown name
 */
export function select(text: string, features: Features): Selection {
  const names = text.toLowerCase().match(/[^\s,]+/g) ?? ["plugins", "images", "charts"];
  const others = { hasPlugins: names.includes("plugins"), hasImages: names.includes("images") };
  if (names.every((name) => name === "plugins" || name === "images")) {
    return { ...others, charts: [], isEverything: false };
  }
  const all = [
    gatewayApi(path.join(root, gatewayApiChart())),
    ...Object.values(charts),
    ...Object.values(features).flatMap((feature) => feature.charts),
  ];
  const groups = new Map<string, readonly InstalledChart[]>([
    ["plugins", []],
    ["images", []],
    ["charts", all],
    ...all.map(({ name }) => [name, all.filter((chart) => chart.name === name)] as const),
    ...Object.entries(features).map(([key, one]) => [key.toLowerCase(), one.charts] as const),
  ]);
  const selected = new Set(
    names.flatMap((name) => {
      const group = groups.get(name);
      if (group !== undefined) return group;
      throw new Error(
        `NAME: unknown, got '${name}'. Fix: use one of ${[...groups.keys()].join(", ")}`,
      );
    }),
  );
  return {
    ...others,
    charts: [...selected],
    isEverything: all.every((chart) => selected.has(chart)),
  };
}
