type Values<Value> = Readonly<Record<string, Value>>;

/** Settings of a ready-made application. The owner's own settings override them key by key. */
export interface ReadyMadeApp {
  readonly image: string;
  readonly site: "vps" | "home";
  readonly port: number;
  readonly env?: Values<string>;
  /** Size in GiB by path. */
  readonly volumes?: Values<number>;
  /** Paths of volumes that need no backup. */
  readonly skipBackup?: string[];
  readonly user: number;
  readonly memoryMiB: number;
  readonly memoryLimitMiB: number;
  readonly health: string;
  /** Shell script that runs before each start, with the image, variables and volumes of the application. */
  readonly setupScript?: string;
}

/** Any keys of an entry of `hybrid:apps`, in their clean form. A shared test holds them to the schema. */
export type EntrySettings = Omit<ReadyMadeApp, "port" | "health" | "volumes"> & Values<unknown>;

/** What the settings of a ready-made application depend on. */
export interface AppFacts {
  /** The first of its host names. */
  readonly hostname: string | undefined;
  /** Paths of the owner's `files`, which are read-only. */
  readonly files: readonly string[];
  /** Networks that contain the source addresses of the Gateway, and of a proxy in its pod. */
  readonly gatewayNetworks: readonly string[];
}

/** The source of the login's proxy and of Knative's. They append an address of the pod network to the visitor's. */
export const podProxy = "127.0.0.1/32";
export const trustedProxies = (networks: readonly string[], separator = ","): string =>
  networks.includes(podProxy) ? networks.join(separator) : "$(HYBRID_PROXY_CIDR)";

/** Another ready-made application of the stack file. With its name in `calls`, it is `http://<name>.<name>`. */
export interface Sibling {
  readonly name: string;
  readonly use: string;
  readonly hostname: string | undefined;
  /** Its entry in the stack file. */
  readonly own: Values<unknown>;
}

/** What no variable of `smtp: true` can express in the terms of a program. */
export interface Relay {
  readonly security: "starttls" | "tls" | "none";
  readonly hasUser: boolean;
  readonly from: string;
}

export interface EntryFacts extends AppFacts {
  readonly name: string;
  /** The owner's entry. */
  readonly own: Values<unknown>;
  /** Whether clients reach its HTTP port without a proxy. Without a host name, `HYBRID_URL` is that address. */
  readonly hasLanAddress?: boolean;
  /** Names of the owner's `env` and `secrets`. */
  readonly variables: readonly string[];
  /** Whether it has a database, and so its variables. */
  readonly database: boolean;
  /** Whether it has the login of its entry, and so its variables. */
  readonly login: boolean;
  /** `login.groups`, if the owner names them. */
  readonly groups?: readonly string[];
  /** Whether the stack has `hybrid:smtp`, and the owner has not written `smtp: false`. */
  readonly smtp: boolean;
  /** Set with `smtp`. */
  readonly relay?: Relay;
  /** Whether the stack has `hybrid:sharedStorage`. */
  readonly sharedStorage: boolean;
  /** `hybrid:inference.hostname`. */
  readonly inferenceHostname: string | undefined;
  /** The names in `hybrid:inference.models`. */
  readonly models?: readonly string[];
  /** Whether the models of `inferenceHostname` accept `{inference: client}`. */
  readonly hasModelKeys: boolean;
  /** `hybrid:sites.home.lanCidr`. */
  readonly homeNetwork: string | undefined;
  readonly siblings: readonly Sibling[];
}

/** A value that only the owner knows. A secret needs none: the preview names each `{config: <key>}`. */
export interface MissingValue {
  /** Path in the owner's entry, such as `env.UPS_HOST`. */
  readonly key: string;
  /** Completes "is missing, expected …". */
  readonly expected: string;
  /** Completes "Fix: … at hybrid:apps[0]". */
  readonly edit: string;
}

/** Why an application admits people outside the groups of its login. */
export interface GroupGap {
  /** A clause without a full stop. */
  readonly reason: string;
  /** Completes "Fix: … at hybrid:apps[0].login". */
  readonly edit?: string;
}

/** The versions that fix a vulnerability. */
export interface SecurityFix {
  /** The oldest one, then that of each later `x.y` that got the fix. An `x.y` between two of them is vulnerable. */
  readonly versions: readonly string[];
  readonly advisory: string;
  /** Completes "before 1.2.3, …". */
  readonly impact: string;
}

/** The overrides that an image cannot take. Each reason is a clause without a full stop. */
export interface Limits {
  /** Why it needs the user of its settings. If that is root, another user is refused. */
  readonly user?: string;
  /** Why it must not run as root. */
  readonly root?: string;
  /** As root, it changes all owners in these directories, and in those that `data` names. */
  readonly chownedAsRoot?: readonly string[];
  /** Reasons by a pattern for a name, or for `<name>=<value>`. */
  readonly variables?: Values<string>;
  /** The same, but no warning is enough. */
  readonly refusedVariables?: Values<string>;
  /** Reasons by a pattern for the path of a file. */
  readonly files?: Values<string>;
  /** The same for any mount. */
  readonly mounts?: Values<string>;
  /** A pattern for the variables that name the place of its data. */
  readonly data?: string;
  /** The same for its HTTP port. */
  readonly port?: string;
  readonly minimumGiB?: Values<number>;
}

export const rewritten = "it writes that file itself, and yours is read-only";
export const badRequestLimit = {
  "PARALLEL_REQUESTS(?!=[1-9]\\d*$)": "it needs a positive integer",
};

