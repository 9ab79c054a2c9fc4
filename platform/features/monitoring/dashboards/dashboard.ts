/* A dashboard as data. Only `build.ts` loads Grafana's SDK, so a plan can contain one. */

/** PromQL by the legend of its series, such as `{{node}}`. */
type Queries = Readonly<Record<string, string>>;

/** The values from which a figure is orange and red. If `red` is the lower one, low values are bad. */
export interface Limits {
  readonly orange: number;
  readonly red: number;
}

export interface Panel {
  /** `stat`: the present value of each series. `bars`: the same as bars. `graph`: over time. `logs`: LogQL. */
  readonly kind: "stat" | "bars" | "graph" | "logs";
  readonly title: string;
  readonly queries: Queries;
  /** A unit of Grafana, such as `bytes`. `percentunit` has a scale from 0 to 1. */
  readonly unit?: string;
  readonly limits?: Limits;
  readonly description?: string;
}

export interface Dashboard {
  /** Its file is `<name>.json`, and its UID `hybrid-<name>`. */
  readonly name: string;
  readonly title: string;
  /** A selection of the values that a metric has for a label. Queries use it as `$<label>`. */
  readonly filter?: { readonly metric: string; readonly label: string };
  /** The panels of a row share its width. Their number divides 24. */
  readonly rows: readonly (readonly Panel[])[];
}

const panel =
  (kind: Panel["kind"]) =>
  (
    title: string,
    queries: string | Queries,
    more: Omit<Panel, "kind" | "title" | "queries"> = {},
  ): Panel => ({
    kind,
    title,
    queries: typeof queries === "string" ? { [title]: queries } : queries,
    ...more,
  });

export const stat = panel("stat");
export const bars = panel("bars");
export const graph = panel("graph");
export const logs = panel("logs");

export const rate = (series: string): string => `rate(${series}[$__rate_interval])`;

/** The rate of a counter, summed by labels. */
export const rateBy = (labels: string, series: string): string =>
  `sum by (${labels}) (${rate(series)})`;

export const percentile = (share: number, labels: string, buckets: string): string =>
  `histogram_quantile(${share}, ${rateBy(`${labels}, le`, buckets)})`;

/** A share that should stay well below 1. */
export const filling = { unit: "percentunit", limits: { orange: 0.8, red: 0.9 } } as const;

/** A count that should be 0. */
export const none = { limits: { orange: 1, red: 3 } } as const;

/** A count of members: orange without one of them, red without their majority. */
export const members = (
  all: number,
): { readonly limits: Limits; readonly description: string } => ({
  limits: { orange: all - 0.5, red: Math.floor(all / 2) + 0.25 },
  description: `The stack has ${all}.`,
});
