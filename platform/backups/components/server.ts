import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { backupSites, maintenanceName, serverName } from "../model/server";
import { backupNamespace } from "../../../config/model/backups/volumeServers";
import { ciliumPolicy } from "../../../base/kubernetes/ciliumPolicy";
import type { Settings, Site } from "../../../config/sections/settings";
import type { BackupSecretKey } from "../../../config/names/coreSecrets";
import { oldPasswordData } from "../../../migrations/platform/oldRepositories";
import {
  allDeclared,
  type Declarations,
  declarationsOf,
  type Route,
} from "../../../components/shared/routing/declarations";
import { allRoutes, type RouteSettings } from "../../../components/hybridCluster/services/routes";
import { bucketSecretKeys } from "../../../components/shared/uploads/bucketUpload";
import { operatorObject } from "../../../components/shared/kubernetes/operatorObject";
import { configHashKey, openDigest } from "../../../components/shared/workloads/configHash";
import { clientPolicy, serverLabelsAt } from "./client";
import { type ClientCredentials, clientCredentials, htpasswdLine } from "./credentials";
import { admittedConfigMap, clientSecret, loginsSecret, platformSecret } from "./names";
import { namespacePolicy, serverPolicy } from "./network";
import { maintenanceJob, serverPod, serverService, type VolumeBucket } from "./pods";

export type ServerSettings = RouteSettings &
  Pick<Settings, "appBackups" | "apps"> &
  Partial<Pick<Settings, "nodes" | "cluster" | "sites" | "backup">>;

export interface BackupServerArgs {
  readonly settings: ServerSettings;
  readonly bucket: VolumeBucket;
  readonly bucketKeys: Readonly<Record<BackupSecretKey, pulumi.Output<string>>>;
  /** All logins and passwords of repositories follow from it. */
  readonly key: pulumi.Output<string>;
  /** For `oldPasswordData`. */
  readonly oldPassword: pulumi.Output<string>;
}

/** What the client of one repository needs. */
export interface Admission {
  /** The data of its Secret. */
  readonly secretData: pulumi.Output<ClientCredentials>;
  /** Resolves to what must exist before its first backup. */
  readonly ready: Promise<pulumi.Resource[]>;
}

const metadata = (name: string) => ({ name, namespace: backupNamespace });
const sorted = <Text extends string>(all: readonly Text[]): Text[] => [...new Set(all)].sort();

/**
 * Holds the key of the bucket, and gives each client a repository to which it can only add. Each site with data has
 * a server. They are created when the program has declared all clients.
 */
export class BackupServer extends pulumi.ComponentResource {
  /** The dependencies of other objects in its namespace. */
  public readonly namespace: Promise<pulumi.Resource[]>;
  readonly #args: BackupServerArgs;
  readonly #clients: { readonly name: string; readonly site: Site }[] = [];
  readonly #servers: Promise<ReadonlyMap<Site, pulumi.Resource[]>>;

  public constructor(name: string, args: BackupServerArgs, opts?: pulumi.ComponentResourceOptions) {
    super("hybrid:backup:Server", name, {}, opts);
    this.#args = args;
    const namespace = allRoutes(args.settings).then((routes) =>
      this.#createNamespace(name, routes),
    );
    this.namespace = namespace;
    this.#servers = namespace.then((dependsOn) => this.#createServers(name, dependsOn));
    this.registerOutputs({});
  }

  /** Gives a repository and a login to a client at a site. */
  public admit(name: string, site: Site): Admission {
    this.#clients.push({ name, site });
    return {
      secretData: pulumi.secret(this.#args.key.apply((key) => clientCredentials(key, name))),
      ready: this.#servers.then((bySite) => bySite.get(site) ?? []),
    };
  }

  #createNamespace(name: string, routes: readonly Route[]): pulumi.Resource[] {
    const { settings, bucket, bucketKeys, key, oldPassword } = this.#args;
    const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
    const accepted = allDeclared(settings).then((declarations) => declarations.accepted);
    const namespace = new k8s.core.v1.Namespace(
      name,
      { metadata: { name: backupNamespace, labels } },
      { parent: this, dependsOn: accepted.then<pulumi.Resource[]>(() => []) },
    );
    const opts = { parent: this, dependsOn: [namespace] };
    const policy = (objectName: string, spec: object) =>
      operatorObject(
        `${name}-${objectName}`,
        ciliumPolicy({ ...metadata(objectName), spec }),
        opts,
      );
    const stringData = {
      [bucketSecretKeys.accessKeyId]: bucketKeys.backupAccessKeyId,
      [bucketSecretKeys.secretKey]: bucketKeys.backupSecretKey,
      [platformSecret.key]: key,
      ...oldPasswordData(bucket, oldPassword),
    };
    return [
      namespace,
      policy("default", namespacePolicy(bucket, routes)),
      policy("servers", serverPolicy),
      new k8s.core.v1.Secret(name, { metadata: metadata(platformSecret.name), stringData }, opts),
      new k8s.core.v1.ConfigMap(
        `${name}-admitted`,
        { metadata: metadata(admittedConfigMap) },
        opts,
      ),
    ];
  }

