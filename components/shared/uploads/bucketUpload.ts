import { images } from "../../../catalog/images";
import type * as k8s from "@pulumi/kubernetes";
import type { BucketSettings } from "../../../config/sections/bucket";
import { canonicalRoots } from "../../../config/model/network/trustedRoots";
import type { ContainerResources } from "../../../catalog/values";
import { unprivileged } from "../workloads/unprivileged";

type Container = k8s.types.input.core.v1.Container;

/** Name of the rclone remote, which environment variables configure. */
const remote = "store";

/** Keys of the Secret with the bucket's credentials. */
export const bucketSecretKeys = {
  accessKeyId: "access-key-id",
  secretKey: "secret-access-key",
} as const;

/** rclone path of a folder in the bucket. Needs the environment of `bucketVariables`. */
export const bucketFolder = ({
  bucket,
  prefix,
}: Pick<BucketSettings, "bucket" | "prefix">): string => `${remote}:${bucket}/${prefix}`;

/** Beside a backup, this file identifies the data that it was taken of. Empty if the job could not read that. */
export const sourceFile = "source";

/**
 * Uploads the backup, whose name starts with its time. Then deletes each backup that matches `pattern` and has a
 * successor older than `retentionDays`: a later one of the same source, whose name differs only in the time.
 *
 * In the bucket, a file `<time>-<id>.source` names the source of the backups from that time on. An unknown source is a
 * new one. The times of the listing spare a request for each file.
 */
export const uploadScript = (
  directory: string,
  pattern: string,
  folder: string,
  retentionDays: number,
): string => `
set -eu
trap '[ $? = 0 ] || echo "The bucket ${folder} has failed a request." >&2' EXIT
export LC_ALL=C RCLONE_USE_SERVER_MODTIME=true
if [ -e ${directory}/${sourceFile} ]; then
  sources=$(rclone lsf --files-only --include '*.source' ${folder}) || [ $? = 3 ]
  time=$(cd ${directory} && echo *Z.* | cut -d . -f 1)
  id=$(tr -cd 0-9a-f <${directory}/${sourceFile})
  case $(echo "$sources" | sort | tail -n 1) in
    *-"\${id:-none}.source") ;;
    *) : >"${directory}/$time-\${id:-$time}.source"; rclone copy --include '*.source' ${directory} ${folder} ;;
  esac
fi
rclone copy --include '${pattern}' ${directory} ${folder}
sources=$(rclone lsf --files-only --include '*.source' ${folder})
old=$(rclone lsf --files-only --include '${pattern}' --min-age ${String(retentionDays)}d ${folder})
expired=$(printf '%s\\n' "$sources" "$old" | sort | awk '
  /[.]source$/ { source = substr($0, index($0, "Z") + 1); next }
  { kind = $0; sub(/[0-9][0-9TZ-]*/, "", kind) }
  /./ { if ((source, kind) in last) print last[source, kind]; last[source, kind] = $0 }')
[ -z "$expired" ] || echo "$expired" | rclone delete --files-from-raw - ${folder}
`;

const variableName = (option: string): string => `RCLONE_CONFIG_${remote.toUpperCase()}_${option}`;

/** Configuration of the remote without credentials. */
const publicVariables = ({ endpoint, region }: BucketSettings): Record<string, string> => ({
  [variableName("TYPE")]: "s3",
  [variableName("PROVIDER")]: "Other",
  [variableName("ENDPOINT")]: endpoint,
  [variableName("REGION")]: region,
});

const secretVariables = {
  accessKeyId: variableName("ACCESS_KEY_ID"),
  secretKey: variableName("SECRET_ACCESS_KEY"),
} as const;

/** Environment of rclone for the paths of `bucketFolder`. It contains the credentials. */
export const bucketVariables = (
  settings: BucketSettings,
  keys: Readonly<Record<keyof typeof secretVariables, string>>,
): Readonly<Record<string, string>> => ({
  ...publicVariables(settings),
  [secretVariables.accessKeyId]: keys.accessKeyId,
  [secretVariables.secretKey]: keys.secretKey,
});

const rootsVariable = "BUCKET_ROOTS";

/** The variables of a container for `trustScript`. */
export const trustVariables = ({ ca }: Pick<BucketSettings, "ca">) =>
  ca ? [{ name: rootsVariable, value: canonicalRoots(ca) ?? "" }] : [];

/** The first lines of a script whose rclone must trust the private roots of a bucket. `HOME` is writable. */
export const trustScript = ({ ca }: Pick<BucketSettings, "ca">): string =>
  ca
    ? `export RCLONE_CA_CERT="$HOME/bucket-ca.pem"\nprintf %s "$${rootsVariable}" >"$RCLONE_CA_CERT"\n`
    : "";

/** The variables of a container for `bucketFolder` and `trustScript`. `secretName` has `keys`. */
export const bucketEnvironment = (
  settings: BucketSettings,
  secretName: string,
  keys: Readonly<Record<keyof typeof bucketSecretKeys, string>> = bucketSecretKeys,
) => [
  ...Object.entries(publicVariables(settings)).map(([name, value]) => ({ name, value })),
  ...trustVariables(settings),
  ...(["accessKeyId", "secretKey"] as const).map((key) => ({
    name: secretVariables[key],
    valueFrom: { secretKeyRef: { name: secretName, key: keys[key] } },
  })),
];

export interface BucketUpload {
  readonly settings: BucketSettings;
  /** Mount path of the volume `work`, which contains the backup. */
  readonly directory: string;
  /** File name pattern of backups, such as `*.snap`. */
  readonly pattern: string;
  /** Secret with the bucket's credentials. */
  readonly secretName: string;
  readonly resources: ContainerResources;
}

/** Container that uploads a backup and deletes expired ones. */
export function bucketUpload({
  settings,
  directory,
  pattern,
  secretName,
  resources,
}: BucketUpload): Container {
  const script = uploadScript(directory, pattern, bucketFolder(settings), settings.retentionDays);
  return {
    name: "upload",
    image: images.rclone,
    command: ["/bin/sh", "-c", trustScript(settings) + script],
    env: [{ name: "HOME", value: directory }, ...bucketEnvironment(settings, secretName)],
    resources,
    securityContext: unprivileged,
    volumeMounts: [{ name: "work", mountPath: directory }],
  };
}
