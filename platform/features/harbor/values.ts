import { type ChartValues, size } from "../../../catalog/chart";
import { resourcesOf } from "../../../catalog/values";
import { nonRootPod, strictContainer } from "../../../base/kubernetes/containerSecurity";
import { secretVariable } from "../../../base/kubernetes/secretVariable";
import { backupMark } from "../../backups/model/claimBackups";
import { keyNumberOf } from "../../../config/sections/keyNumbers";
import type { CoreSettings, Site } from "../../../config/sections/settings";
import { onSite } from "../../../config/names/siteLabel";
import type { Login } from "../login/requests";
import { images as postgresImages } from "../postgres/chart";
import { connectionOf, type DatabaseRequest, databaseSecret } from "../postgres/requests";
import { imageTag, namespace, rootsSecret, secretName } from "./chart";
import type { Harbor } from "./schema";

/** A request makes many queries, which must not cross the internet. */
export const databaseAt = (site: Site): DatabaseRequest => ({
  namespace,
  connectionPercent: 60,
  // Twice `maxOpenConns`.
  peakConnections: 60,
  ...(site === "home" && { site }),
});

/** The key in `hybrid:keyNumbers` of the two secrets with which Harbor's services call each other. */
export const serviceKey = ["harbor", "services"] as const;

/** Restarts the pods that read these secrets. With each upgrade, the chart also replaces the key of its tokens. */
export const rotationAnnotation = ({ keyNumbers }: CoreSettings): Record<string, string> => ({
  "hybrid.cluster/key-number": String(keyNumberOf(keyNumbers, ...serviceKey)),
});

const image = (name: string): ChartValues => ({
  image: { repository: `docker.io/goharbor/${name}`, tag: imageTag },
});

/** The variable that sets the login. Kubernetes inserts the secret. */
function loginVariables(login: Login): readonly object[] {
  const settings = {
    auth_mode: "oidc_auth",
    // Harbor admits every user of the provider. Without a project, a user can store nothing.
    project_creation_restriction: "adminonly",
    oidc_name: "Login",
    oidc_endpoint: login.issuer,
    oidc_client_id: login.clientId,
    // The secret of `docker login` is valid as long as Harbor can refresh the user's token.
    oidc_scope: [...new Set([...login.scopes, "offline_access"])].join(","),
    oidc_groups_claim: login.groupsClaim,
    oidc_admin_group: login.adminGroup,
    oidc_user_claim: "preferred_username",
    oidc_auto_onboard: true,
    oidc_verify_cert: true,
  };
  const fields = JSON.stringify(settings).replaceAll("$", "\\u0024").slice(1);
  return [
    { name: "CLIENT_SECRET", valueFrom: { secretKeyRef: login.secret } },
    { name: "CONFIG_OVERWRITE_JSON", value: `{"oidc_client_secret":"$(CLIENT_SECRET)",${fields}` },
  ];
}

/**
 * Harbor keeps the settings of `loginVariables` in its database, and a restore brings them back. A login that the owner
 * has set up in Harbor stays. So does `auth_mode`, which Harbor cannot set again once it has users; `admin` logs in with any.
 */
const forgetLogin = `DO $body$ BEGIN
  DELETE FROM properties WHERE k LIKE 'oidc%' AND 3 = (SELECT count(*) FROM properties WHERE (k, v) IN
    (('oidc_name', 'Login'), ('oidc_client_id', 'harbor'), ('project_creation_restriction', 'adminonly')));
EXCEPTION WHEN undefined_table THEN NULL;
END $body$`;

/** `CONFIG_OVERWRITE_JSON` cannot do it, because it makes the whole configuration read-only. */
const loginRemoval = {
  name: "forget-login",
  image: postgresImages.postgres,
  command: ["psql", "--no-psqlrc", "--command", forgetLogin],
  env: [
    ...Object.entries({
      PGHOST: "host",
      PGPORT: "port",
      PGDATABASE: "database",
      PGUSER: "username",
      PGPASSWORD: "password",
    }).map(([name, key]) => secretVariable(name, { name: databaseSecret, key })),
    { name: "PGSSLMODE", value: "require" },
  ],
  resources: resourcesOf(size(5, 16, 64)),
  securityContext: { ...nonRootPod(10_000), ...strictContainer() },
};

export function harborValues(
  own: Harbor & { readonly sizeGiB: number; readonly storageClass: string },
  site: Site,
  login: Login | undefined,
  core: CoreSettings,
): ChartValues {
  const placed = { nodeSelector: onSite(site) };
  const podAnnotations = rotationAnnotation(core);
  const { storageClass } = own;
  // Hetzner has no smaller volume.
  const smallest = site === "home" ? "2Gi" : "10Gi";
  const { host, port, username, database } = connectionOf(databaseAt(site));
  return {
    externalURL: `https://${own.hostname}`,
    // The Gateway terminates TLS.
    expose: { type: "clusterIP", tls: { enabled: false } },
    ipFamily: { ipv6: { enabled: false } },
    updateStrategy: { type: "Recreate" },
    existingSecretAdminPassword: secretName,
    existingSecretSecretKey: secretName,
    ...(login?.roots !== undefined && { caBundleSecretName: rootsSecret }),
    persistence: {
      persistentVolumeClaim: {
        registry: {
          storageClass,
          size: `${own.sizeGiB}Gi`,
          ...(core.backup && { annotations: { [backupMark]: "true" } }),
        },
        redis: { storageClass, size: smallest },
        trivy: { storageClass, size: "10Gi" },
      },
    },
    database: {
      type: "external",
      external: {
        host,
        port: String(port),
        username,
        coreDatabase: database,
        existingSecret: databaseSecret,
        sslmode: "require",
      },
      // Of the core and of the job service each. The defaults exceed `max_connections`.
      maxIdleConns: 5,
      maxOpenConns: 30,
    },
    nginx: { ...placed, ...image("nginx-photon") },
    portal: { ...placed, ...image("harbor-portal") },
    core: {
      ...placed,
      ...image("harbor-core"),
      podAnnotations: { ...podAnnotations, "reloader.stakater.com/auto": "true" },
      existingSecret: secretName,
      ...(login ? { extraEnvVars: loginVariables(login) } : { initContainers: [loginRemoval] }),
    },
    jobservice: {
      ...placed,
      ...image("harbor-jobservice"),
      podAnnotations,
      existingSecret: secretName,
      jobLoggers: ["database"],
    },
    registry: {
      ...placed,
      podAnnotations,
      registry: {
        ...image("registry-photon"),
        // Its list of blobs in Valkey would outlive a restore. Garbage collection cannot clear one in memory.
        extraEnvVars: [{ name: "REGISTRY_STORAGE_CACHE_LAYERINFO", value: "none" }],
      },
      controller: image("harbor-registryctl"),
      relativeurls: true,
      credentials: { existingSecret: secretName },
    },
    // Since Harbor 2.15.2, Valkey replaces the chart's Redis. It uses the same volume.
    redis: { internal: { ...placed, ...image("valkey-photon") } },
    trivy: { ...placed, ...image("trivy-adapter-photon"), enabled: own.scanner },
  };
}
