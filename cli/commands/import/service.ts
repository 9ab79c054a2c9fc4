import path from "node:path";
import { formatValue } from "../../../config/problems/problem";
import { isRecord, textOrEmpty, valueAt } from "../../../base/values";
import { asMap, type ComposeFile, type Entries } from "./composeFile";
import { isFile } from "./sources";
import { withoutUnset } from "./variables";

/* The short and long forms of a service's keys, in one form. */

export interface Port {
  readonly port: number;
  /** The last port of a range. */
  readonly to?: number;
  readonly protocol: "tcp" | "udp";
  /** The first port on the host. */
  readonly onHost?: number;
  /** Whether the host has it on all of its addresses. */
  readonly isPublished?: true;
}

export interface Mount {
  readonly type: string;
  /** A volume's name, or a path on the host. Empty for a volume without a name. */
  readonly source: string;
  readonly target: string;
  readonly isReadOnly: boolean;
}

export interface Service {
  readonly name: string;
  /** The host names at which other services reach it. */
  readonly aliases: readonly string[];
  readonly written: Entries;
  readonly image: string;
  readonly env: ReadonlyMap<string, string>;
  readonly labels: ReadonlyMap<string, string>;
  readonly ports: readonly Port[];
  readonly mounts: readonly Mount[];
  readonly command: readonly string[];
  readonly entrypoint: readonly string[];
  /** The condition by the name of the other service. */
  readonly dependsOn: ReadonlyMap<string, string>;
  readonly missingEnvFiles: readonly string[];
  /** The texts of the configuration files that it mounts. */
  readonly configurations: readonly string[];
  /** Set if `database` must not replace it. */
  readonly keepsPostgres?: boolean;
}

export function asList(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value;
  return value === undefined || value === null ? [] : [value];
}

export const isTrue = (value: unknown): boolean => /^(true|yes|on)$/i.test(textOrEmpty(value));

/** The text at a path; empty for any other value. */
export const textIn = (value: unknown, ...keys: readonly string[]): string =>
  textOrEmpty(valueAt(value, ...keys));

/** Whether Docker starts it again after it has ended without an error, as the cluster does. */
export const restartsAlways = ({ written }: Service): boolean =>
  isRecord(valueAt(written, "deploy", "restart_policy"))
    ? /^(any)?$/.test(textIn(written, "deploy", "restart_policy", "condition"))
    : /^(always|unless-stopped)$/.test(textIn(written, "restart"));

/** The variables of a service, then the words of its command line, which have no name. */
export const namedTextsOf = ({ env, entrypoint, command }: Service) => [
  ...env,
  ...[...entrypoint, ...command].map((word) => ["", word] as const),
];

/** A command in one text is split as a shell does it, without expansion. */
function wordsOf(value: unknown): readonly string[] {
  if (typeof value !== "string") return asList(value).map(textOrEmpty);
  const words = value.match(/(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|[^\s\\])+/gs) ?? [];
  return words.map((word) =>
    word.replaceAll(
      /"((?:\\.|[^"\\])*)"|'([^']*)'|\\(.)/gs,
      (_, double?: string, single?: string, escaped?: string) =>
        double?.replaceAll(/\\(["\\])/g, "$1") ?? single ?? escaped ?? "",
    ),
  );
}

function portOf(entry: unknown, isOnHost: boolean): Port | undefined {
  const field = (key: string): string => textIn(entry, key);
  const text = isRecord(entry)
    ? `${field("host_ip")}:${field("published")}:${field("target")}/${field("protocol") || "tcp"}`
    : textOrEmpty(entry);
  const [, address = "", host, first, last, protocol = "tcp"] =
    /^(?:(?:(.*):)?(\d*)(?:-\d+)?:)?(\d+)(?:-(\d+))?(?:\/(tcp|udp))?$/.exec(
      withoutUnset(text).trim().toLowerCase(),
    ) ?? [];
  const [port, to] = [Number(first), Number(last ?? first)];
  if (!(port >= 1 && port <= to && to <= 65535)) return undefined;
  return {
    port,
    ...(to > port && { to }),
    protocol: protocol === "udp" ? "udp" : "tcp",
    ...(isOnHost && { onHost: Number(host) || port }),
    ...(isOnHost && /^(0\.0\.0\.0|\[?::\]?|)$/.test(address) && { isPublished: true }),
  };
}

function mountOf(entry: unknown): Mount | undefined {
  const field = (key: string): string => textIn(entry, key);
  const [, source = field("source"), target = field("target"), options = ""] =
    /^(?:((?:[A-Za-z]:[\\/])?[^:]*):)?([^:]+)(?::([^:]*))?$/.exec(textOrEmpty(entry).trim()) ?? [];
  if (!target.startsWith("/")) return undefined;
  return {
    type: field("type") || (/^(\w[\w.-]*)?$/.test(source) ? "volume" : "bind"),
    source: source.replace(/(?<=.)\/+$/, ""),
    target: path.posix.normalize(target).replace(/(?<=.)\/$/, ""),
    isReadOnly: options.split(",").includes("ro") || isTrue(field("read_only")),
  };
}

