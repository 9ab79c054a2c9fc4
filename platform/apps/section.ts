import { z } from "zod";
import { readyMadeEntries, type ReadyMadeName } from "../readyMade/entries";
import { callSchema } from "./model/calls";
import {
  cronSchedule,
  dnsLabel,
  dnsName,
  hostWithPort,
  imageReference,
  ipv4HostOrNetwork,
} from "../../config/sections/values/formats";
import { sharedDirectory } from "../../config/sections/sharedStorage";
import {
  numbers,
  portEntries,
  spelt,
  texts,
  variableLists,
} from "../../config/sections/values/spellings";
import type { AppsEntry } from "../../config/writtenSettings";
import { isRecord } from "../../base/values";

const containerPath = z
  .string()
  .max(200)
  .regex(/^(\/[A-Za-z0-9._-]+)+$/, "an absolute path such as '/data'");
const directoryPath = spelt(
  containerPath.clone(),
  texts(/^\/.+\/$/, (path) => path.slice(0, -1)),
);
const filePattern = z
  .string()
  .max(200)
  .regex(/^(\/(?!\.\.?(\/|$))[^/\n]+)+$/, "an absolute path such as '/data/*.db'");
const variableName = z
  .string()
  .regex(/^[A-Za-z_][A-Za-z0-9_]*$/, "a variable name such as 'SMTP_PASSWORD'");
const configKey = z
  .string()
  .regex(/^[A-Za-z][A-Za-z0-9_-]{0,62}$/, "a configuration key such as 'smtpPassword'");
const port = z.int().min(1).max(65535);
const userId = spelt(
  z.int().min(0).max(65_535),
  texts(/^(0|[1-9]\d*):\1$/, (text) => Number.parseInt(text)),
);
const memory = z.int().min(8).max(1_048_576);

