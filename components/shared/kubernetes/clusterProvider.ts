import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { Connection } from "./connection";

/** A Kubernetes provider through which the hooks of its resources can call the same API server. */
export class ClusterProvider extends k8s.Provider {
  readonly #kubeconfig: pulumi.Output<string>;
  readonly #cluster: unknown;

  public constructor(
    name: string,
    args: k8s.ProviderArgs & { readonly kubeconfig: pulumi.Output<string> },
    opts: pulumi.ResourceOptions,
  ) {
    super(name, args, opts);
    this.#kubeconfig = args.kubeconfig;
    this.#cluster = args.clusterIdentifier;
  }

  /** The name of the cluster of a resource with these options. */
  public static clusterOf(opts: pulumi.ComponentResourceOptions): string | undefined {
    const provider = ClusterProvider.of(opts);
    return provider && String(provider.#cluster);
  }

  /** The provider of a resource with these options; undefined if it is of another class. */
  public static of({
    provider,
    providers = [],
    parent,
  }: pulumi.ComponentResourceOptions): ClusterProvider | undefined {
    const listed = Object.values(providers).find((candidate) => candidate instanceof k8s.Provider);
    const found = provider ?? listed ?? parent?.getProvider("kubernetes:core/v1:Pod");
    return found instanceof ClusterProvider ? found : undefined;
  }

  /** Undefined in a run that does not know the kubeconfig. The caller closes the connection. */
  public async connectIfKnown(): Promise<Connection | undefined> {
    // No public member tells whether an output is known.
    const { isKnown } = this.#kubeconfig as unknown as { readonly isKnown: Promise<boolean> };
    return (await isKnown) ? this.#connection() : undefined;
  }

  /** Not for previews, in which the kubeconfig can be unknown. */
  public async connect(work: (api: Connection) => Promise<void>): Promise<void> {
    const api = await this.#connection();
    try {
      await work(api);
    } finally {
      api.close();
    }
  }

  async #connection(): Promise<Connection> {
    const kubeconfig = await new Promise<string>((resolve) => this.#kubeconfig.apply(resolve));
    return Connection.fromKubeconfig(kubeconfig);
  }
}
