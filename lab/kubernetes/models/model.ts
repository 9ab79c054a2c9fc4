import type { Chart } from "../../../catalog";
import type { JsonObject } from "../../../base/json";
import type { ApiObject } from "../apiObject";
import type { Controller } from "../controllers";

/** A Helm release: its names, and its values merged with the chart's defaults. */
export interface ReleaseContext {
  readonly release: string;
  /** The prefix of the names of the chart's objects. */
  readonly fullname: string;
  readonly namespace: string;
  readonly values: JsonObject;
}

/** The parts of a chart that the lab needs in addition to the workloads of its catalogue entry. */
export interface ChartExtras {
  /** Definitions in the chart's folder `crds`: installed once, never changed or removed by Helm. */
  readonly definitions?: readonly ApiObject[];
  /** Objects that other parts of the cluster read. */
  readonly objects?: (context: ReleaseContext) => readonly ApiObject[];
  /** Pod annotations of a workload that change with its configuration. */
  readonly annotations?: (workload: string, values: JsonObject) => Readonly<Record<string, string>>;
}

/** The default export of a feature's `lab.ts`: by the name of each chart, what the lab adds to its entry. */
export type FeatureLab = Readonly<
  Record<
    string,
    ChartExtras & {
      /** Simulations of the chart's operators. They run while its release is installed. */
      readonly controllers?: readonly Controller[];
    }
  >
>;

/** A chart as the lab simulates it. */
export interface ChartModel {
  readonly entry: Chart;
  readonly extras: ChartExtras;
}