const secret = z.union(
  [
    z.strictObject({
      generate: z
        .int()
        .min(16)
        .max(128)
        .describe(
          "Length of a random text, which stays the same until you change its number in `hybrid:keyNumbers`.",
        ),
    }),
    z.strictObject({
      config: configKey.describe("Key of the value, stored by `hybrid secret set apps:<key>`."),
    }),
    z.strictObject({
      vault: z
        .string()
        .regex(/^(?!\.\.|\.$)[A-Za-z0-9._/#-]{1,253}$/)
        .describe("Key in the secret `services/<name>` of Vault (docs/applications/secrets.md)."),
    }),
    z.strictObject({
      app: dnsLabel.describe("Name of the application that has the secret."),
      secret: variableName.describe("Variable of that secret in that application."),
    }),
    z.strictObject({
      bcrypt: variableName.describe(
        "Variable of the generated secret whose bcrypt hash is the value.",
      ),
    }),
    z.strictObject({
      inference: z
        .literal("client")
        .describe("The API key of the client `default` of the language models."),
    }),
  ],
  "{generate: <length from 16 to 128>}, {config: <key>}, {vault: <key>}, {app: <name>, secret: <variable>}, {bcrypt: <variable>} or {inference: client}",
);
const secrets = z.record(variableName.max(253), secret);

// Loading replaces `{file: …}` by the text of the file, so components have texts only.
const fileContent = z.union(
  [
    z.string().max(900_000),
    z.strictObject({
      file: z.string().min(1).describe("Path of a file in the project, whose text is the content."),
    }),
  ],
  "a text of at most 900000 characters, or {file: <path>}",
) as unknown as z.ZodType<string, string | { file: string }>;

const variableValue = z.union([z.string(), z.number(), z.boolean()], "a string");

const variables = spelt(z.record(variableName, variableValue), variableLists);
const urlPath = z.string().regex(/^\/\S*$/, "a path such as '/healthz'");
const commandLine = z.array(z.string()).min(1);

const labelText = String.raw`[A-Za-z0-9]([\w.-]{0,61}[A-Za-z0-9])?`;
const labels = z
  .record(
    z
      .string()
      .regex(
        new RegExp(`^([a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?/)?${labelText}$`),
        "a label such as 'app.kubernetes.io/name'",
      ),
    z.string().regex(new RegExp(`^${labelText}$`), "a label's value such as 'web'"),
  )
  .refine((map) => Object.keys(map).length > 0, "at least one label");

const containerFields = {
  command: z
    .array(z.string())
    .min(1)
    .optional()
    .describe("Replaces the `ENTRYPOINT` of the image."),
  args: z.array(z.string()).min(1).optional().describe("Arguments. Default: the image's."),
  env: variables
    .optional()
    .describe(
      "Environment variables. Quote values such as `1.10`. `$(NAME)` inserts another variable or a secret of the application, and `$(HYBRID_URL)` its URL (docs/applications/apps.md#references).",
    ),
};

const mounts = z
  .union(
    [z.array(directoryPath), z.record(directoryPath, directoryPath)],
    "a list of paths such as [/data], or a map such as {/var/lib/redis: /data/redis}",
  )
  .optional()
  .describe(
    "What the container mounts of `volumes`, `shared`, `scratch`, `files`, `templates` and `secretFiles`: a list of their paths, or a map from a path in the container to such a path or a directory below it. Default: all of them.",
  );

const capabilities = z
  .array(
    spelt(
      z.string().regex(/^(?!CAP_|ALL$)[A-Z][A-Z_]+$/, "a capability such as 'NET_ADMIN'"),
      texts(/^[A-Za-z_]+$/, (name) => name.toUpperCase().replace(/^CAP_/, "")),
    ),
  )
  .optional()
  .describe(
    "More Linux capabilities, for a process that runs as root. Those beyond the standard `baseline` need `podSecurity: privileged`.",
  );

const healthCommand = commandLine
  .optional()
  .describe("Command that succeeds when the container is ready, in place of `health`.");

/** The keys of further containers and of setup steps. */
const helperFields = {
  image: imageReference.optional().describe("Image with its tag. Default: the application's."),
  ...containerFields,
  secrets: secrets
    .optional()
    .describe(
      "Its own secret variables. Generated secrets of the same name have the same value in all containers.",
    ),
  user: userId.optional().describe("User and group id. Default: the application's `user`."),
  mounts,
};

const container = z.strictObject({
  name: dnsLabel.describe("Name of the container."),
  ...helperFields,
  inheritEnv: z
    .boolean()
    .optional()
    .describe(
      "`true` gives it all variables and secrets of the application, as a worker needs them. Default: only those that it refers to.",
    ),
  capabilities,
  memoryMiB: memory.default(64).describe("Memory request."),
  memoryLimitMiB: memory.optional().describe("Memory limit. Default: twice the request."),
  port: port.optional().describe("TCP port that it opens when it is ready. Default: no probe."),
  health: urlPath.optional().describe("HTTP path of the probe of `port`. Default: a TCP probe."),
  healthCommand,
  sidecar: z
    .boolean()
    .optional()
    .describe(
      "`true` starts it before the main container and stops it afterwards. Sidecars start in their order, each when the probe of the previous one has succeeded. A job needs it for a container that does not end by itself. Default: false.",
    ),
});

const setupStep = z.strictObject({
  name: dnsLabel.describe("Name of the step and of its container."),
  when: z
    .enum(["beforeStart", "beforeRoute"])
    .optional()
    .describe(
      "`beforeStart` runs after the sidecars have started, and before the main container. `beforeRoute` runs against the started application on 127.0.0.1, and is repeated until it succeeds; until then, the pod gets no requests. Default: `beforeStart`.",
    ),
  script: z
    .string()
    .min(1)
    .optional()
    .describe(
      "Script for `/bin/sh -e`, in place of `command` and `args`. It reads variables as `$NAME`. Required with `beforeRoute`.",
    ),
  ...helperFields,
  memoryLimitMiB: memory.optional().describe("Memory limit. Default: the application's."),
});

const vpn = z.strictObject({
  provider: z
    .string()
    .regex(/^[a-z][a-z ]*$/, "a provider of Gluetun such as 'mullvad', or 'custom'")
    .describe("`VPN_SERVICE_PROVIDER` of Gluetun, such as `mullvad` or `custom`."),
  env: variables
    .optional()
    .describe("More variables of Gluetun, such as `WIREGUARD_ADDRESSES` and `SERVER_COUNTRIES`."),
  secrets: secrets
    .optional()
    .describe(
      "Its secret variables. With WireGuard, `WIREGUARD_PRIVATE_KEY` defaults to `{config: vpnPrivateKey}`.",
    ),
  port: port
    .optional()
    .describe(
      "Port of the provider's servers, the only one on the internet that the pod can reach. Default: the provider's port for WireGuard.",
    ),
  protocol: z.enum(["udp", "tcp"]).optional().describe("Protocol of that port. Default: `udp`."),
});

const entry = z.strictObject({
  // The type is that of a key with a default, which `appSchema` supplies.
  name: dnsLabel
    .max(40)
    .optional()
    .describe(
      "Name of the application, its namespace and its Service. Default: the value of `use`; required without it.",
    ) as unknown as z.ZodDefault<z.ZodString>,
  use: z
    .enum(Object.keys(readyMadeEntries) as ReadyMadeName[])
    .optional()
    .describe("A ready-made application. The other keys override its settings."),
  version: z
    .string()
    .regex(
      /^(?!latest$)\w[\w.-]{0,99}$/,
      "a version other than 'latest' and without a digest, such as '1.28.0'",
    )
    .optional()
    .describe(
      'With `use`, the version of the application, such as `"1.28.0"`. It sets all images that are released together (docs/operate/updates.md). Default: that of this release.',
    ),
  image: imageReference
    .optional()
    .describe("Image with its tag. Required without `use` and `workloads`."),
  workloads: z
    .enum(["external"])
    .optional()
    .describe(
      "`external` leaves its pods to Git or Helm (docs/applications/apps.md#pods-from-git-or-helm). Default: `hybrid` runs `image`.",
    ),
  selector: labels
    .optional()
    .describe(
      "With `workloads: external`, the labels of the pods that serve its ports. Default: `{app.kubernetes.io/name: <name>}`.",
    ),
  site: z
    .enum(["vps", "home"])
    .optional()
    .describe(
      "Where it runs. Required if both sites run workloads, unless it has `use` or `access: home`.",
    ),
  port: port.optional().describe("Port on which the container serves HTTP. Default: none."),
  ports: z
    .array(
      spelt(
        z.strictObject({
          port: port.describe("Port of the container. Other applications use the same number."),
          to: port
            .optional()
            .describe("Last port of a range that starts at `port`, of at most 1000 ports."),
          protocol: z
            .enum(["tcp", "udp"])
            .optional()
            .describe("Protocol of the port. Default: `tcp`."),
          publish: z
            .union([z.boolean(), port], "true, false or a port from 1 to 65535")
            .optional()
            .describe(
              "`true` opens it to the internet on every VPS, or to the LAN with `access: home`; a number does so on that port. Default: false.",
            ),
        }),
        portEntries,
      ),
    )
    .optional()
    .describe(
      "TCP and UDP ports besides the HTTP port. With `access: home`, publishing the HTTP port gives the address `http://<node>:<port>` (docs/applications/host-names.md#without-a-domain).",
    ),
  hostname: z
    .union([dnsName, z.array(dnsName).min(1)], "a host name or a list of them")
    .optional()
    .describe(
      "Host names. Each gets a route with a certificate. A public one in a zone of `hybrid:dns` also gets its DNS records.",
    ),
  routes: z
    .record(z.string().regex(/^(\/(?!\.\.?(\/|$))[\w.~-]+)+\/?$/, "a path such as '/static'"), port)
    .optional()
    .describe(
      "Paths of its host names that another port of the pod serves, such as `{/static: 8081}`. A path includes all below it, and reaches that port unchanged.",
    ),
  grpcPort: port
    .optional()
    .describe("`port`, or a port of `routes`, that serves gRPC. It gets all requests as HTTP/2."),
  ...containerFields,
  secrets: secrets
    .optional()
    .describe(
      "Secret environment variables. `{generate: 32}` is a random text, which stays the same until you change its number in `hybrid:keyNumbers`. `{config: smtpPassword}` reads what `hybrid secret set apps:smtpPassword` stored. `{vault: key}` reads a key of the secret `services/<name>` in Vault. `{app: db, secret: PASSWORD}` is a secret of another application. `{bcrypt: PASSWORD}` is the hash of a generated secret. `{inference: client}` is a key for the models of `hybrid:inference`.",
    ),
  files: z
    .record(containerPath, fileContent)
    .optional()
    .describe(
      "Configuration files by path: the text, or `{file: files/app.conf}` for a file beside the stack file. At most 1 MiB together. A change restarts the pods.",
    ),
  templates: z
    .record(containerPath, fileContent)
    .optional()
    .describe(
      "As `files`, but the pod replaces each `$(NAME)` by that variable or secret when it starts. `$(NAME|json)` escapes the value for a text in double quotes.",
    ),
  secretFiles: z
    .record(
      containerPath,
      z.strictObject({
        vault: z
          .string()
          .regex(
            /^[A-Za-z0-9._-]{1,253}$/,
            "a key of the application's secret in Vault, such as 'token'",
          )
          .describe("Key of the secret `services/<name>` in Vault."),
      }),
    )
    .optional()
    .describe(
      "Files by path whose content a starting pod reads from Vault, such as `{/run/secrets/token: {vault: token}}`. It is never stored in etcd. Needs `vault.csi`.",
    ),
  volumes: z
    .record(directoryPath, spelt(z.int().min(1).max(10_000), numbers("GiB")))
    .optional()
    .describe(
      "Volumes, size in GiB by path. They can grow but not shrink, and stay when the application is removed.",
    ),
  datastores: z
    .record(directoryPath, dnsLabel)
    .optional()
    .describe(
      "For paths of `volumes` at home, a name in `sites.home.proxmox.moreVolumeDatastores`, such as `{/data: bulk}`. Default: `volumeDatastore`.",
    ),
  scratch: z
    .array(directoryPath)
    .optional()
    .describe("Writable directories on the disk of the node, which are empty in each new pod."),
  shmMiB: memory
    .optional()
    .describe("Size of `/dev/shm`. Its content counts against the memory limit. Default: 64."),
  skipBackup: z
    .array(directoryPath)
    .optional()
    .describe("Paths of `volumes` that backups leave out, such as caches."),
  sqlite: z
    .array(filePattern)
    .optional()
    .describe(
      "SQLite databases in `volumes`, such as `[/data/*.db]`. The preview refuses a shared directory in their place. The backup does not need this key: it finds SQLite databases by itself.",
    ),
  backupCopies: z
    .record(directoryPath, z.string().min(1))
    .optional()
    .describe(
      "For a file or directory in `volumes`, a shell script that writes a consistent copy to `$COPY`. It runs in the application's image before each backup, with the variables that it names, and a restore puts the copy in place. MariaDB, MySQL, PostgreSQL and SQLite need none (docs/applications/volume-databases.md).",
    ),
  copyDatabases: z
    .boolean()
    .optional()
    .describe(
      "`false` backs up the files of MariaDB, MySQL and PostgreSQL as they are, which may be unusable. In an application without such a server, it does so for SQLite. For a database whose copy does not fit on the system disk. Default: `true`.",
    ),
  shared: z
    .record(directoryPath, sharedDirectory)
    .optional()
    .describe(
      "Directories of `hybrid:sharedStorage` by path, such as `{/media: media}`. `films:2019` is a directory of the share `films` in `hybrid:shares`. Several pods and applications at home can write to them. One at the path of a ready-made volume replaces that volume, and has a backup if that had one.",
    ),
  copiedToShare: z
    .array(directoryPath)
    .optional()
    .describe(
      "Confirms that the files of these deployed volumes are in the directories of `shared` that replace them, and that no file of yours is in a directory that the application cleans (docs/applications/data.md#where-the-photos-go).",
    ),
  mounts,
  user: userId
    .optional()
    .describe(
      "User and group id of the processes, and owner of the volumes. 0 needs `podSecurity: baseline`. Default: the image's user, which must be a number.",
    ),
  podSecurity: z
    .enum(["restricted", "baseline", "privileged"])
    .optional()
    .describe(
      "Pod Security Standard. `baseline` allows images that start as root. `privileged` also allows `devices` and all `capabilities`; the policy pack accepts it for this application. Default: `restricted`; `baseline` with `workloads: external`.",
    ),
  capabilities,
  devices: z
    .array(
      z.string().regex(/^\/dev(\/(?!\.\.?(\/|$))[\w.:+@-]+)+$/, "a device such as '/dev/ttyUSB0'"),
    )
    .optional()
    .describe(
      "Devices of its `node`, such as `/dev/snd/controlC0`. They make the main container privileged, and need `podSecurity: privileged`; `graphics` and `usb` do not.",
    ),
  node: dnsLabel
    .optional()
    .describe("Name of the node in `hybrid:nodes` that runs it. Default: any node of its site."),
  replicas: z
    .int()
    .min(1)
    .max(10)
    .optional()
    .describe("Number of pods. An application with volumes has one. Default: 1."),
  stopped: z
    .boolean()
    .optional()
    .describe(
      "`true` ends its pods, or suspends its schedule. Its data, host names and backups stay, and it raises no alert (docs/operate/everyday.md#stop-an-application). Default: false.",
    ),
  schedule: cronSchedule
    .optional()
    .describe("Cron schedule in UTC, for a job in place of a service."),
  memoryMiB: memory.optional().describe("Memory request. Default: 256."),
  memoryLimitMiB: memory.optional().describe("Memory limit. Default: twice the request."),
  cpuCores: z.number().min(0.001).max(64).optional().describe("CPU request. Default: 0.05."),
  health: urlPath
    .optional()
    .describe("HTTP path of the readiness probe. Default: a TCP probe of the port."),
  healthHost: z
    .union([z.boolean(), z.literal("localhost"), dnsName], "true, false or a host name")
    .optional()
    .describe(
      "Host header of the probe of `health`, for a program that rejects unknown hosts. `true`: its first host name. Default: the address of the pod.",
    ),
  healthCommand,
  metrics: z
    .union(
      [
        urlPath,
        z.literal(false),
        z.strictObject({
          path: urlPath.default("/metrics").describe("Path of the metrics."),
          port: port.describe("Port that serves them."),
        }),
      ],
      "a path such as '/metrics', {path: /metrics, port: 9090} or false",
    )
    .optional()
    .describe(
      "Path of its Prometheus metrics on `port`, or `{path, port}`. `hybrid:monitoring` and `hybrid:telemetry` read them. Default: none.",
    ),
  startSeconds: z
    .int()
    .min(10)
    .max(3_600)
    .optional()
    .describe("Maximum startup time, including migrations. Default: 300."),
  stopSeconds: z
    .int()
    .min(10)
    .max(600)
    .optional()
    .describe("Time to finish open requests when a pod stops. Default: 30."),
  egress: z
    .union(
      [
        z.enum(["internet", "none"]),
        z.array(z.union([z.literal("internet"), ipv4HostOrNetwork, dnsName, hostWithPort])),
      ],
      "'internet', 'none', or a list of 'internet', hosts such as 'nas.example.org:445' and networks such as '192.168.1.20/32'",
    )
    .optional()
    .describe(
      "What it may connect to besides `calls`: `internet`, `none`, or a list of `internet`, host names and IPv4 networks. `<host>:<port>` and `<host>:<port>/udp` open one port; other items open all. `internet` excludes the home network. Default: `internet`.",
    ),
  calls: z
    .array(callSchema)
    .optional()
    .describe(
      "Other applications that it may connect to, at `http://<name>.<name>`. `{name, paths}` allows only some requests.",
    ),
  pullSecret: z
    .strictObject({
      registry: z.string().min(1).describe("Registry host, such as `ghcr.io`."),
      username: z.string().min(1).describe("User name at the registry."),
      config: configKey.describe("Key of the password, stored by `hybrid secret set apps:<key>`."),
    })
    .optional()
    .describe("Credentials for a private image."),
  containers: z
    .array(container)
    .optional()
    .describe("More containers in the same pod. They reach each other on 127.0.0.1."),
  setup: z
    .array(setupStep)
    .optional()
    .describe(
      "Steps that run in this order in each new pod, with all variables and secrets of the application. Each must be repeatable.",
    ),
  cache: z
    .enum(["valkey"])
    .optional()
    .describe(
      "Runs Valkey, which replaces Redis, in the pod, and sets `REDIS_URL`, `REDIS_HOST` and `REDIS_PORT`. Without `cacheDirectory`, it is empty in each new pod.",
    ),
  cacheMiB: memory
    .optional()
    .describe("Memory for the data of `cache`. A full Valkey refuses writes. Default: 192."),
  cacheDirectory: containerPath
    .optional()
    .describe(
      "A directory in one of `volumes`, for a `cache` that holds a queue. Valkey saves its data there each minute, and when it stops.",
    ),
  vpn: vpn
    .optional()
    .describe(
      "Sends all its traffic to the internet through a VPN, with Gluetun. Without the tunnel, nothing leaves the pod. The policy pack accepts the privileges of that container.",
    ),
  smtp: z
    .boolean()
    .optional()
    .describe(
      "`true` gives it the relay of `hybrid:smtp` as variables (docs/features/login.md#mail). Default: false.",
    ),
  access: z
    .enum(["public", "home"])
    .optional()
    .describe(
      "Who reaches its host names and published ports. `home`: only the LAN, also while the internet is down (docs/applications/host-names.md#lan-applications). Default: `public`.",
    ),
  gpu: z
    .boolean()
    .optional()
    .describe(
      "`true` runs it on a node with a GPU, which it shares with the model server and other applications. Default: false.",
    ),
});

/** One application of the owner. */
export const appSchema = entry
  .refine((app: AppInput) => app.name !== undefined || app.use !== undefined, {
    path: ["name"],
    error: "a name such as 'blog'",
    when: ({ value }) => isRecord(value),
  })
  .overwrite((app) => (app.name || app.use === undefined ? app : { ...app, name: app.use }))
  .overwrite((app) => (app.access === "home" ? { ...app, site: app.site ?? "home" } : app));

/** A variable as Kubernetes lists it. */
interface ListedVariable {
  /** Name of the variable. */
  readonly name: string;
  /** Value of the variable. */
  readonly value: string;
}

type OtherForms<Key, Value> =
  | (Value extends number | boolean ? string : never)
  | (Value extends readonly string[] ? string : never)
  | (Key extends "env" ? readonly (string | ListedVariable)[] : never)
  | (Key extends "database" ? true : never)
  | (Key extends "ports" ? readonly (string | number)[] : never);

/** A value with the other forms that `cleanForm` understands. */
type Written<Value, Key = never> =
  | OtherForms<Key, Value>
  | (Value extends object ? { [K in keyof Value]: Written<Value[K], K> } : Value);

/** An application in TypeScript, with each value in its clean form. */
export type AppInput = z.input<typeof entry>;
/** An application as its owner writes it for `App`. There, the key of a feature can only be `false`. */
export type WrittenApp = Written<AppsEntry>;
export type AppSettings = z.infer<typeof appSchema>;

/** @param app the schema of an entry, which features extend */
export const appsSchema = (app: typeof appSchema) =>
  z.array(app).default([]).describe("Applications of your own (docs/applications/apps.md).");
