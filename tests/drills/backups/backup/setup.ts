import { images } from "../../../../catalog/images";
import { backupNamespace } from "../../../../config/model/backups/volumeServers";
import { type JsonObject, mergeJson } from "../../../../base/json";
import { onSite } from "../../../../config/names/siteLabel";
import { namespace as storageNamespace } from "../../../../platform/features/buckets/requests";
import { cloudNativePg } from "../../../../platform/features/postgres/chart";
import { sharedCluster } from "../../../../platform/features/postgres/databases";
import {
  archiverImage,
  areApplied,
  becomesHealthy,
  manifestOf,
  operatorImage,
  operators,
  postgresImage,
  rcloneImage,
} from "../../grounds/realNode/postgres/deployment";
import { pinnedRclone } from "../../grounds/daemons/volumes/kubelet";
import { paused, startCrossplane } from "../../grounds/realNode/selfService/crossplane";
import { bucketImages, otherDefinitions, recount } from "../../grounds/realNode/selfService/setup";
import type { Drill } from "../../harness/drill";
import { becomesReady, type Context } from "../../grounds/realNode/pods/podDrill";
import type { Image } from "../../grounds/realNode/images";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { type Program, renderProgram } from "../../grounds/program";
import { startS3Server } from "./s3Server";
import { directory, nodeName, secrets, sections, writeProject } from "./stack";

/** Only its image states its user. */
export const shellImage: Image = { name: "ghcr.io/me/shell:1", user: "1234:1234" };

export const options = {
  images: [
    shellImage,
    { name: images.restic, conda: ["restic>=0.18"], debian: ["jq", "util-linux"] },
    { name: images.python, conda: ["python=3.15"] },
    rcloneImage,
    { name: images.age, debian: ["age", "bash", "curl", "jq"] },
    postgresImage,
    archiverImage,
    ...operators.map(operatorImage),
    ...bucketImages,
  ],
  nodes: [{ name: nodeName, labels: onSite("home") }],
  needs: {
    programs: [
      ...operators,
      "weed",
      "crossplane",
      "function-go-templating",
      "pulumi",
      pinnedRclone,
    ],
    commands: { curl: "curl", rclone: "rclone", script: "bsdutils" },
  },
};

/** For the claims that the API server and the commands create. The drill's own get the class of the real node. */
const classes = ["proxmox", "local-path"].map((name) => ({
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name },
  reclaimPolicy: "Retain",
}));

export const withoutDownload = (object: JsonObject): JsonObject =>
  object["kind"] === "Function"
    ? (mergeJson(object, { metadata: { annotations: paused } }) as JsonObject)
    : object;

/** Starts CloudNativePG and Crossplane in place of their releases. @param objects have their namespaces */
export async function installOperators(
  context: Context,
  program: Program,
  objects: readonly JsonObject[],
): Promise<void> {
  const { stage } = context;
  const releases = program.releasesOf(...operators);
  const namespaces = objects.filter(({ kind }) => kind === "Namespace");
  await stage.apply([...classes, ...otherDefinitions(), ...namespaces]);
  await stage.apply(releases.flatMap(manifestOf));
  await startCrossplane(stage);
  await becomesReady(context, cloudNativePg.namespace, releases.length);
}

export const setup: Drill<RealNodeStage> = {
  name: "setup",
  description: "the backup server, PostgreSQL, SeaweedFS and Crossplane run as rendered",
  run: async (context) => {
    const { stage } = context;
    const program = await renderProgram(sections, { secrets });
    const objects = program.objectsOf("backups", "features", "apps").map(withoutDownload);
    await Promise.all([
      startS3Server(),
      writeProject().then(() => {
        stage.giveKeys(directory);
      }),
      installOperators(context, program, objects),
    ]);
    await context.eventually("the webhooks accept the objects", undefined, () =>
      stage.apply(objects),
    );
    await context.eventually("the quota counts the kinds of self-service", 3, () =>
      recount(context, objects),
    );
    for (const namespace of [backupNamespace, storageNamespace, "wiki"])
      await becomesReady(context, namespace);
    await becomesHealthy(context, sharedCluster, 1);
    await areApplied(context, 1);
  },
};
