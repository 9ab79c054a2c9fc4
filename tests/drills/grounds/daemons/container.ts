import { type ChildProcess, spawn } from "node:child_process";
import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  statSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import {
  type Json,
  type JsonObject,
  numberAt,
  objectsAt,
  textAt,
  valueAt,
} from "../../../../base/json";
import { run } from "./command";
import { searchPath } from "./prerequisites";

/* Runs the containers of rendered pods without their images, inside the namespaces of a drill. */

export const containerCommands = { busybox: "busybox", openssl: "openssl" };
export const podDirectory = "/run/pods";
const etc = `${podDirectory}/etc`;
const certificateFile = `${etc}/ssl/certs/ca-certificates.crt`;

/** A user namespace has no user but root. */
export const hasUsers = (): boolean =>
  !/\s1$/.test(readFileSync("/proc/self/uid_map", "utf8").trim());

/** Resolves host names to 127.0.0.1 within the drill, and creates a certificate that containers trust. */
export async function localHosts(names: readonly string[]) {
  mkdirSync(path.dirname(certificateFile), { recursive: true });
  writeFileSync(`${etc}/hosts`, `127.0.0.1 localhost ${names.join(" ")}\n`);
  await run("mount", ["--bind", `${etc}/hosts`, "/etc/hosts"]);
  const key = await run("openssl", [
    ..."req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=drill".split(" "),
    "-addext",
    `subjectAltName=${names.map((name) => `DNS:${name}`).join()}`,
    "-keyout",
    "-",
    "-out",
    certificateFile,
  ]);
  return { key, cert: readFileSync(certificateFile, "utf8"), certificateFile };
}

export const claimDirectory = (namespace: string, claim: string): string =>
  `${podDirectory}/claims/${namespace}/${claim}`;

/** Gives files to the user of a pod. */
export async function giveTo(user: number, ...files: readonly string[]): Promise<void> {
  if (hasUsers()) await run("chown", ["-hR", `${user}:${user}`, ...files]);
}

/** Creates a volume as ext4 and `fsGroup` leave it: its root and lost+found belong to root. */
export function createVolume(directory: string, group: number, isDisk = true): string {
  mkdirSync(directory, { recursive: true });
  if (isDisk) mkdirSync(`${directory}/lost+found`, { recursive: true, mode: 0o700 });
  if (hasUsers()) chownSync(directory, 0, group);
  chmodSync(directory, 0o2775);
  return directory;
}

/** Arguments: user, then source, target and mode of each mount, then `--` and the command. `HOSTNAME_OF_POD` replaces the host's name. */
const enter = `set -e
user=$1; shift
[ -z "$HOSTNAME_OF_POD" ] || busybox hostname "$HOSTNAME_OF_POD"
mkdir bin usr dev proc && mkdir -m 1777 tmp && chmod 755 . && cp -r ${etc} etc
for one in usr dev; do mount --rbind /$one $one; done
mount -t proc proc proc && ln -s usr/lib usr/lib64 . && busybox --install -s bin
while [ "$1" != -- ]; do
  if [ -d "$1" ]; then mkdir -p ".$2"; else install -D /dev/null ".$2"; fi
  mount --bind -o "$3" "$1" ".$2"; shift 3
done
shift
exec chroot \${user:+--userspec=$user:$user} . /bin/env PATH=/bin "$@"`;

export interface ContainerPlan {
  readonly namespace: string;
  readonly pod: JsonObject;
  readonly container: JsonObject;
  /** Secrets and ConfigMaps that the pod uses. */
  readonly objects: readonly JsonObject[];
  /** Files of the image's programs by name. It also has BusyBox, as Alpine does. */
  readonly programs: Readonly<Record<string, string>>;
  /** Directories of the volumes that the drill fills itself, by name. */
  readonly volumes?: Readonly<Record<string, string>>;
  readonly logFile: string;
  /** It gets a network of its own, with only a loopback interface. */
  readonly isIsolated?: boolean;
}

/** Starts a container with its command, variables, user and mounts. SIGKILL ends all of its processes. */
export function startContainer(plan: ContainerPlan): ChildProcess {
  const { namespace, pod, container, objects, programs, logFile } = plan;
  const root = mkdtempSync(`${podDirectory}/root-`);
  const find = (kind: string, name: string): Json | undefined =>
    objects.find((one) => one["kind"] === kind && textAt(one, "metadata", "name") === name);
  const valueOf = (variable: Json): string => {
    const source = valueAt(variable, "valueFrom", "secretKeyRef");
    if (source === undefined) return textAt(variable, "value");
    return textAt(find("Secret", textAt(source, "name")), "stringData", textAt(source, "key"));
  };
  const sourceOf = (mount: JsonObject): string => {
    const volume = objectsAt(pod, "volumes").find(({ name }) => name === mount["name"]);
    const claim = textAt(volume, "persistentVolumeClaim", "claimName");
    const key = textAt(mount, "subPath");
    const own = `${root}-${textAt(mount, "name")}${key}`;
    const configMap = find("ConfigMap", textAt(volume, "configMap", "name"));
    if (configMap === undefined) {
      const directory = claim === "" ? own : claimDirectory(namespace, claim);
      return createVolume(directory, numberAt(pod, "securityContext", "fsGroup"));
    }
    writeFileSync(own, textAt(configMap, "data", key));
    return own;
  };
  const filledFor = (mount: JsonObject): string | undefined => {
    const top = plan.volumes?.[textAt(mount, "name")];
    const volume = objectsAt(pod, "volumes").find(({ name }) => name === mount["name"]);
    if (top === undefined || !volume?.["persistentVolumeClaim"]) return top;
    const directory = path.join(top, textAt(mount, "subPath"));
    // As a kubelet creates it.
    if (mount["subPath"] && mkdirSync(directory, { recursive: true }))
      chmodSync(directory, statSync(top).mode);
    return directory;
  };
  const mounts = [
    ...Object.entries(programs).flatMap(([name, file]) => [file, `/bin/${name}`, "ro"]),
    ...objectsAt(container, "volumeMounts").flatMap((mount) => [
      filledFor(mount) ?? sourceOf(mount),
      textAt(mount, "mountPath"),
      mount["readOnly"] === true ? "ro" : "rw",
    ]),
  ];
  const user = hasUsers() ? String(numberAt(pod, "securityContext", "runAsUser")) : "";
  const command = (container["command"] as string[]).map((word) => word.replaceAll("$$", "$"));
  const env = objectsAt(container, "env").map(
    (one) => [textAt(one, "name"), valueOf(one)] as const,
  );
  const log = openSync(logFile, "a");
  // The outer shell stays root: the kernel forgets --kill-child for a process that changes its user.
  const isolated = ["--mount", "--uts", "--pid", "--kill-child", "sh", "-c", '"$@"; exit $?', "sh"];
  if (plan.isIsolated)
    isolated.push("unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh");
  return spawn(
    "unshare",
    [...isolated, "sh", "-c", enter, "sh", user, ...mounts, "--", ...command],
    {
      cwd: root,
      env: { ...Object.fromEntries(env), PATH: searchPath },
      stdio: ["ignore", log, log],
    },
  );
}
