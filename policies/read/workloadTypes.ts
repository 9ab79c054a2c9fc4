import type { Placement } from "../../catalog";

/** Pods of the program: of a manifest, of a Helm release, or of an operator's custom resource. */
export interface Workload {
  /** Its name in messages and exemptions. */
  readonly subject: string;
  readonly kind: string;
  readonly name: string;
  /** Its namespace. It is often unknown in the first preview, so only rules that need it read it. */
  readonly namespace: () => string;
  /** Chart of its release; undefined for a manifest. */
  readonly chart?: string;
  /** Placement of its pods by the catalogue or its operator; undefined for any other workload. */
  readonly placement?: Placement;
  /** Its image and command show a server of the catalogue, which has that placement. */
  readonly isKnownByImage?: true;
  /** False where neither a value nor a field sets the placement. */
  readonly isPlaceable: boolean;
  /** The patch that selects its nodes, such as `the patch 'at-home'`. */
  readonly placedBy?: string | undefined;
  /** Key under which the owner sets a field of the pods, such as `values.webhook.nodeSelector`. */
  readonly keyOf: (field: string) => string;
  /** The Kubernetes PodSpec, without what a chart sets by itself. */
  readonly podSpec: unknown;
  readonly podMetadata: unknown;
  /** Some of the labels that a chart or an operator gives the pods; undefined if `podMetadata` has all. */
  readonly usualLabels?: Readonly<Record<string, string>>;
  /** Spec of the controller, without what a chart sets by itself. */
  readonly spec: unknown;
  /** Number of pods. */
  readonly replicas: () => number;
  /** Claims that it creates. */
  readonly claims: () => readonly ClaimSpec[];
}

/** A PersistentVolumeClaim that a workload creates. */
export interface ClaimSpec {
  readonly name: string;
  readonly spec: unknown;
  /** Number of volumes. */
  readonly count: number;
  /** Key of the storage class in the values of a chart. */
  readonly classKey?: string;
  /** Each new pod gets a new one. */
  readonly isEphemeral?: boolean;
}
