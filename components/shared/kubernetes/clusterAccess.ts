import { existsSync } from "node:fs";
import path from "node:path";
import { createSecureContext } from "node:tls";
import { parseDocument } from "yaml";
import { FixableError } from "../../../base/fixableError";
import {
  isList,
  type Json,
  type JsonObject,
  objectAt,
  objectsAt,
  textAt,
} from "../../../base/json";
import { messageOf } from "../../../base/messageOf";
import { readLossy } from "../../../base/text";
import type { ExecPlugin } from "./execPlugin";

/* Reads from kubeconfigs how to reach an API server. Messages never contain a key or a token. */

/** Certificates and the key are PEM. Without `ca`, the authorities of Node apply. */
export interface ClientCredentials {
  readonly ca?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  readonly token?: string | undefined;
  /** Provides the token or the certificate. */
  readonly exec?: ExecPlugin | undefined;
  /** The name that the server's certificate must have, instead of the host of the URL. */
  readonly servername?: string | undefined;
  readonly rejectUnauthorized?: boolean;
}

export interface ClusterAccess {
  readonly server: string;
  readonly credentials: ClientCredentials;
  /** The name of the context. */
  readonly context?: string;
  /** The API servers of the same cluster in the other contexts. */
  readonly otherServers?: readonly string[];
}

interface Kubeconfig {
  /** Paths in a kubeconfig are relative to its file. */
  readonly file: string;
  readonly content: Json;
}

/** A context, cluster or user. */
interface Entry {
  readonly file: string;
  /** For messages, such as `kubeconfig: users[admin]`. */
  readonly place: string;
  readonly values: JsonObject;
}

const newFile = "run 'hybrid credentials', and set KUBECONFIG to the file that it writes";

/** Ignoring one of these would send requests as another user or by another route. */
const unsupportedKeys = {
  context: [],
  cluster: ["proxy-url"],
  user: ["auth-provider", "username", "password", "as", "as-uid", "as-groups"],
} as const;

function parseKubeconfig(file: string, text: string): Kubeconfig {
  const document = parseDocument(text, { merge: true, uniqueKeys: false, logLevel: "error" });
  const [error] = document.errors;
  if (error !== undefined) {
    const line = String(error.linePos?.[0].line ?? 1);
    throw new FixableError(`${file}: line ${line}: not valid YAML`, `correct it, or ${newFile}`);
  }
  return { file, content: document.toJS() as Json };
}

/** The first kubeconfig that has the name provides the whole entry. */
function findEntry(
  configs: readonly Kubeconfig[],
  kind: keyof typeof unsupportedKeys,
  name: string,
): Entry {
  const entries = configs.flatMap(({ file, content }) =>
    objectsAt(content, `${kind}s`).map((item) => ({ file, item, name: textAt(item, "name") })),
  );
  const found = entries.find((entry) => entry.name === name);
  if (found === undefined) {
    const names = entries.map((entry) => entry.name).join(", ");
    const fix = names === "" ? newFile : `select one of ${names}`;
    const files = configs.map(({ file }) => file).join(", ");
    throw new FixableError(`${files}: expected the name of a ${kind}, got '${name}'`, fix);
  }
  const values = objectAt(found.item, kind);
  const place = `${found.file}: ${kind}s[${name}]`;
  const unsupported = unsupportedKeys[kind].find((key) => (values[key] ?? "") !== "");
  if (unsupported !== undefined) {
    throw new FixableError(
      `${place}.${unsupported}: not supported; this command connects directly, with a client certificate, a token or an exec plugin`,
      newFile,
    );
  }
  return { file: found.file, place, values };
}

/** The content of the file that a key names. */
function fileAt({ file, place, values }: Entry, key: string): string | undefined {
  const name = textAt(values, key);
  if (name === "") return undefined;
  if (/^(-----|LS0t)/.test(name)) {
    throw new FixableError(
      `${place}.${key}: expected a path, got PEM data`,
      `write it to ${key}-data, in base64`,
    );
  }
  const resolved = path.resolve(path.dirname(file), name);
  try {
    return readLossy(resolved);
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException;
    throw new FixableError(
      `${place}.${key}: expected a readable file, got '${resolved}' (${code})`,
      "correct the path",
      { cause: error },
    );
  }
}

function pemAt(entry: Entry, key: string): string | undefined {
  const data = textAt(entry.values, `${key}-data`);
  return data === "" ? fileAt(entry, key) : Buffer.from(data, "base64").toString();
}

