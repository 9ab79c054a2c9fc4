import { existsSync, statSync } from "node:fs";
import path from "node:path";
import { visit } from "yaml";
import { z } from "zod";
import { messageOf } from "../../../base/messageOf";
import { sum } from "../../../base/sum";
import { formatValue } from "../../../config/problems/problem";
import { isRecord } from "../../../base/values";
import { formatCount } from "../../../config/file/yamlLimits";
import { parseYaml, type Path } from "../../../config/file/yamlText";
import { UsageError } from "../../base/command/exitCodes";
import { isFile, maximumValues, shown, type Sources } from "./sources";
import { interpolate, type Variables } from "./variables";

export type Entries = Readonly<Record<string, unknown>>;

/** A compose file after interpolation. Each scalar is the text that was written, or null. */
export interface ComposeFile {
  readonly file: string;
  readonly content: Entries;
  /** With the keys of the services that they extend. */
  readonly services: Readonly<Record<string, Entries>>;
  readonly variables: Variables;
  readonly sources: Sources;
  /** The error of a value, with file and line. */
  readonly error: (at: Path, message: string) => UsageError;
}

const defaultNames = ["compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml"];
const maximumServices = 100;

export function fileOf(target: string): string {
  if (!existsSync(target) || !statSync(target).isDirectory()) return target;
  const file = defaultNames.map((name) => path.join(target, name)).find(isFile);
  if (file !== undefined) return file;
  const expected = `expected one of ${defaultNames.join(", ")} in it, got none`;
  throw new UsageError(`${shown(target)}: ${expected}`, "name the compose file");
}

/** `[A=b, C]` as a map. A name without a value has null. */
export function asMap(value: unknown): Entries {
  if (!Array.isArray(value)) return isRecord(value) ? value : {};
  return Object.fromEntries(
    value.flatMap((entry: unknown) => {
      if (isRecord(entry)) return Object.entries(entry);
      const [name = "", ...rest] = String(entry).split("=");
      return [[name.trim(), rest.length === 0 ? null : rest.join("=")]];
    }),
  );
}

/** The keys of a service over those of the service that it extends. */
function merged(base: Entries, own: Entries): Entries {
  const both = Object.keys(own).map((key): [string, unknown] => {
    const [under, over] = [base[key], own[key]];
    if (["environment", "labels"].includes(key)) return [key, { ...asMap(under), ...asMap(over) }];
    if (isRecord(under) && isRecord(over)) return [key, merged(under, over)];
    const isAppended = !["command", "entrypoint", "test"].includes(key);
    return [key, isAppended && Array.isArray(under) ? under.concat(over ?? []) : over];
  });
  return { ...base, ...Object.fromEntries(both) };
}

const valuesIn = (value: unknown): number =>
  typeof value === "object" && value !== null ? sum(Object.values(value).map(valuesIn)) : 1;

function servicesOf(written: Entries, error: ComposeFile["error"]): ComposeFile["services"] {
  const resolve = (name: string, seen: readonly string[]): Entries => {
    const service = written[name];
    if (!isRecord(service)) {
      throw error(["services", name], "expected a map. Fix: indent its keys below the name");
    }
    const { extends: link, ...own } = service;
    // A link to another file stays, and is reported as not carried over.
    const base = isRecord(link) && link["file"] === undefined ? link["service"] : link;
    if (typeof base !== "string") return service;
    if (!Object.hasOwn(written, base) || seen.includes(base)) {
      const message = `expected another service that does not extend this one, got ${formatValue(base)}`;
      throw error(["services", name, "extends"], `${message}. Fix: correct the name`);
    }
    return merged(resolve(base, [...seen, base]), own);
  };
  const services = new Map<string, Entries>();
  let values = 0;
  for (const name of Object.keys(written)) {
    const service = resolve(name, [name]);
    services.set(name, service);
    values += valuesIn(service);
    if (values <= maximumValues) continue;
    const expected = `expected at most ${formatCount(maximumValues)} values in all services, with those of 'extends'`;
    throw error(
      ["services", name],
      `${expected}, got ${formatCount(values)} up to this one. Fix: import the file in several parts`,
    );
  }
  return Object.fromEntries(services);
}

/** @throws UsageError with file, line and fix */
export function readComposeFile(file: string, sources: Sources, envFile?: string): ComposeFile {
  const { document, errors, duplicates, lineOf } = parseYaml(sources.text(file));
  const error = (at: Path, message: string): UsageError =>
    new UsageError(`${shown(file)}: line ${lineOf(at) ?? 1}: ${z.core.toDotPath(at)}: ${message}`);
  if (errors.length > 0) throw new UsageError(`${shown(file)}: ${errors.join("\n")}`);
  for (const { path: at, message, fix } of duplicates) throw error(at, `${message}. Fix: ${fix}`);

  // `1.10` and `0755` must stay as they were written.
  visit(document, {
    Scalar: (_, scalar) => {
      if (["number", "boolean"].includes(typeof scalar.value)) scalar.value = scalar.source;
    },
  });
  const variables = envFile === undefined ? new Map<string, string>() : sources.variables(envFile);
  // The only variable of the shell that is known.
  const known = new Map([["PWD", sources.pathOf(".")], ...variables]);
  const expanded = (value: unknown, at: Path): unknown => {
    if (Array.isArray(value)) return value.map((item, index) => expanded(item, [...at, index]));
    if (isRecord(value)) {
      const entries = Object.entries(value);
      return Object.fromEntries(
        entries.map(([key, child]) => [key, expanded(child, [...at, key])]),
      );
    }
    try {
      return typeof value === "string" ? interpolate(value, known) : value;
    } catch (cause) {
      throw error(at, messageOf(cause));
    }
  };
  // `parseYaml` has limited the size of all aliases.
  const root = expanded(document.toJS({ maxAliasCount: -1 }), []);
  const content = isRecord(root) ? root : {};
  const { services } = content;
  const count = isRecord(services) ? Object.keys(services).length : 0;
  if (!isRecord(services) || count === 0 || count > maximumServices) {
    const fix =
      count === 0 ? "name a compose file with the key 'services'" : "import it in several parts";
    throw error(
      ["services"],
      `expected 1 to ${maximumServices} services, got ${count}. Fix: ${fix}`,
    );
  }
  return { file, content, services: servicesOf(services, error), variables, sources, error };
}
