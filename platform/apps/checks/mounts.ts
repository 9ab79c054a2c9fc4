import { posix } from "node:path";
import { containersOf } from "../model/containers";
import { fileKey } from "../model/names";
import { isFileKey, mountsOf as chosenBy, pathsOf } from "../model/paths";
import type { App } from "../model/apps";
import { formatValue, type Problem } from "../../../config/problems/problem";
import { appProblem, completeAppsOf, keyIn } from "./appEntries";
import { duplicates } from "../../../base/lists";
import type { AppEntry } from "../model/validEntries";
import type { Check } from "../../../config/checks/common/check";

const nouns = {
  volumes: "a volume",
  shared: "a shared directory",
  files: "a file",
  templates: "a template",
  secretFiles: "a secret file",
  scratch: "a scratch directory",
  shmMiB: "the shared memory of 'shmMiB'",
  devices: "a device",
} as const;

interface Mount {
  readonly key: keyof typeof nouns;
  readonly written: string;
  /** Without `.` and `..`. */
  readonly target: string;
}

const isFile = ({ key }: Mount): boolean =>
  key === "devices" || (key !== "shmMiB" && isFileKey(key));

const mountOf = (key: Mount["key"], written: string): Mount => ({
  key,
  written,
  target: posix.resolve(written),
});

const fixedMounts = ({ shmMiB, devices = [] }: App): readonly Mount[] => [
  ...(shmMiB === undefined ? [] : [mountOf("shmMiB", "/dev/shm")]),
  ...devices.map((device) => mountOf("devices", device)),
];

/** Volumes first, so that a message names the path that is easier to change. */
const mountsOf = (app: App): readonly Mount[] => [
  ...fixedMounts(app),
  ...pathsOf(app)
    .toSorted((left, right) => Number(right.key === "volumes") - Number(left.key === "volumes"))
    .map(({ key, path }) => mountOf(key, path)),
];

/** Files that the runtime provides. Only another file can replace one. */
const runtimeFiles = ["/etc/hostname", "/etc/hosts", "/etc/resolv.conf"];

/** Why a container cannot start with a mount; undefined if it can. */
function obstacle(mount: Mount, all: readonly Mount[]): string | undefined {
  const { written, target } = mount;
  if (target === "/") return "which is the root directory";
  // runc allows only the files that LXCFS replaces.
  if (target === "/proc" || (!isFile(mount) && target.startsWith("/proc/")))
    return "which belongs to the kernel";
  const files = [...runtimeFiles, ...all.filter(isFile).map((fileMount) => fileMount.target)];
  const file = files.find((filePath) => target.startsWith(`${filePath}/`));
  if (file !== undefined) return `which is below the file ${file}`;
  if (!isFile(mount)) return runtimeFiles.includes(target) ? "which is a file" : undefined;
  // The rules for a key of a ConfigMap.
  if (/^\.(\.|$)/.test(fileKey(written)))
    return "which starts with a name that Kubernetes reserves";
  return fileKey(written).length > 253 ? "which has too many directories" : undefined;
}

function editForSamePath(mount: Mount, earlier: Mount): string {
  if (isFile(mount) && !isFile(earlier)) {
    return `give the file a path in that directory, such as ${mount.target}/config,`;
  }
  if (mount.key === "shared" && earlier.key === "volumes") {
    return `choose another path, or remove ${earlier.written} from 'volumes'`;
  }
  return "choose another path";
}

/** @param at the key of the messages. Default: that of each mount */
function mountProblems(path: string, mounts: readonly Mount[], at?: string): readonly Problem[] {
  const refuse = ({ key, written }: Mount, reason: string, edit: string): Problem =>
    appProblem(
      path,
      at ?? key,
      `expected another path, got ${formatValue(written)}, ${reason}`,
      edit,
    );
  return [
    ...duplicates(mounts, ({ target }) => target).map(([mount, earlier]) =>
      refuse(mount, `which is also ${nouns[earlier.key]}`, editForSamePath(mount, earlier)),
    ),
    ...mounts.flatMap((mount) => {
      const reason = obstacle(mount, mounts);
      return reason === undefined ? [] : refuse(mount, reason, "choose another path");
    }),
  ];
}

function problemsOf({ path, app }: AppEntry<App>): readonly Problem[] {
  const ofApp = mountProblems(path, mountsOf(app));
  if (ofApp.length > 0) return ofApp;
  return containersOf(app)
    .filter(({ mounts }) => mounts !== undefined)
    .flatMap((container) => {
      const chosen = chosenBy(app, container);
      const key = keyIn(container, "mounts");
      const escaping = chosen
        .filter(({ written, source }) => written !== source?.path && /\/\.\.(\/|$)/.test(written))
        .map(({ written }) => {
          const message = `expected a path without '..', got ${formatValue(written)}`;
          return appProblem(path, key, message, "choose another path");
        });
      const mounts = chosen.flatMap(({ source, target }) =>
        source ? mountOf(source.key, target) : [],
      );
      return [...escaping, ...mountProblems(path, [...fixedMounts(app), ...mounts], key)];
    });
}

/** Rejects paths of volumes, shared directories and files that the API server or the runtime rejects. */
export const appMounts: Check = (settings) => completeAppsOf(settings).flatMap(problemsOf);