/** A ready-made application: the content of one file in this folder. */
export interface ReadyMade {
  readonly title: string;
  /** What it is, in a few words. */
  readonly purpose: string;
  /** The images that it stands for in a compose file, with registry and without tag: `docker.io/gitea/gitea`. */
  readonly repositories: readonly string[];
  /** What follows the version in the tags of its image, such as `-rootless`. */
  readonly tagSuffix?: string;
  /** Its containers whose images are released with its own, under the same tag. `version` sets them too. */
  readonly releasedTogether?: readonly string[];
  /** Its containers whose images belong to the pinned version, and have no tags for another one. */
  readonly pinnedTogether?: readonly string[];
  /** A version below one of them gets a warning, which names the first. So the worst comes first. */
  readonly lowestSafe?: readonly SecurityFix[];
  /** Each `x.y` that an update cannot skip, in ascending order, with its newest release if that is known. */
  readonly requiredStops?: readonly string[];
  /** What a test ran with these settings, such as "started, pushed a commit". Default: "never started". */
  readonly tested?: string;
  /** Its key `database`. It switches PostgreSQL on. */
  readonly database?: "postgres" | Values<unknown>;
  /** The most connections that one pod with this `env` opens to that database. NaN if that is unknown. */
  peakConnections?(env: Values<unknown>): number;
  /** Whether it also works without: with `database: false`, and in TypeScript. */
  readonly isDatabaseOptional?: boolean;
  /** Whether the owner's settings name another database. It then gets none. */
  hasOwnDatabase?(facts: EntryFacts): boolean;
  /** Its key `login`. It applies with `hybrid:login` and a host name, unless the owner writes `login: false`. */
  readonly login?: "oidc" | "proxy" | Values<unknown>;
  /** Whoever passes its login has full control, so `login.groups` defaults to the administrators' group. */
  readonly isForAdministrators?: true;
  /** Only an entry whose settings enforce or name the groups of `oidc` has it. Undefined if they enforce these. */
  groupGap?(facts: EntryFacts, groups: readonly string[], adminGroup: string): GroupGap | undefined;
  /** Variables of features that its program reads without a setting. */
  readonly reads?: readonly string[];
  /** Its key `metrics`. It applies with `hybrid:monitoring`. */
  readonly metrics?: unknown;
  /** Only an entry that has it accepts the keys `runner` and `registry`. Its settings read them. */
  readonly ci?: {
    /** The variable with the token of the runner. */
    readonly tokenVariable: string;
    /** By key, the variable of its settings that gives the key its effect. */
    readonly variables: Readonly<Record<"runner" | "registry", string>>;
  };
  /** Variables whose value it stores in its data, each with the consequence of a change, as a sentence. */
  readonly identity?: Values<string>;
  /** Variables that make it trust a private authority, besides those of `roots.ts`. */
  readonly rootVariables?: Values<string>;
  /** Whether it needs its own URL: a host name, or an address in the LAN. */
  readonly needsHostname?: boolean;
  /** Why it does not work at `http://<node>:<port>`. Completes "<title> …". */
  lanObstacle?(facts: EntryFacts): string | undefined;
  /** Completes "anyone could …". A public host name is then refused, unless the proxy of the login is in front. */
  readonly openToStrangers?: string;
  /** Why it cannot have `scaleToZero`, where its keys do not tell: a clause without a full stop. */
  staysAwake?(facts: EntryFacts): string | undefined;
  /** For `hybrid app password`. `secret` is a key of `secrets`. A token has no `user`. */
  readonly firstLogin?: {
    readonly user?: string;
    readonly secret?: string;
    /** Path of the login page. Default: `/`. */
    readonly path?: string;
    /** Whether the login of the entry switches this password off. */
    readonly isReplacedByLogin?: boolean;
    /** The next step, as a sentence. `<name>` stands for the name of the application. */
    readonly note?: string;
  };
  missing?(facts: EntryFacts): readonly MissingValue[];
  limits?(facts: EntryFacts): Limits;
  /** Keys that supply the missing values, for the shared test. */
  readonly example?: Values<unknown>;
  /**
   * The owner's `env`, `secrets`, `files`, `templates`, `scratch`, `calls`, `containers` and `setup` add to these settings.
   * So do `volumes`, unless `volumesAreReplaced`. Each other key of the owner replaces that of the entry.
   */
  settings(facts: EntryFacts): EntrySettings;
  readonly volumesAreReplaced?: boolean;
  /** Directories in its volumes that a shared directory replaces like a volume, with a backup. */
  readonly dataDirectories?: readonly string[];
  /** Where its program deletes files that it did not create, and a path that only its first start creates. */
  readonly cleans?: { readonly directories: readonly string[]; readonly startedMark: string };
  /** Another danger of a shared directory at this path: a clause, and what completes "Fix: … at hybrid:apps[0]". `isLeak` refuses the path. */
  shareRisk?(
    path: string,
  ): { readonly reason: string; readonly edit: string; readonly isLeak?: boolean } | undefined;
}

/** The first other application of the stack file with this `use`. */
export const siblingOf = ({ siblings }: EntryFacts, use: string): Sibling | undefined =>
  siblings.find((sibling) => sibling.use === use);

/** The `lanObstacle` of a program that works at a host name or at an address, but not at both. */
export const besideHostname =
  (reason: string) =>
  ({ hostname }: EntryFacts): string | undefined =>
    hostname === undefined ? undefined : `${reason} once it has a host name`;

/** Whether an entry of the stack file has `scaleToZero`, in any spelling. */
export const sleeps = ({ own }: Pick<Sibling, "own">): boolean =>
  /^\s*(true|yes|on)\s*$/i.test(String(own["scaleToZero"]));

/** A container that runs a script until the pod stops. A shell with process id 1 would ignore SIGTERM. */
export const untilStopped = (script: string): string[] => [
  "/bin/sh",
  "-c",
  `trap exit TERM\n(${script}) &\nwait`,
];
