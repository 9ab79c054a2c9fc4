import { posix } from "node:path";
import type * as k8s from "@pulumi/kubernetes";
import { isWithin } from "../../readyMade/foreignFiles";
import { images } from "../../../catalog/images";
import { helpersOf } from "../model/containers";
import { ownersName, volumeName } from "../model/names";
import type { App } from "../model/apps";
import { containerSecurity, memory } from "./container";
import { volumeMounts } from "./mounts";

type Container = k8s.types.input.core.v1.Container;
type Argument = readonly [text: string, mount: k8s.types.input.core.v1.VolumeMount];

/** Each argument is `<user>:<directory>`. A directory that has files or an owner stays as it is. */
const script = `for one; do
  user=\${one%%:*} directory=\${one#*:}
  [ "$(stat -c %u "$directory")" = 0 ] || continue
  [ -z "$(find "$directory" -name lost+found -prune -o ! -type d -print | head -n 1)" ] || continue
  chown "$user:$user" "$directory"
done`;

function step(app: App, text: string, args: readonly Argument[]): Container[] {
  if (args.length === 0) return [];
  return [
    {
      name: ownersName,
      image: images.busybox,
      command: ["/bin/sh", "-ec", text, "sh"],
      args: args.map(([argument]) => argument),
      resources: memory(16, 64),
      securityContext: containerSecurity(app),
      volumeMounts: args.map(([, mount]) => mount),
    },
  ];
}

/** The runtime would create the directories between a volume and a mount in it, and only root could write to them. */
function parentSteps(app: App): Container[] {
  const mounts = volumeMounts(app).map((mount) => ({ mount, path: mount.mountPath as string }));
  const deepestFirst = mounts.toSorted((left, right) => right.path.length - left.path.length);
  const parents = mounts.flatMap(({ path }, index): Argument[] => {
    const outer = deepestFirst.find(
      (candidate) => candidate.path !== path && isWithin(path, candidate.path),
    );
    const between = outer && posix.dirname(path).slice(outer.path.length);
    const mountPath = `/mnt/${index}`;
    return between ? [[mountPath + between, { ...outer.mount, mountPath }]] : [];
  });
  // A share can be read-only.
  return step(app, 'mkdir -p "$@" || :', parents);
}

/**
 * Beside a main container that is root, another user could not write to a new volume. With `fsGroup`, the kubelet would
 * make all existing files writable for the group, which sshd and PostgreSQL refuse.
 */
export function ownerSteps(app: App): Container[] {
  if (app.user !== 0) return app.createsMountParents ? parentSteps(app) : [];
  const claims = Object.keys(app.volumes).map(volumeName);
  const mounts = helpersOf(app)
    .flatMap(({ user = 0, ...container }) =>
      user > 0 ? volumeMounts(app, container).map((mount) => ({ user, mount })) : [],
    )
    .filter(({ mount }) => claims.some((claim) => claim === mount.name))
    .map(({ user, mount }, index) => ({ user, mount: { ...mount, mountPath: `/mnt/${index}` } }));
  return step(
    app,
    script,
    mounts.map(({ user, mount }) => [`${user}:${mount.mountPath}`, mount]),
  );
}
