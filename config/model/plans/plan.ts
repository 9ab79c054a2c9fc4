import type { InstalledChart, Placement } from "../../../catalog";
import type { ContainerSize } from "../../../catalog/chart";
import type { ChartValues } from "../../../catalog/values";
import type { DataEntry } from "../backups/dataEntry";
import type { BucketSettings } from "../../sections/bucket";
import type { JsonObject } from "../../../base/json";
import type { Problem } from "../../problems/problem";
import type { CoreLogins } from "./coreLogin";
import type { PlannedObject } from "../../../base/kubernetes/object";

/** An object with this annotation stays in the cluster when its feature is switched off. */
export const keepAnnotation = { "hybrid.cluster/keep": "true" } as const;

/**
 * A Helm release of a feature. It is uninstalled when the feature is switched off, so the values give CRDs and
 * claims among its templates the annotation `helm.sh/resource-policy: keep`.
 */
export interface PlannedRelease {
  readonly chart: InstalledChart;
  /** In addition to the resources and replicas of the chart's entry. */
  readonly values: ChartValues;
  /** The key of a feature that installs it in other stacks. It moves between both without an uninstallation. */
  readonly sharedWith?: string;
}

/** Pods that no chart's entry lists, such as those that an operator creates. */
export interface PlannedPods {
  readonly name: string;
  /** `members`, `gpu` and `every` stand for one pod on each such node. */
  readonly placement: Placement;
  /** With `vps` or `home`: its site, if the topology does not decide it. */
  readonly site?: "vps" | "home" | undefined;
  /** Of one pod, with all of its containers. */
  readonly size: Pick<ContainerSize, "requestMiB" | "limitMiB">;
  /** Default: 1. */
  readonly replicas?: number;
  /** Whether no two pods run on the same VPS. */
  readonly isSpread?: true;
}

/** A job that uploads backups to a bucket. The doctor checks the age of the newest one. */
export interface PlannedBackup {
  /** The data, as the doctor names it. */
  readonly name: string;
  /** Path of the bucket in the stack file, such as `postgres.backup`. */
  readonly path: string;
  /** Undefined if the stack file names no bucket, which the doctor reports. */
  readonly bucket: BucketSettings | undefined;
  /** Matches the names of the backups in the folder of the bucket; a filter of rclone. With a slash, also in subfolders. */
  readonly pattern: string;
  /** The command that creates a backup now, or shows why there is none. */
  readonly command: string;
  /** The object that takes the backups. The doctor expects none until it is deployed. */
  readonly schedule?: ObjectName;
}

