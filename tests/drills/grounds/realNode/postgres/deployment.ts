import { readFileSync } from "node:fs";
import path from "node:path";
import { parseAllDocuments } from "yaml";
import { images as coreImages } from "../../../../../catalog/images";
import { type JsonObject, objectAt, objectsAt, textAt, valueAt } from "../../../../../base/json";
import { root } from "../../../../../base/root";
import { onSite } from "../../../../../config/names/siteLabel";
import { seconds } from "../../daemons/command";
import { programOf } from "../../daemons/prerequisites";
import { isReady } from "../../../../../lab/kubernetes/apiObject";
import { becomesReady, type Context, shellOf } from "../pods/podDrill";
import type { Image } from "../images";
import { appBackups, bucketHost } from "../../daemons/volumes/bucket";
import { pinnedRclone } from "../../daemons/volumes/kubelet";
import { exampleInput } from "../../../../support/examples";
import { inPrimary } from "../../../../../platform/features/postgres/backups";
import { cloudNativePg, images } from "../../../../../platform/features/postgres/chart";
import { cnpgApi, namespace } from "../../../../../platform/features/postgres/databases";
import { type Program, renderProgram } from "../../program";
import type { Sections } from "../../../../support/featureExamples";

const files = path.join(root, ".tools", "postgres");

export const postgresImage: Image = {
  name: images.postgres,
  conda: ["postgresql=18", "pgvector"],
  // The first has the locale C.UTF-8.
  debian: ["libc-bin", "bash"],
  texts: { "/etc/passwd": "postgres:x:26:26::/var/lib/postgresql:/bin/sh\n" },
  user: "26",
};

export const formerImage: Image = {
  ...postgresImage,
  name: "lab.hybrid.cluster/postgresql:17",
  conda: ["postgresql=17", "pgvector"],
};

export const operatorImage = (name: string): Image => ({
  name: `lab.hybrid.cluster/${name}:1`,
  files: { "/manager": programOf(name) },
  links: { "/operator/manager_amd64": "/manager" },
  entrypoint: ["/manager"],
});

const barmanModules = {
  backup: "backup",
  "backup-delete": "backup_delete",
  "backup-list": "backup_list",
  "backup-show": "backup_show",
  "check-wal-archive": "check_wal_archive",
  restore: "restore",
  "wal-archive": "walarchive",
  "wal-restore": "walrestore",
};

export const archiverImage: Image = {
  ...operatorImage("plugin-barman-cloud"),
  name: "lab.hybrid.cluster/plugin-barman-cloud-sidecar:1",
  debian: ["python3-boto3", "python3-psycopg2"],
  files: {
    "/manager": programOf("plugin-barman-cloud"),
    "/barman.zip": path.join(files, "barman.zip"),
  },
  texts: {
    ...postgresImage.texts,
    ...Object.fromEntries(
      Object.entries(barmanModules).map(([name, module]) => [
        `/usr/local/bin/barman-cloud-${name}`,
        `#!/usr/bin/python3\nfrom barman.clients.cloud_${module} import main\nmain()\n`,
      ]),
    ),
  },
  env: {
    PYTHONPATH: "/barman.zip",
    // The packages have no compiled files.
    PYTHONPYCACHEPREFIX: "/controller/python",
    AWS_CA_BUNDLE: "/etc/ssl/certs/ca-certificates.crt",
    AWS_EC2_METADATA_DISABLED: "true",
  },
  user: "26",
};

export const rcloneImage: Image = {
  name: coreImages.rclone,
  files: { "/usr/local/bin/rclone": programOf(pinnedRclone) },
};

export const operators = ["cloudnative-pg", "plugin-barman-cloud"];

/** The nodes of the example `hybrid` that run workloads. */
export const options = {
  images: [postgresImage, formerImage, archiverImage, rcloneImage, ...operators.map(operatorImage)],
  hostnames: [bucketHost],
  nodes: [
    { name: "vps-0", labels: onSite("vps") },
    { name: "vps-1", labels: onSite("vps") },
    { name: "home-1", labels: onSite("home") },
  ],
  needs: { programs: [...operators, "gofakes3", pinnedRclone], commands: { rclone: "rclone" } },
};

/** The keys `database` of the applications, each of which has `psql`. */
export const apps = {
  wiki: "postgres",
  "chat-bot": { extensions: ["pgvector"], locale: "C" },
  photos: { site: "home" },
} as const;

/** The backup of the cluster that replaces a lost one. */
export const otherBackup = { ...appBackups, prefix: "other" };

/**
 * @param own `hybrid:postgres`. Its image is that of `photos` too
 * @param instance more keys for `photos`
 * @param others the other sections
 */
export function sectionsWith(
  own: { readonly image?: string; readonly backup?: object } = { backup: appBackups },
  instance: object = {},
  others: Sections = exampleInput("hybrid"),
): Sections {
  const photos = { ...apps.photos, ...instance, image: own.image ?? images.postgres };
  const client = { image: images.postgres, site: "home", user: 26, command: ["sleep", "99999"] };
  return {
    ...others,
    postgres: own,
    apps: Object.entries({ ...apps, photos }).map(([name, database]) => ({
      ...client,
      name,
      database,
    })),
  };
}

