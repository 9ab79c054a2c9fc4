import type { InstalledChart } from "../../catalog";
import type { ChartValues } from "../../catalog/values";

/** A Helm release of a feature. */
export interface PlannedRelease {
  readonly chart: InstalledChart;
  /** In addition to the resources and replicas of the chart's entry. */
  readonly values: ChartValues;
}

/** A Kubernetes object of a feature. It contains no secret. */
export interface PlannedObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly [field: string]: unknown;
}

/** Everything that an enabled feature adds to a cluster, as data. */
export interface Plan {
  /** Created first. No application can have one of these names. */
  readonly namespaces?: readonly string[];
  /** Installed in this order, after the network and Vault. */
  readonly releases?: readonly PlannedRelease[];
  /** Created after the releases. */
  readonly objects?: readonly PlannedObject[];
  /** Each gets a listener of the shared Gateway, with a certificate. */
  readonly hostnames?: readonly string[];
  /** Lines for the summary of a preview. */
  readonly summary?: readonly string[];
}

/** The plan of an enabled feature. */
export interface PlannedFeature {
  /** The section of the stack file: `hybrid:<key>`. */
  readonly key: string;
  readonly title: string;
  /** The validated section. */
  readonly own: unknown;
  readonly plan: Plan;
}