  #createServers(name: string, dependsOn: pulumi.Resource[]): ReadonlyMap<Site, pulumi.Resource[]> {
    const { settings, bucket, bucketKeys, key } = this.#args;
    const sites = sorted([...backupSites(settings), ...this.#clients.map(({ site }) => site)]);
    if (sites.length === 0) return new Map();
    const opts = { parent: this, dependsOn };
    const names = sorted(this.#clients.map((client) => client.name));
    const htpasswd = key.apply((text) =>
      names.map((clientName) => htpasswdLine(text, clientName)).join(""),
    );
    const logins = new k8s.core.v1.Secret(
      `${name}-logins`,
      { metadata: metadata(loginsSecret.name), stringData: { [loginsSecret.key]: htpasswd } },
      opts,
    );
    new k8s.batch.v1.CronJob(
      `${name}-${maintenanceName}`,
      { metadata: metadata(maintenanceName), spec: maintenanceJob(sites, bucket, settings) },
      opts,
    );
    const createServer = (site: Site): pulumi.Resource[] => {
      const labels = serverLabelsAt(site);
      // A new pod has a new client's login at once, and a new key of the bucket.
      const clients = sorted(
        this.#clients.flatMap((client) => (client.site === site ? [client.name] : [])),
      );
      const content = pulumi.jsonStringify([
        key,
        bucketKeys.backupAccessKeyId,
        bucketKeys.backupSecretKey,
        clients,
      ]);
      const template = {
        metadata: { labels, annotations: { [configHashKey]: openDigest(content) } },
        spec: serverPod(site, bucket, settings),
      };
      const ownName = `${name}-${serverName(site)}`;
      const deployment = new k8s.apps.v1.Deployment(
        ownName,
        {
          metadata: metadata(serverName(site)),
          spec: { replicas: 1, selector: { matchLabels: labels }, template },
        },
        { parent: this, dependsOn: [...dependsOn, logins] },
      );
      const service = new k8s.core.v1.Service(
        ownName,
        { metadata: metadata(serverName(site)), spec: serverService(site) },
        { parent: this, dependsOn: [deployment] },
      );
      return [deployment, service];
    };
    return new Map(sites.map((site) => [site, createServer(site)]));
  }
}

const servers = new WeakMap<Declarations, BackupServer>();

/** Creates the one backup server of the cluster that has these settings. */
export function createBackupServer(
  args: BackupServerArgs,
  opts?: pulumi.ComponentResourceOptions,
): BackupServer {
  const server = new BackupServer(`${args.settings.cluster?.name ?? "cluster"}-backup`, args, opts);
  servers.set(declarationsOf(args.settings), server);
  return server;
}

/** Undefined without a bucket for volumes. */
export const backupServerOf = (settings: Pick<Settings, "gateway">): BackupServer | undefined =>
  servers.get(declarationsOf(settings));

/**
 * Creates the Secret and the network policy of a client. Both wait for its server, because they replace any other
 * way of the client to the bucket.
 *
 * @param client `name` is that of its repository; default: its namespace
 * @returns the dependencies of its jobs
 */
export function clientObjects(
  resourceName: string,
  client: { readonly namespace: string; readonly name?: string; readonly site: Site },
  server: BackupServer,
  opts: pulumi.CustomResourceOptions,
): pulumi.Resource[] {
  const { namespace, name = namespace, site } = client;
  const { secretData, ready } = server.admit(name, site);
  const afterServer = pulumi.mergeOptions(opts, { dependsOn: ready });
  const stringData = {
    [clientSecret.login]: secretData.login,
    [clientSecret.password]: secretData.password,
  };
  return [
    new k8s.core.v1.Secret(
      `${resourceName}-backup.client`,
      { metadata: { name: clientSecret.name, namespace }, stringData },
      afterServer,
    ),
    operatorObject(
      `${resourceName}-backup-policy`,
      ciliumPolicy({ name: "backup", namespace, spec: clientPolicy(site) }),
      afterServer,
    ),
  ];
}
