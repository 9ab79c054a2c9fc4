import { images } from "../../../../catalog/images";
import { readMaintenance } from "../../../../cli/backups/server/maintenance";
import { Connection } from "../../../../components/shared/kubernetes/connection";
import { maintenanceName } from "../../../../platform/backups/model/server";
import { backupNamespace } from "../../../../config/model/backups/volumeServers";
import { waitFor } from "../../grounds/daemons/command";
import type { Image } from "../../grounds/realNode/images";
import { drillAddress } from "../../grounds/realNode/network";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { bucketHost, startBucket } from "../../grounds/daemons/volumes/bucket";

/*
 * The backup server in a drill on real nodes. `renderApps` renders it if the settings have a bucket. The drill needs
 * `serverImages`, and `bucketHost` among its `hostnames`.
 */

export const serverImages: readonly Image[] = [
  { name: images.restic, conda: ["restic>=0.18"], debian: ["jq"] },
  { name: images.python, conda: ["python=3.15"] },
  { name: images.rclone, conda: ["rclone"] },
];

let bucket: Promise<void> | undefined;

/** Starts the S3 server of `appBackups` in `tests/drills/grounds/daemons/volumes/bucket.ts`, once. */
export const startDrillBucket = ({ authority }: RealNodeStage): Promise<void> =>
  (bucket ??= authority
    .sign({ subject: "CN=bucket", names: [bucketHost] })
    .then((signed) =>
      startBucket({ cert: signed.certificatePem, key: signed.privateKeyPem }, drillAddress),
    ));

/** Waits for the newest revision of each server, as a run of the program does. */
export async function serverIsReady(stage: RealNodeStage): Promise<void> {
  await stage.kubectl("rollout", "status", "-n", backupNamespace, "deployment", "--timeout=5m");
}

/** Runs the maintenance once. @returns its faults, as the doctor reads them */
export async function runMaintenance(stage: RealNodeStage): Promise<readonly string[]> {
  const job = `${maintenanceName}-${Date.now()}`;
  await stage.kubectl(
    "create",
    "job",
    "-n",
    backupNamespace,
    `--from=cronjob/${maintenanceName}`,
    job,
  );
  const connection = Connection.fromKubeconfigFiles(stage.kubeconfigFile);
  await waitFor(
    async () => (await readMaintenance(connection))?.job === job,
    () => "the maintenance does not end",
  );
  const { isComplete = false, faults = [] } = (await readMaintenance(connection)) ?? {};
  connection.close();
  return [
    ...faults.map(({ fault, repository }) => `${fault} ${repository}`),
    ...(isComplete ? [] : ["incomplete"]),
  ];
}