/** A name without a value takes that of `.env`. Without one there, it is left out. */
const textsOf = (value: unknown, { variables }: ComposeFile): readonly [string, string][] =>
  Object.entries(asMap(value)).flatMap(([name, text]): [string, string][] => {
    const found = text ?? variables.get(name);
    if (found === undefined) return [];
    return [[name, typeof found === "string" ? found : JSON.stringify(found)]];
  });

export const envFilesOf = ({ sources }: ComposeFile, written: Entries) =>
  asList(written["env_file"]).map((entry) => {
    const file = textOrEmpty(valueAt(entry, "path") ?? entry);
    const isOptional = /^(false|no|off)$/i.test(textIn(entry, "required"));
    return { file, absolute: sources.pathOf(file), isOptional };
  });

/** The entries of `secrets` or `configs` of a service. */
export const grantsOf = ({ written }: Pick<Service, "written">, key: "secrets" | "configs") =>
  asList(written[key]).map((entry) => {
    const source = textOrEmpty(valueAt(entry, "source") ?? entry);
    const target = textIn(entry, "target") || source;
    return { source, target: path.posix.resolve(key === "secrets" ? "/run/secrets" : "/", target) };
  });

export const hasFileName = (file: string): boolean =>
  /[^/.]\.(?!d$)[a-z0-9]{1,10}$|\/(\.env|Caddyfile)$/i.test(file);

/** Whether a directory has settings or scripts, and no data. */
export const isConfiguration = ({ target, isReadOnly }: Mount): boolean =>
  isReadOnly || /^\/(usr\/local\/)?etc\/|\.d$/.test(target);

function configurationsOf(
  compose: ComposeFile,
  written: Entries,
  mounts: readonly Mount[],
): string[] {
  const { sources, content } = compose;
  const mounted = mounts
    .filter(({ type }) => type === "bind")
    .flatMap((mount) => {
      const source = sources.pathOf(mount.source);
      if (isFile(source)) return [source];
      const names = isConfiguration(mount) ? sources.fewFilesIn(source) : [];
      return names?.map((name) => path.join(source, name)) ?? [];
    });
  const configs = grantsOf({ written }, "configs").map(({ source }) =>
    valueAt(content, "configs", source),
  );
  const files = configs.map((config) => sources.pathOf(textIn(config, "file")));
  return [
    ...[...mounted, ...files].map((file) => sources.configuration(file)),
    ...configs.map((config) => textIn(config, "content")),
  ].filter(Boolean);
}

export function serviceOf(compose: ComposeFile, name: string, written: Entries): Service {
  const readList = <T>(
    key: string,
    example: string,
    read: (entry: unknown) => T | undefined,
  ): T[] =>
    asList(written[key]).map((entry, index) => {
      const value = read(entry);
      if (value !== undefined) return value;
      const message = `expected an entry such as "${example}", got ${formatValue(entry)}`;
      throw compose.error(["services", name, key, index], `${message}. Fix: correct it`);
    });
  const { sources } = compose;
  const envFiles = envFilesOf(compose, written);
  const fromFiles = envFiles
    .filter(({ absolute }) => isFile(absolute))
    .flatMap(({ absolute }) => [...sources.variables(absolute, compose.variables)]);
  const networks = Object.values(asMap(written["networks"]));
  const aliases = [
    name,
    written["container_name"],
    written["hostname"],
    ...networks.flatMap((network) => asList(valueAt(network, "aliases"))),
  ];
  const conditions = Object.entries(asMap(written["depends_on"])).map(
    ([dependency, entry]) => [dependency, textIn(entry, "condition")] as const,
  );
  const scratch = asList(written["tmpfs"]).map((entry) => ({
    type: "tmpfs",
    target: textOrEmpty(entry).replace(/:.*/, ""),
  }));
  const mounts = [
    ...readList("volumes", "data:/data", mountOf),
    ...scratch.flatMap((entry) => mountOf(entry) ?? []),
  ];
  return {
    name,
    aliases: [...new Set(aliases.map((alias) => textOrEmpty(alias).toLowerCase()).filter(Boolean))],
    written,
    image: textOrEmpty(written["image"]).trim(),
    env: new Map([...fromFiles, ...textsOf(written["environment"], compose)]),
    labels: new Map(textsOf(written["labels"], compose)),
    ports: [
      ...readList("ports", "8080:80", (entry) => portOf(entry, true)),
      ...readList("expose", "80", (entry) => portOf(entry, false)),
    ],
    mounts,
    command: wordsOf(written["command"]),
    entrypoint: wordsOf(written["entrypoint"]),
    dependsOn: new Map(conditions),
    missingEnvFiles: envFiles
      .filter(({ absolute, isOptional }) => !isOptional && !isFile(absolute))
      .map(({ file }) => file),
    configurations: configurationsOf(compose, written, mounts),
  };
}
