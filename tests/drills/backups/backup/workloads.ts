import { backupMark } from "../../../../platform/backups/model/claimBackups";
import type { JsonObject } from "../../../../base/json";
import { images } from "../../../../platform/features/postgres/chart";
import { shellImage } from "./setup";

/* What the program does not know: the objects of a tenant, and those of a repository. */

const claim = (name: string, labels: JsonObject = {}, mode = "ReadWriteOnce") => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name, labels },
  spec: {
    storageClassName: "proxmox",
    accessModes: [mode],
    resources: { requests: { storage: "1Gi" } },
  },
});

const sleeps = ["sh", "-c", "trap exit TERM; sleep 99999 & wait"];

/** Mounts each claim at `/<its name>`. */
const podOf = (claims: readonly string[], securityContext: JsonObject, container = {}) => ({
  // By default, the kubelet changes the modes of all files at each start.
  securityContext: { ...securityContext, fsGroupChangePolicy: "OnRootMismatch" },
  containers: [
    {
      name: "main",
      image: shellImage.name,
      command: sleeps,
      volumeMounts: claims.map((name) => ({ name, mountPath: `/${name}` })),
      ...container,
    },
  ],
  volumes: claims.map((name) => ({ name, persistentVolumeClaim: { claimName: name } })),
});

const deployment = (name: string, spec: object, labels: JsonObject = {}) => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name, labels },
  spec: {
    selector: { matchLabels: { app: name } },
    strategy: { type: "Recreate" },
    template: { metadata: { labels: { app: name } }, spec },
  },
});

const listOf = (...items: readonly object[]): string =>
  JSON.stringify({ apiVersion: "v1", kind: "List", items });

const selfService = (kind: string, name: string) => ({
  apiVersion: "hybrid.cluster/v1",
  kind,
  metadata: { name },
  spec: {},
});

const memory = (size: string) => ({
  resources: { requests: { memory: size }, limits: { memory: size } },
});

export const ofTenant = listOf(
  claim("files"),
  claim("cache", { [backupMark]: "false" }),
  claim("idle"),
  selfService("Database", "shop"),
  selfService("Bucket", "site"),
  deployment("web", podOf(["files", "cache"], { fsGroup: 2_000 })),
  deployment(
    "sql",
    podOf([], {}, { image: images.postgres, envFrom: [{ secretRef: { name: "database-shop" } }] }),
  ),
);

/** A further claim of the tenant, whose quota allows five. */
export const spareClaim = (name: string): string => JSON.stringify(claim(name));

/** The only pod that mounts `idle`, until the drill deletes it. */
export const idleWriter = JSON.stringify({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "writer" },
  spec: podOf(["idle"], { runAsUser: 1_001, runAsGroup: 1_001, fsGroup: 1_001 }),
});

/** With the database and the two other pods, it takes all of the tenant's gibibyte. */
export const ballast = JSON.stringify({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "ballast" },
  spec: podOf([], {}, memory("512Mi")),
});

export const podWith = (more: JsonObject): string =>
  JSON.stringify({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "more" },
    spec: { ...podOf([], {}, memory("16Mi")), ...more },
  });

/** As the controller of Flux labels what it applies. */
const fromGit = { "kustomize.toolkit.fluxcd.io/name": "hybrid" };

const contentClaim = claim("content", fromGit);

/** No second pod can mount `solo`, so its backup fails. */
export const ofRepository = listOf(
  contentClaim,
  claim("solo", fromGit, "ReadWriteOncePod"),
  deployment("blog", podOf(["content", "solo"], { runAsUser: 0 }), fromGit),
);