/** What the program creates for the features and the applications, but for the releases. */
export const rendered = async (sections: Sections): Promise<readonly JsonObject[]> =>
  (await renderProgram(sections)).objectsOf("features", "apps");

/** The release manifest of an operator's Go module, with the values of its Helm release. */
export function manifestOf(release: JsonObject): readonly JsonObject[] {
  const [operator, own] = [textAt(release, "name"), objectAt(release, "values")];
  const { name: image } = operatorImage(operator);
  const text = readFileSync(path.join(files, `${operator}.yaml`), "utf8");
  const objects = parseAllDocuments(text).map((document) => document.toJS() as JsonObject);
  return objects.flatMap((object) => {
    if (object["kind"] !== "Deployment") return object["kind"] === "Namespace" ? [] : [object];
    const template = objectAt(object, "spec", "template");
    const containers = objectsAt(template, "spec", "containers").map((container) => ({
      ...container,
      image,
      args: [container["args"] ?? [], own["additionalArgs"] ?? []].flat(),
      env: objectsAt(container, "env").map((variable) => {
        const name = textAt(variable, "name");
        const value = { OPERATOR_IMAGE_NAME: image, SIDECAR_IMAGE: archiverImage.name }[name];
        return value === undefined ? variable : { name, value };
      }),
      resources: objectAt(own, "resources"),
    }));
    const labels = {
      ...objectAt(template, "metadata", "labels"),
      "app.kubernetes.io/name": operator,
    };
    const pod = {
      ...objectAt(template, "spec"),
      containers,
      affinity: objectAt(own, "affinity"),
      nodeSelector: objectAt(own, "nodeSelector"),
    };
    const replicas = valueAt(own, "replicaCount") ?? 1;
    const spec = {
      ...objectAt(object, "spec"),
      replicas,
      template: { metadata: { labels }, spec: pod },
    };
    return [{ ...object, spec }];
  });
}

/** Installs the operators, and applies the objects. */
export async function install(
  context: Context,
  program: Program,
  objects = program.objectsOf("features", "apps"),
): Promise<void> {
  const { stage } = context;
  const releases = program.releasesOf(...operators);
  await stage.apply(objects.filter(({ kind }) => kind === "Namespace"));
  await stage.apply(releases.flatMap(manifestOf));
  await becomesReady(
    context,
    cloudNativePg.namespace,
    releases.reduce((sum, one) => sum + Number(valueAt(one, "values", "replicaCount") ?? 1), 0),
  );
  await context.eventually("the webhooks accept the objects", undefined, () =>
    stage.apply(objects),
  );
}

/** Runs SQL in the pod of an application, with nothing but its variables. @returns the rows, or the error */
export const sqlOf =
  (context: Context, app: string) =>
  (sql: string, options = ""): Promise<string> =>
    shellOf(
      context,
      app,
      `deployment/${app}`,
    )(`PGCONNECT_TIMEOUT=10 psql -qAt ${options} <<'SQL'\n${sql}\nSQL`);

/** The nodes of the instances of a cluster, sorted. */
export async function nodesOf({ stage }: Context, cluster: string): Promise<string[]> {
  const pods = await stage.pods(namespace, `cnpg.io/cluster=${cluster},cnpg.io/podRole=instance`);
  return pods.map((pod) => textAt(pod, "spec", "nodeName")).sort();
}

/** The copy for a new standby begins with a checkpoint, which PostgreSQL would spread over minutes. */
async function hastenCopy({ stage }: Context, cluster: string): Promise<void> {
  const pods = await stage.pods(namespace, `cnpg.io/cluster=${cluster},cnpg.io/jobRole=join`);
  if (!pods.some((pod) => textAt(pod, "status", "phase") === "Running")) return;
  await seconds(3);
  await stage.kubectl(...inPrimary(cluster, "psql", "-c", "CHECKPOINT"));
}

/** Waits as Pulumi does for a `Cluster`. */
export function becomesHealthy(context: Context, name: string, count: number): Promise<void> {
  const state = async () => {
    await hastenCopy(context, name);
    const reference = { apiVersion: cnpgApi, kind: "Cluster", namespace, name };
    const cluster = await context.stage.client.get(reference);
    return [valueAt(cluster, "status", "readyInstances"), cluster && isReady(cluster)];
  };
  return context.eventually(`instances of ${name}`, [count, true], state, 900);
}

/** Waits for what the annotation `pulumi.com/waitFor` of the users and databases names. */
export const areApplied = (context: Context, count = Object.keys(apps).length): Promise<void> =>
  context.eventually("users and databases", "true ".repeat(2 * count), () =>
    context.stage.kubectl(
      "get",
      "databaseroles,databases.postgresql.cnpg.io",
      "-n",
      namespace,
      "-o=jsonpath={range .items[*]}{.status.applied}{.status.message} {end}",
    ),
  );
