import { existsSync } from "node:fs";
import path from "node:path";
import { shellWord } from "../../../base/shell";
import { marked } from "../../../platform/apps/checks/markedValues";
import { valueAt } from "../../../base/values";
import { dataDirectoryOf, lostPlaceWith, mountsInDocker } from "./container";
import { variablesOfSecretFile } from "./databaseLogin";
import { otherDevice } from "./devices";
import type { AppDraft } from "./draft";
import { isBelow, isOfHost, toDnsLabel, servicesOfPod, takeName } from "./pods";
import { variableNameOf } from "./secrets";
import { grantsOf, hasFileName, isConfiguration, type Mount, type Service } from "./service";
import { isFile, shown } from "./sources";
import { withoutUnset } from "./variables";

/** The keys of an application for its files and directories. */
export interface StorageKeys {
  readonly volumes: Record<string, number | string>;
  readonly scratch: string[];
  readonly files: Record<string, string | { readonly file: string }>;
  readonly templates: Record<string, string>;
  /** For each container, the path in these keys by its own path. */
  readonly mounts: ReadonlyMap<Service, Readonly<Record<string, string>>>;
}

const volumeGiB = 10;

function hostReason({ source }: Mount): string {
  if (/localtime|timezone/.test(source)) return "set the variable TZ in its place";
  if (source.endsWith("docker.sock")) return "the nodes do not run Docker";
  if (source.startsWith("/dev/")) return otherDevice;
  return "an application cannot mount the files of its node";
}

export function storageOf(draft: AppDraft): StorageKeys {
  const { pod, compose, secrets } = draft;
  const programs = servicesOfPod(pod);
  const storage: Omit<StorageKeys, "mounts"> = {
    volumes: {},
    scratch: [],
    files: {},
    templates: {},
  };
  const pathsBySource = new Map<string, string>();
  const paths = new Set<string>();
  const copies = new Set<string>();

  /** The outermost directory of another container that contains a mount. */
  const outerOf = (service: Service, mount: Mount): Mount | undefined =>
    programs
      .flatMap((program) => (program === service ? [] : program.mounts))
      .filter((outer) => isBelow(mount, outer))
      .toSorted((first, second) => first.source.length - second.source.length)[0];

  const mountsOf = (service: Service): Record<string, string> => {
    const own: Record<string, string> = {};
    const mount = (source: string, target: string, create: (at: string) => void): void => {
      const known = source === "" ? undefined : pathsBySource.get(source);
      const at = known ?? takeName(target, paths);
      if (known === undefined) create(at);
      pathsBySource.set(source, at);
      own[target] = at;
    };
    const local = (source: string): string => compose.sources.pathOf(source);
    const copy = (
      key: string,
      source: string,
      at: string,
      name = path.posix.basename(at),
    ): void => {
      const file = takeName(`files/${pod.name}/${name}`, copies);
      storage.files[at] = { file };
      const caveat = "It is read-only. For a password in it, use 'templates' and 'secrets'";
      draft.note(
        service,
        key,
        `copy ${shellWord(shown(local(source)))} to ${file} beside the stack file. ${caveat}`,
      );
    };

    const candidates = mountsInDocker(draft, service);
    if (lostPlaceWith(service, candidates)) {
      const step = "Add its data directory to 'volumes' or 'scratch', or the preview refuses it";
      draft.note(service, "volumes", `this database has none. ${step}`);
    }
    for (const candidate of candidates) {
      if (outerOf(service, candidate) !== undefined) continue;
      const { type, source, target } = candidate;
      const isWritten = programs.some(({ mounts }) =>
        mounts.some((otherMount) => otherMount.source === source && !otherMount.isReadOnly),
      );
      const exists = type === "bind" && existsSync(local(source));
      const settings =
        exists && isConfiguration(candidate)
          ? (compose.sources.fewFilesIn(local(source)) ?? [])
          : [];
      if (isOfHost(candidate)) {
        draft.note(service, "volumes", `${source}: ${hostReason(candidate)}`);
      } else if (type === "tmpfs") {
        mount("", target, (at) => storage.scratch.push(at));
      } else if (exists ? isFile(local(source)) : type === "bind" && hasFileName(target)) {
        mount(source, target, (at) => {
          copy("volumes", source, at);
        });
      } else if (settings.length > 0) {
        for (const name of settings) {
          mount(`${source}/${name}`, `${target}/${name}`, (at) => {
            copy("volumes", `${source}/${name}`, at, name);
          });
        }
      } else if (source !== "" && (!isWritten || (type === "bind" && target.endsWith(".d")))) {
        const question = `${target} would be an empty volume. Write its size in GiB and fill it with 'hybrid app copy', or put its files in 'files', or its directory in 'shared'`;
        mount(source, target, (at) => (storage.volumes[at] = marked(question)));
      } else {
        mount(source, target, (at) => {
          storage.volumes[at] = volumeGiB;
          if (!exists || compose.sources.fewFilesIn(local(source))?.length === 0) return;
          const command = `hybrid app copy ${pod.name} ${shellWord(local(source))} --volume ${at}${target === dataDirectoryOf(draft, service) ? "/pgdata" : ""}`;
          draft.note(service, "volumes", `${at} starts empty. Copy its files with: ${command}`);
        });
        const options = valueAt(compose.content, "volumes", source, "driver_opts");
        if (options !== undefined) {
          draft.note(
            service,
            "volumes",
            `${target} is a local volume. For a share on a machine or a NAS, use 'shared'`,
          );
        }
      }
    }
    for (const { source, target } of grantsOf(service, "configs")) {
      const [content, file] = ["content", "file"].map((key) =>
        valueAt(compose.content, "configs", source, key),
      );
      if (typeof content === "string") {
        const text = withoutUnset(secrets.hide(pod, variableNameOf(source), content));
        const key = text === withoutUnset(content) ? "files" : "templates";
        mount(`config:${source}`, target, (at) => (storage[key][at] = text));
      } else if (typeof file === "string") {
        mount(`config:${source}`, target, (at) => {
          copy("configs", file, at);
        });
      } else {
        draft.note(service, "configs", `${source} has no text here. Add ${target} to 'files'`);
      }
    }
    for (const { source, target } of grantsOf(service, "secrets")) {
      const [variable] = pod.database ? variablesOfSecretFile(pod.database, source) : [];
      mount(`secret:${source}`, target, (at) => {
        const name =
          variable ??
          secrets.addFile(
            pod,
            source,
            `${variableNameOf(toDnsLabel(source))}_CONTENT`,
            draft.secretFiles.get(source),
          );
        storage.templates[at] = `$(${name})`;
      });
    }
    return own;
  };
  const mounts = new Map(programs.map((service) => [service, mountsOf(service)]));
  const pathBelow = (service: Service, mount: Mount): string | undefined => {
    const outer = outerOf(service, mount);
    if (outer === undefined) return undefined;
    const holder = programs.find((program) => program.mounts.includes(outer)) ?? service;
    const at = pathBelow(holder, outer) ?? mounts.get(holder)?.[outer.target];
    return at && at + mount.source.slice(outer.source.length);
  };
  for (const [service, own] of mounts) {
    for (const mount of service.mounts) {
      const at = pathBelow(service, mount);
      if (at !== undefined) own[mount.target] = at;
    }
  }
  return { ...storage, mounts };
}
