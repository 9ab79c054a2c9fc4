import type * as k8s from "@pulumi/kubernetes";
import { jobs } from "../../../catalog/containers";
import { images } from "../../../catalog/images";
import { resourcesOf } from "../../../catalog/values";
import { maintenanceCron, repositoriesFolder, serverPort } from "../model/server";
import { bytesPerSecond } from "../../../config/sections/values/uploadLimit";
import { nonRootPod } from "../../../base/kubernetes/containerSecurity";
import { secretVariable } from "../../../base/kubernetes/secretVariable";
import { placementOf } from "../../../config/model/nodes/placement";
import { isUntainted } from "../../../config/model/nodes/topology";
import type { Settings, Site } from "../../../config/sections/settings";
import { siteLabelKey } from "../../../config/names/siteLabel";
import { oldPasswordVariables } from "../../../migrations/platform/oldRepositories";
import {
  bucketEnvironment,
  bucketFolder,
  bucketSecretKeys,
  trustScript,
} from "../../../components/shared/uploads/bucketUpload";
import {
  controllerTolerations,
  onNodesOf,
  onWorkloadNodes,
} from "../../../components/shared/workloads/placement";
import { snapshotJob } from "../../../components/shared/uploads/snapshotJob";
import { unprivileged } from "../../../components/shared/workloads/unprivileged";
import { serverLabelsAt } from "./client";
import { keyVariable } from "./credentials";
import { admittedConfigMap, loginsSecret, platformSecret } from "./names";
import { faultsFile, maintenanceScript, toolDirectory } from "./scripts";

export type VolumeBucket = NonNullable<Settings["appBackups"]>;
type Nodes = Partial<Pick<Settings, "nodes" | "cluster" | "sites">>;

const podBase = {
  automountServiceAccountToken: false,
  enableServiceLinks: false,
  securityContext: nonRootPod(65_534, { runAsGroup: 65_534 }),
};

const scratch = { name: "tmp", mountPath: "/tmp" };

const bucketAccess = (bucket: VolumeBucket) => [
  { name: "HOME", value: scratch.mountPath },
  ...bucketEnvironment(bucket, platformSecret.name),
  // A key that is limited to one bucket may not create it.
  { name: "RCLONE_S3_NO_CHECK_BUCKET", value: "true" },
  { name: "RCLONE_CONFIG", value: "/dev/null" },
];

/** All clients share the rate, so the upload of one pack can take longer than the hour that rclone allows a request. */
const limitOptions = (rate: string | undefined): string =>
  rate === undefined
    ? ""
    : ` --bwlimit ${Math.round(bytesPerSecond(rate))}B:off --server-read-timeout 24h --server-write-timeout 24h`;

/**
 * rclone reads the file of logins again when its time changes. It has no cache, because the maintenance deletes beside
 * it. With the last slash, it starts without a request, so a bucket that is away holds back no run of the program.
 */
const serverScript = (
  bucket: VolumeBucket,
  uploadLimit: string | undefined,
): string => `${trustScript(bucket)}
merge() {
  awk 1 $(find /logins/*/ -maxdepth 1 ! -type d ! -name '.*' | sort) >/tmp/next || return 0
  cmp -s /tmp/next /tmp/htpasswd || mv /tmp/next /tmp/htpasswd
}
merge
while sleep 5; do merge; done &
exec rclone serve restic --addr :${serverPort} --htpasswd /tmp/htpasswd --private-repos --append-only \\
  --cache-objects=false${limitOptions(uploadLimit)} ${bucketFolder(bucket)}/${repositoriesFolder}/
`;

/** The placement of a pod at a site, also if all nodes there have a taint. */
export function nodesOfServer(site: Site, settings: Nodes) {
  const { nodes } = settings;
  return nodes === undefined || nodes.some((node) => node.site === site && isUntainted(node))
    ? { affinity: onWorkloadNodes(site, placementOf(settings)) as object }
    : { affinity: onNodesOf(site) as object, ...controllerTolerations(nodes, site) };
}

