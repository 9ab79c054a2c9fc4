/** Where an instance mounts its volume. */
export const volumePath = "/var/lib/postgresql/data";

/** Beside the data directory, so no backup and no standby copies it. */
export const reserveFile = `${volumePath}/reserve`;

export const fullDiskRunbook = "docs/runbooks/postgres-disk.md";

/**
 * Sizes the file `$1`: a tenth of its file system, at most 1 GiB, and at most half of the space that other files leave.
 * So each run on a full disk frees half of it. Less than four WAL segments are not worth keeping. No failure keeps
 * PostgreSQL from starting.
 */
const script = `file=$1
set -- $(stat -f -c '%S %b %a %T' "$(dirname "$file")")
[ "$4" != tmpfs ] || { echo "no reserve: it would count as memory"; exit 0; }
held=$(stat -c %s "$file" 2>/dev/null || echo 0)
mib=1024
for bytes in $(($1 * $2 / 10)) $((($1 * $3 + held) / 2)); do
  [ $((bytes >> 20)) -ge $mib ] || mib=$((bytes >> 20))
done
if [ $mib -lt 64 ]; then
  rm -f "$file" && echo "reserve: 0 MiB"
elif [ $((mib << 20)) -le "$held" ]; then
  truncate -s $((mib << 20)) "$file" && echo "reserve: $mib MiB"
else
  fallocate -l $((mib << 20)) "$file" && echo "reserve: $mib MiB"
fi`;

const added = "/spec/initContainers/1";

const patch = (image: string): readonly object[] => [
  {
    op: "add",
    path: added,
    value: {
      name: "reserve",
      // Not copied: the webhook applies the patch to a pod that has no image while the cluster is new.
      image,
      command: ["sh", "-c", `(${script}) || true`, "reserve", reserveFile],
      volumeMounts: [{ name: "pgdata", mountPath: volumePath }],
    },
  },
  ...["resources", "securityContext"].map((key) => ({
    op: "copy",
    from: `/spec/containers/0/${key}`,
    path: `${added}/${key}`,
  })),
];

/**
 * Gives each instance of a `Cluster` a reserve of disk space. An init container does not run again when PostgreSQL
 * crashes, so the reserve lasts until somebody deletes the pod.
 */
export const reserveAnnotation = (image: string) => ({
  "cnpg.io/podPatch": JSON.stringify(patch(image)),
});
