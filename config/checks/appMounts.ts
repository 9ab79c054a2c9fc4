import { posix } from "node:path";
import { fileKey } from "../planning/appNames";
import type { App } from "../planning/apps";
import { formatValue, type Problem } from "../problem";
import { type AppEntry, appProblem, completeAppsOf, duplicates } from "./appEntries";
import type { Check } from "./check";

const nouns = { volumes: "a volume", shared: "a shared directory", files: "a file" } as const;

interface Mount {
  readonly key: keyof typeof nouns;
  readonly written: string;
  /** Without `.` and `..`. */
  readonly target: string;
}

const mountsOf = (app: App): readonly Mount[] =>
  (["volumes", "shared", "files"] as const).flatMap((key) =>
    Object.keys(app[key] ?? {}).map((written) => ({
      key,
      written,
      target: posix.resolve(written),
    })),
  );

/** Files that the runtime provides. Only another file can replace one. */
const runtimeFiles = ["/etc/hostname", "/etc/hosts", "/etc/resolv.conf"];

/** Why a container cannot start with a mount; undefined if it can. */
function obstacle({ key, written, target }: Mount, all: readonly Mount[]): string | undefined {
  if (target === "/") return "which is the root directory";
  // runc allows only the files that LXCFS replaces.
  if (target === "/proc" || (key !== "files" && target.startsWith("/proc/")))
    return "which belongs to the kernel";
  const files = [
    ...runtimeFiles,
    ...all.filter((one) => one.key === "files").map((one) => one.target),
  ];
  const file = files.find((one) => target.startsWith(`${one}/`));
  if (file !== undefined) return `which is below the file ${file}`;
  if (key !== "files") return runtimeFiles.includes(target) ? "which is a file" : undefined;
  // The rules for a key of a ConfigMap.
  if (/^\.(\.|$)/.test(fileKey(written)))
    return "which starts with a name that Kubernetes reserves";
  return fileKey(written).length > 253 ? "which has too many directories" : undefined;
}

function mountProblems({ path, app }: AppEntry<App>): readonly Problem[] {
  const mounts = mountsOf(app);
  const refuse = ({ key, written }: Mount, reason: string, edit: string): Problem =>
    appProblem(path, key, `expected another path, got ${formatValue(written)}, ${reason}`, edit);
  return [
    ...duplicates(mounts, ({ target }) => target).map(([mount, { key }]) =>
      refuse(
        mount,
        `which is also ${nouns[key]}`,
        mount.key === "files" && key !== "files"
          ? `give the file a path in that directory, such as ${mount.target}/config,`
          : "choose another path",
      ),
    ),
    ...mounts.flatMap((mount) => {
      const reason = obstacle(mount, mounts);
      return reason === undefined ? [] : refuse(mount, reason, "choose another path");
    }),
  ];
}

/** Rejects paths of volumes, shared directories and files that the API server or the runtime rejects. */
export const appMounts: Check = (settings) => completeAppsOf(settings).flatMap(mountProblems);