/** The pod of a server. It accepts requests, so it has the key of the bucket but nothing that decrypts. */
export const serverPod = (
  site: Site,
  bucket: VolumeBucket,
  settings: Nodes & Partial<Pick<Settings, "backup">>,
): k8s.types.input.core.v1.PodSpec => ({
  ...podBase,
  ...nodesOfServer(site, settings),
  containers: [
    {
      name: "rclone",
      image: images.rclone,
      command: ["/bin/sh", "-c", serverScript(bucket, settings.backup?.uploadLimit)],
      env: bucketAccess(bucket),
      ports: [{ containerPort: serverPort }],
      readinessProbe: { tcpSocket: { port: serverPort }, periodSeconds: 5 },
      resources: resourcesOf(jobs.backupServer),
      securityContext: unprivileged,
      volumeMounts: [
        scratch,
        { name: "program", mountPath: "/logins/program", readOnly: true },
        { name: "admitted", mountPath: "/logins/admitted", readOnly: true },
      ],
    },
  ],
  volumes: [
    { name: scratch.name, emptyDir: {} },
    { name: "program", secret: { secretName: loginsSecret.name } },
    { name: "admitted", configMap: { name: admittedConfigMap } },
  ],
});

export const serverService = (site: Site): k8s.types.input.core.v1.ServiceSpec => ({
  selector: serverLabelsAt(site),
  ports: [{ name: "http", port: serverPort, targetPort: serverPort }],
});

/** Any site with a server, so that it runs while the other one is away. Home has more memory to spare. */
export function nodesOfMaintenance(sites: readonly Site[], settings: Nodes) {
  const [site] = sites;
  if (site !== undefined && sites.length === 1) return nodesOfServer(site, settings);
  const at = (values: readonly Site[]) => ({
    matchExpressions: [{ key: siteLabelKey, operator: "In", values: [...values] }],
  });
  const nodeAffinity = {
    requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [at(sites)] },
    preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference: at(["home"]) }],
  };
  return { affinity: { nodeAffinity } };
}

/** Verifies and expires the backups of all repositories. */
export function maintenanceJob(
  sites: readonly Site[],
  bucket: VolumeBucket,
  settings: Nodes,
): k8s.types.input.batch.v1.CronJobSpec {
  const fromSecret = (name: string, key: string) =>
    secretVariable(name, { name: platformSecret.name, key });
  const common = { resources: resourcesOf(jobs.volumeBackup), securityContext: unprivileged };
  const pod = {
    ...podBase,
    ...nodesOfMaintenance(sites, settings),
    initContainers: [
      {
        name: "rclone",
        image: images.rclone,
        // No image has both programs. rclone is one static file.
        command: [
          "/bin/sh",
          "-c",
          `mkdir ${toolDirectory} && cp "$(command -v rclone)" ${toolDirectory}`,
        ],
        ...common,
        volumeMounts: [scratch],
      },
    ],
    containers: [
      {
        name: "restic",
        image: images.restic,
        command: ["/bin/sh", "-c", maintenanceScript(bucket)],
        env: [
          ...bucketAccess(bucket),
          { name: "FOLDER", value: bucketFolder(bucket) },
          {
            name: "FOLDER_URL",
            value: `s3:${bucket.endpoint.replace(/\/$/, "")}/${bucket.bucket}/${bucket.prefix}`,
          },
          { name: "AWS_DEFAULT_REGION", value: bucket.region },
          fromSecret("AWS_ACCESS_KEY_ID", bucketSecretKeys.accessKeyId),
          fromSecret("AWS_SECRET_ACCESS_KEY", bucketSecretKeys.secretKey),
          keyVariable,
          ...oldPasswordVariables(bucket, platformSecret.name),
        ],
        terminationMessagePath: faultsFile,
        ...common,
        volumeMounts: [scratch],
      },
    ],
    volumes: [{ name: scratch.name, emptyDir: {} }],
  };
  const job = snapshotJob(maintenanceCron(bucket.cron), pod, {}, 23 * 3_600);
  const { spec } = job.jobTemplate as { spec: k8s.types.input.batch.v1.JobSpec };
  // Another attempt would download the next part of every intact repository.
  return { ...job, jobTemplate: { spec: { ...spec, backoffLimit: 0 } } };
}
