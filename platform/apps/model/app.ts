import type { Call } from "./calls";
import type { AppSettings } from "../section";
import type { AppExtension } from "../../../config/model/plans/plan";
import type { HomeAccess } from "../../homeAccess/model";
import type { ClusterPlacement } from "../../../config/model/nodes/placement";
import type { Settings } from "../../../config/sections/settings";
import type { defaultClusterNetworks } from "../../../base/specialNetworks";

export const defaults = {
  env: {},
  secrets: {},
  files: {},
  volumes: {},
  podSecurity: "restricted",
  replicas: 1,
  memoryMiB: 256,
  cpuCores: 0.05,
  startSeconds: 300,
  stopSeconds: 30,
  egress: "internet",
  calls: [],
  containers: [],
} as const satisfies Partial<AppSettings>;

type Defaults = { readonly [K in keyof typeof defaults]: NonNullable<AppSettings[K]> };

/** An application with all defaults. */
export type App = Omit<
  AppSettings,
  keyof Defaults | "use" | "version" | "hostname" | "image" | "site"
> &
  Omit<Defaults, "calls"> & {
    /** The names of the applications that it calls. */
    readonly calls: string[];
    /** The entries of `calls` that allow only some requests. */
    readonly limitedCalls?: readonly Call[];
    /** Whether one of them scales to zero. */
    readonly callsKourier?: boolean;
    /** Empty with `workloads: external`. */
    readonly image: string;
    readonly site: "vps" | "home";
    readonly hostnames: readonly string[];
    /** `http://<node>:<port>`, if it has `access: home` and publishes its HTTP port. */
    readonly lanUrl?: string;
    readonly memoryLimitMiB: number;
    readonly clusterNetworks: typeof defaultClusterNetworks;
    /** The existing machine whose disk has its volumes. */
    readonly volumesOn?: string;
    /** The existing machine that has a share that it mounts. It is the default of `node`. */
    readonly sharesOn?: string;
    /** Shell script of a ready-made application that runs before each start. */
    readonly setupScript?: string;
    /** A ready-made application with volumes or a database, which its start can migrate. */
    readonly migrates?: true;
    /** Unless it runs as root, a step before its start creates the directories between a volume and a mount in it. */
    readonly createsMountParents?: true;
    /** The private roots that a ready-made application trusts, and the variables that name their files. */
    readonly roots?: { readonly pem: string; readonly variables: Readonly<Record<string, string>> };
    /** The share that has the directories of `shared`. */
    readonly sharedStorage?: Settings["sharedStorage"];
    readonly shares?: Settings["shares"];
    /** The paths of a ready-made application's volumes at which `shared` has a directory instead. */
    readonly replacedVolumes?: readonly string[];
    /** By path in `shared`, the directories in which a ready-made application deletes foreign files. */
    readonly cleanedShares?: Readonly<Record<string, readonly string[]>>;
    /** Default: that of a hybrid cluster. */
    readonly placement?: ClusterPlacement;
    /** `gateway.proxy.address`. */
    readonly proxyAddress?: string | undefined;
    /** Set if it has `access: home`, or runs at home for such an application. */
    readonly home?: HomeAccess;
    /** What features add. Its variables are not in `env` and `secrets`. */
    readonly extension?: AppExtension;
  };

/** What one feature adds to an application. */
export interface FeatureExtension {
  /** The key of the feature. */
  readonly key: string;
  readonly extension: AppExtension;
}

/** The result of `resolveApp`. `Keys` are the values of a feature's `appKeys`. */
export interface ResolvedApp<Keys = unknown> {
  /** Its place in the stack file, such as `apps[0]`. */
  readonly path: string;
  /** As in `settings.apps`: the owner's keys, and those of a ready-made application that concern the cluster. */
  readonly entry: AppSettings;
  readonly app: App & Keys;
  readonly extensions: readonly FeatureExtension[];
}