export interface ObjectName {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

/** A Kubernetes Secret with secrets of the stack file. */
export interface PlannedSecret {
  readonly name: string;
  readonly namespace: string;
  readonly type?: string;
  /** For each key of the Secret, the key of one of the feature's `secrets`. */
  readonly keys: Readonly<Record<string, string>>;
}

/** A setting that cannot change while its feature is on. */
export interface PlannedFixedSetting {
  /** Path below the section of the feature. */
  readonly path: string;
  /** Its place in the stack file, if it follows from a key of an application: `apps[0].database`. */
  readonly writtenAt?: string;
  readonly value: string | number;
  /** For a deployed value, what to write at `writtenAt`. The owner cannot undo the change of a default. */
  readonly spellings?: Readonly<Record<string, string>>;
  /** Why a change is refused: a clause without a full stop. */
  readonly reason: string;
  /** How to change it all the same. */
  readonly steps: string;
  /** A higher number is accepted. */
  readonly mayGrow?: true;
  /** The claim whose size in GiB it is, as `<namespace>/<name>`. A restore compares it with the surviving disk. */
  readonly claim?: string;
}

/** A host name at which the Gateway serves a Service. */
export interface PlannedRoute {
  readonly hostname: string;
  readonly namespace: string;
  /** Name of the Service, and of the route. */
  readonly service: string;
  readonly port: number;
  /** The pods of the Service with their own port, for the network policies of applications that call it. */
  readonly pods: { readonly labels: Readonly<Record<string, string>>; readonly port: number };
  /** The Gateway removes them from each request. */
  readonly removedHeaders?: readonly string[];
  /** It serves the files of tenants. Browsers then run no script or form of them, and give them no cookies of the domain. */
  readonly isSandboxed?: boolean;
}

/** The administrator's account in the web interface of a feature. */
export interface PlannedAccount {
  readonly address: string;
  readonly user: string;
  /** Has the first password. */
  readonly secret: { readonly namespace: string; readonly name: string; readonly key: string };
}

/** A listener of the Gateway that accepts the routes of one tenant only. */
export interface TenantListener {
  /** It can be a wildcard. */
  readonly hostname: string;
  readonly tenant: string;
  /** That of the tenant, and those in which the platform has routes for it. */
  readonly namespaces: readonly string[];
}

/** What a tenant can claim. */
export interface TenantVolumes {
  readonly tenant: string;
  readonly namespace: string;
  readonly storageClass: string;
  readonly count: number;
  readonly totalGiB: number;
}

/** A port of the entry that is open to the internet. */
export interface FeaturePort {
  readonly protocol: "tcp" | "udp";
  readonly port: number;
  readonly description: string;
}

/** Objects of a plan that keep their order. They follow the earlier objects that are in no branch. */
export interface Branch {
  readonly objects: readonly Pick<ObjectName, "kind" | "name">[];
  /** The namespace of the only application or feature that waits for them. Default: all that use the feature wait. */
  readonly onlyFor?: string;
}

/** By the key of a feature, what others can ask of it. Each adds its own member, in its `requests.ts`. */
// oxlint-disable-next-line typescript/no-empty-object-type
export interface Requests {}

/** Everything that an enabled feature adds to a cluster, as data. */
export interface Plan {
  /** Created first. No application can have one of these names. */
  readonly namespaces?: readonly string[];
  /** Labels by namespace. `pod-security.kubernetes.io/enforce` defaults to `baseline`. */
  readonly namespaceLabels?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly namespaceAnnotations?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** Created before the releases. */
  readonly secrets?: readonly PlannedSecret[];
  /** Created in this order before the releases, and deleted after them. */
  readonly prerequisites?: readonly PlannedObject[];
  /** Installed in this order, after the network and Vault. */
  readonly releases?: readonly PlannedRelease[];
  /** Created in this order after the releases, and deleted before them. */
  readonly objects?: readonly PlannedObject[];
  /** Parts of `objects` that do not wait for each other. */
  readonly branches?: readonly Branch[];
  /** Its webhooks or admission policies see the objects of all applications, so each is deployed after it. */
  readonly precedesApps?: true;
  /**
   * Its `prerequisites` skip the platform's namespaces, so DNS, inference and the other features wait for them. It
   * needs no other feature, and is created without waiting for Vault.
   */
  readonly precedesServices?: true;
  /** It uses nothing of Vault, External Secrets, Sealed Secrets and Reloader, so it is created without waiting for them. */
  readonly isIndependentOfVault?: true;
  /** What a repair or an upgrade deploys instead, while admission does not yet enforce in the reserved namespaces. */
  readonly beforeEnforcement?: Pick<Plan, "prerequisites" | "releases">;
  /** Keys of features whose releases it waits for, such as for their CRDs, if they are on. It needs none of them. */
  readonly follows?: readonly string[];
  readonly fixedSettings?: readonly PlannedFixedSetting[];
  /** Its key `site` is not set, so its volumes are at `bulkSite`. A run that changes that site asks for the key. */
  readonly followsBulkSite?: boolean;
  /** The stack output that is named like the section, together with the outputs of `component.ts`. */
  readonly outputs?: JsonObject;
  /** A sentence for the run that switches the feature off: what stays besides its namespaces and kept objects. */
  readonly kept?: string;
  /** By the name of a part, such as a tenant: a sentence for the run that removes it. */
  readonly keptParts?: Readonly<Record<string, string>>;
  /** With this list, also an empty one, all other listeners refuse the routes of tenants. */
  readonly tenantListeners?: readonly TenantListener[];
  /** Those at Hetzner become allowances. The claims among `objects` and `releases` get theirs without an entry. */
  readonly tenantVolumes?: readonly TenantVolumes[];
  /** Each gets a listener of the shared Gateway, with a certificate. */
  readonly hostnames?: readonly string[];
  /** The pods that forward clients from outside the LAN. Applications with `access: home` admit them. */
  readonly homeTunnel?: {
    readonly namespace: string;
    readonly labels: Readonly<Record<string, string>>;
  };
  /** Hosts from which nodes pull images. Those of the cluster enter `/etc/hosts` of the nodes. */
  readonly registryHosts?: readonly string[];
  /** The same for hosts that the API servers call. */
  readonly apiServerHosts?: readonly string[];
  /** Created last. Their host names need not be in `hostnames`. */
  readonly routes?: readonly PlannedRoute[];
  /** Keys below `apps:` that must be set, for secrets whose number varies. `component.ts` gets them with the prefix. */
  readonly storedSecrets?: readonly string[];
  /** Pods that an operator creates. The memory checks add them to the workloads of the releases and objects. */
  readonly operatorPods?: readonly PlannedPods[];
  /** The memory checks count these instead of the workloads among the objects. */
  readonly pods?: readonly PlannedPods[];
  /** Applied after the documents of the program, and before `hybrid:talosPatches`. */
  readonly talosPatches?: Readonly<
    Partial<Record<"all" | "controlplane" | "worker", readonly object[]>>
  >;
  /** TCP ports on which nodes serve metrics without a login. The firewall of a home node closes them to the LAN. */
  readonly metricsPorts?: readonly number[];
  /** One further patch for single nodes, by their names. A node can have the name of a role. */
  readonly nodePatches?: Readonly<Record<string, object>>;
  /** Merged into the values of Cilium. A change restarts its agents, one at a time. */
  readonly ciliumValues?: ChartValues;
  /** By upstream registry, a mirror that the nodes try after those of the stack file. */
  readonly mirrors?: Readonly<Record<string, string>>;
  /** What holds data, with its backup or the reason for none. */
  readonly data?: readonly DataEntry[];
  readonly backups?: readonly PlannedBackup[];
  /** Its pods that connect to the relay of `hybrid:smtp`. The checks warn if they cannot reach it. */
  readonly mailSenders?: readonly { readonly name: string; readonly site: "vps" | "home" }[];
  /** OIDC clients for services of the core. */
  readonly coreLogins?: CoreLogins;
  /**
   * What it asks of other features, by their keys: a database, a login client, alerts. A request has no
   * effect while its provider is off. List a provider in `needs` to require it, or to switch an implied one on.
   */
  readonly asks?: { readonly [Key in keyof Requests]?: readonly Requests[Key][] };
  /** For `hybrid app password <key of the feature>`. */
  readonly firstLogin?: PlannedAccount;
  /** Warnings that `check` cannot give, because they depend on requests or on other sections. One with a `finding` stops a deployment. */
  readonly warnings?: readonly Problem[];
  /** Lines for the summary of a preview. */
  readonly summary?: readonly string[];
}

/** Variables of a container. */
interface Variables {
  readonly env?: Readonly<Record<string, string>>;
  /** Variables from Secrets in the namespace of the application. A change of one restarts its pods. */
  readonly secrets?: Readonly<Record<string, { readonly name: string; readonly key: string }>>;
}

/**
 * A container in the pod of an application. It gets all HTTP requests, from the Gateway and from other
 * applications, and forwards them to `upstreamOf(app)`. For external pods, it runs in a Deployment of its own.
 */
export interface AppProxy extends Variables {
  readonly name: string;
  readonly image: string;
  readonly args?: readonly string[];
  readonly port: number;
  /** Memory request. The limit is twice as high. */
  readonly memoryMiB: number;
  /** The keys of a ConfigMap and of a Secret, as files in one directory. */
  readonly files?: {
    readonly directory: string;
    readonly configMap: string;
    readonly secret: string;
  };
}

/** What a feature adds to an application. The owner's `env` and `secrets` override its variables. */
export interface AppExtension extends Variables {
  /** Pods that the application may connect to. Their own network policy must accept it. */
  readonly egress?: readonly {
    readonly namespace: string;
    readonly labels: Readonly<Record<string, string>>;
    readonly port: number;
  }[];
  /** Host names and IPv4 addresses that it may connect to, whatever its `egress` is. `<host>:<port>` opens only that port. */
  readonly hosts?: readonly string[];
  /** Created in the namespace of the application before its pods, such as an ExternalSecret. */
  readonly objects?: readonly PlannedObject[];
  readonly proxy?: AppProxy;
  /** Paths of its `port` that only pods call. Its host names do not serve them. */
  readonly internalPaths?: readonly string[];
  /** Resources of a device plugin. The main container gets one of each, and an update stops the old pod first. */
  readonly devices?: readonly string[];
  /** The private roots of `hosts` in canonical PEM. A ready-made application trusts them. */
  readonly roots?: string;
}

/** An entry of `Plan.asks`, as its provider gets it. */
export interface FeatureRequest<Content = unknown> {
  /** The key of the feature that asks. */
  readonly from: string;
  readonly content: Content;
}

/** The plan of an enabled feature. */
export interface PlannedFeature {
  /** The section of the stack file: `hybrid:<key>`. */
  readonly key: string;
  readonly title: string;
  /** The validated section. */
  readonly own: unknown;
  /** The keys of the features that it follows: those that it needs, and providers that precede it. */
  readonly needs?: readonly string[];
  readonly plan: Plan;
  readonly publishedPorts?: readonly FeaturePort[];
  /** What the other features ask of it. */
  readonly received?: readonly FeatureRequest[];
  /** The results of `extendApp`, each with the name of its application. */
  readonly appExtensions?: readonly { readonly app: string; readonly extension: AppExtension }[];
}
