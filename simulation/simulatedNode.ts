export interface NodeTaint {
  readonly key: string;
  readonly value?: string;
  readonly effect: "NoSchedule" | "PreferNoSchedule" | "NoExecute";
}

/** A Kubernetes node, as its kubelet registers it. */
export interface SimulatedNode {
  readonly name: string;
  /** Labels of the machine configuration, without those that the kubelet adds. */
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly NodeTaint[];
  readonly capacity: {
    readonly cpu: number;
    readonly memoryMiB: number;
    readonly pods: number;
    /** Extended resources such as `nvidia.com/gpu`, by name. */
    readonly extended?: Readonly<Record<string, number>>;
  };
  readonly providerID?: string;
  readonly addresses: { readonly internal: string; readonly external?: string };
  /** `v1.36.3` */
  readonly kubeletVersion: string;
  readonly talosVersion?: string;
  /** Annotations that Talos sets. */
  readonly annotations?: Readonly<Record<string, string>>;
  readonly bootId?: string;
  /** Images of the static pods, by name. */
  readonly staticPods?: Readonly<Record<string, string>>;
  /** Whether the kubelet runs and reaches the API server. */
  readonly isAlive: boolean;
}