function execPluginOf({ file, place, values }: Entry): ExecPlugin | undefined {
  if ((values["exec"] ?? "") === "") return undefined;
  const exec = objectAt(values, "exec");
  const [command, apiVersion] = [textAt(exec, "command"), textAt(exec, "apiVersion")];
  if (command === "" || apiVersion === "") {
    const missing = command === "" ? "command" : "apiVersion";
    throw new FixableError(`${place}.exec.${missing}: missing`, `add it, or ${newFile}`);
  }
  if (exec["provideClusterInfo"] === true) {
    throw new FixableError(`${place}.exec.provideClusterInfo: not supported`, newFile);
  }
  const { args } = exec;
  return {
    place: `${place}.exec`,
    apiVersion,
    // A name without a slash is looked up on PATH.
    command: command.includes("/") ? path.resolve(path.dirname(file), command) : command,
    args: isList(args)
      ? args.map((arg) => (typeof arg === "string" ? arg : JSON.stringify(arg)))
      : [],
    env: Object.fromEntries(
      objectsAt(exec, "env").map((variable) => [
        textAt(variable, "name"),
        textAt(variable, "value"),
      ]),
    ),
    installHint: textAt(exec, "installHint").trim(),
    mayInteract: exec["interactiveMode"] !== "Never",
  };
}

function userCredentials(user: Entry): ClientCredentials {
  const [cert, key] = [pemAt(user, "client-certificate"), pemAt(user, "client-key")];
  if ((cert === undefined) !== (key === undefined)) {
    const missing = cert === undefined ? "client-certificate" : "client-key";
    throw new FixableError(`${user.place}.${missing}: missing`, `add it, or ${newFile}`);
  }
  const token = (fileAt(user, "tokenFile") ?? textAt(user.values, "token")).trim();
  // As in kubectl, the plugin runs only for a user without other credentials.
  const exec = token === "" && cert === undefined ? execPluginOf(user) : undefined;
  return { cert, key, token: token || undefined, ...(exec && { exec }) };
}

/** A proxy can lead to several clusters with one certificate, but by host names or paths. */
const isNodeUrl = (server: string): boolean => /^https:\/\/[\d.]+:\d+\/?$/.test(server);

/** The other control planes in a kubeconfig: nodes with the same authority. */
function otherServersOf(configs: readonly Kubeconfig[], own: JsonObject): readonly string[] {
  const [server, authority] = [textAt(own, "server"), textAt(own, "certificate-authority-data")];
  if (authority === "" || !isNodeUrl(server) || own["tls-server-name"] !== undefined) return [];
  const servers = configs
    .flatMap(({ content }) => objectsAt(content, "clusters"))
    .filter((entry) => textAt(entry, "cluster", "certificate-authority-data") === authority)
    .map((entry) => textAt(entry, "cluster", "server"));
  return [...new Set(servers)].filter((url) => url !== server && isNodeUrl(url));
}

function accessOf(configs: readonly Kubeconfig[], contextName?: string): ClusterAccess {
  const current = configs.map(({ content }) => textAt(content, "current-context")).find(Boolean);
  const context = findEntry(configs, "context", contextName ?? current ?? "").values;
  const cluster = findEntry(configs, "cluster", textAt(context, "cluster"));
  const server = textAt(cluster.values, "server");
  if (URL.parse(server)?.protocol !== "https:") {
    throw new FixableError(
      `${cluster.place}.server: expected an HTTPS URL, got '${server}'`,
      "write https://<address>:6443",
    );
  }
  const userName = textAt(context, "user");
  return {
    server,
    context: contextName ?? current ?? "",
    otherServers: otherServersOf(configs, cluster.values),
    credentials: {
      ca: pemAt(cluster, "certificate-authority"),
      servername: textAt(cluster.values, "tls-server-name") || undefined,
      rejectUnauthorized: cluster.values["insecure-skip-tls-verify"] !== true,
      ...(userName !== "" && userCredentials(findEntry(configs, "user", userName))),
    },
  };
}

/** The access of a context, by default the current one. Paths are relative to the working directory. */
export const accessOfText = (text: string, contextName?: string): ClusterAccess =>
  accessOf([parseKubeconfig("kubeconfig", text)], contextName);

/**
 * The access of a context, by default the current one.
 *
 * @param files as in KUBECONFIG: paths separated by colons. Files that do not exist are skipped
 * @param directory to which they are relative
 */
export function accessOfFiles(files: string, contextName?: string, directory = "."): ClusterAccess {
  const isHere = path.resolve(directory) === process.cwd();
  const existing = files
    .split(path.delimiter)
    .map((file) => (isHere || file === "" ? file : path.resolve(directory, file)))
    .filter((file) => existsSync(file));
  if (existing.length === 0) {
    throw new FixableError(
      `${files}: no such file`,
      "for a new cluster, run 'hybrid up'. Otherwise run 'hybrid credentials', or set KUBECONFIG",
    );
  }
  const access = accessOf(
    existing.map((file) => parseKubeconfig(file, readKubeconfig(file))),
    contextName,
  );
  try {
    createSecureContext({ cert: access.credentials.cert, key: access.credentials.key });
  } catch (error) {
    throw new FixableError(
      `${files}: expected a client certificate and its key in PEM format (${messageOf(error)})`,
      newFile,
      { cause: error },
    );
  }
  return access;
}

function readKubeconfig(file: string): string {
  try {
    return readLossy(file);
  } catch (error) {
    throw new FixableError(`${file}: cannot be read (${messageOf(error)})`, newFile, {
      cause: error,
    });
  }
}
