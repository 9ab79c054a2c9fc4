// @lazyImports
import { existsSync } from "node:fs";
import path from "node:path";
import { accessOfFiles } from "../../../components/shared/kubernetes/clusterAccess";
import { ApiError, type Connection } from "../../../components/shared/kubernetes/connection";
import { appendToError } from "../../../base/fixableError";
import {
  authorityConfigMap,
  clusterMark,
  clusterMarkPath,
  originOf,
} from "../../../config/names/clusterMark";
import { type Json, type JsonObject, objectAt, objectsAt, textAt } from "../../../base/json";
import type { ConfigMap } from "../../../base/kubernetes/kinds/builtIn";
import { UsageError } from "../../base/command/exitCodes";
import type { StackContext } from "../context";
import { readStack, readStoredFile } from "../readStack";
import { labStack, stacksWithCluster } from "../selectStack";
import type { Identity, Route } from "./apiServers";
import { credentialsFile, filesFor } from "./credentialFiles";
import { nameOf } from "./objects";

type Place = Pick<StackContext, "directory" | "stack">;

/** The kubeconfig whose cluster is in question. */
interface Suspect extends Place {
  readonly files: string;
  /** The name of its current context. */
  readonly context: string;
  readonly connection: Connection;
}

/** An object that the cluster may lack, or the role may not read. */
const ifReadable = (connection: Connection, path: string): Promise<JsonObject> =>
  connection.ask({ method: "GET", path }).then(objectAt, (error: unknown) => {
    if (error instanceof ApiError && [403, 404].includes(error.status)) return {};
    throw error;
  });

const markOf = async ({ connection }: Suspect) => {
  const mark: ConfigMap = await ifReadable(connection, clusterMarkPath);
  return { stack: mark.data?.["stack"] ?? "", origin: mark.data?.["origin"] ?? "" };
};

const isSamePem = (expected = "", found = ""): boolean =>
  expected !== "" && expected.replaceAll(/\s/g, "") === found.replaceAll(/\s/g, "");

function refusal({ files, stack }: Suspect, got: string, fix?: string): UsageError {
  const unset = process.env["KUBECONFIG"] ? "unset KUBECONFIG and " : "";
  return new UsageError(
    `${files}: expected the cluster of the stack ${stack}, got ${got}`,
    fix ?? `name its stack with --stack, or ${unset}run 'hybrid credentials --stack ${stack}'`,
  );
}

/** A proxy shows a certificate of its own, so the cluster behind it is asked for its authority. */
async function proveAuthority(suspect: Suspect, own: string, expected?: string): Promise<void> {
  const published: ConfigMap = await ifReadable(
    suspect.connection,
    `/api/v1/namespaces/${clusterMark.namespace}/configmaps/${authorityConfigMap}`,
  );
  if (isSamePem(expected, published.data?.["ca.crt"])) return;
  const { stack } = await markOf(suspect);
  if (stack !== "" && stack !== suspect.stack)
    throw refusal(
      suspect,
      `that of the stack ${stack}`,
      `unset KUBECONFIG, or use --stack ${stack}`,
    );
  throw refusal(
    suspect,
    `one with another authority than ${own}`,
    `unset KUBECONFIG, or name its stack with --stack. If the cluster was built anew: hybrid credentials --stack ${suspect.stack}`,
  );
}

/**
 * How well a stack file describes a cluster without a mark. `rank` orders the stacks of a project: no common node,
 * some, all, and above these the name of the context. `isProof` allows a write.
 *
 * @param found the names of the cluster's nodes
 */
function fitOf({ directory, context }: Suspect, stack: string, found: readonly string[]) {
  const sections = readStack(directory, stack).sections as Json;
  const planned = objectsAt(sections, "nodes").map((node) => textAt(node, "name"));
  const shared = found.filter((name) => planned.includes(name)).length;
  // A node that was added to the file or removed from it may not be deployed yet.
  const containsOther = shared === Math.min(planned.length, found.length);
  if (!containsOther) return { rank: shared === 0 ? 0 : 1 };
  const isEqual = shared === Math.max(planned.length, found.length);
  const ends = [...planned, ...found].flatMap((node) => [`-${node}`, `-login-${node}`]);
  const isNamedAfter = ends.some((end) => context === textAt(sections, "cluster", "name") + end);
  const isOfOther = !isNamedAfter && ends.some((end) => context.endsWith(end));
  // A role that may not list the nodes has only the name of its context.
  const isProof = found.length === 0 ? isNamedAfter : isEqual && !isOfOther;
  return { rank: 1 + Number(isEqual) + 2 * Number(isNamedAfter), isProof };
}

/** For a cluster without a mark: only a complete deployment of `hybridStack()` leaves one. @returns the doubt that remains */
async function compareNodes(suspect: Suspect): Promise<Error | undefined> {
  const list = await ifReadable(suspect.connection, "/api/v1/nodes");
  const found = objectsAt(list, "items").map(nameOf);
  const { rank, isProof } = fitOf(suspect, suspect.stack, found);
  const best = stacksWithCluster(suspect.directory)
    .filter((stack) => stack !== suspect.stack)
    .reduce((highest, rival) => {
      try {
        return Math.max(highest, fitOf(suspect, rival, found).rank);
      } catch {
        // The broken file of another stack stops no command of this one.
        return highest;
      }
    }, 0);
  const got =
    found.length > 0 ? `one with the nodes ${found.join(", ")}` : `the context ${suspect.context}`;
  if (rank === 0 || best > rank) throw refusal(suspect, got);
  if (isProof && rank > best) return undefined;
  const fix = `hybrid credentials --stack ${suspect.stack}; or 'hybrid up', which marks the cluster`;
  return refusal(suspect, `${got}, which can be that of another stack`, fix);
}

/** Without `keys/`. @returns the doubt that remains */
async function compareMark(suspect: Suspect): Promise<Error | undefined> {
  const { stack, origin } = await markOf(suspect);
  if (stack === "") return compareNodes(suspect);
  if (stack !== suspect.stack) throw refusal(suspect, `that of the stack ${stack}`);
  // The lab runs on a copy of a stack file.
  if (stack === labStack) return undefined;
  const own = originOf(readStoredFile(suspect.directory, stack).text);
  if (origin === "" || own === "" || origin === own) return undefined;
  throw refusal(
    suspect,
    "that of another project",
    `change into that project. If only the passphrase is new: hybrid up --stack ${stack}`,
  );
}

/** With no stack to compare it with, the cluster is taken as it is. A project with stacks must name one to write. */
async function withoutStack(suspect: Suspect): Promise<Identity> {
  const { stack } = await markOf(suspect);
  const name = `the cluster of ${stack === "" ? suspect.files : `the stack ${stack}`}`;
  const names = stacksWithCluster(suspect.directory);
  if (names.length === 0) return { name };
  const fix = `--stack <name>, with one of ${names.join(", ")}`;
  return { name, doubt: new UsageError("--stack: missing, and no stack is selected", fix) };
}

/** The route through the owner's files. It needs no state and no passphrase. */
export function routeOfFiles({ directory, stack }: Place): Route {
  const files = filesFor({ directory, stack }, "kubeconfig");
  const located = files.split(path.delimiter).map((file) => file && path.resolve(directory, file));
  const access = accessOfFiles(files, undefined, directory);
  const own = credentialsFile(stack, "kubeconfig");
  const identify = async (connection: Connection): Promise<Identity> => {
    const suspect = { directory, stack, files, context: access.context ?? "", connection };
    if (stack === "") return withoutStack(suspect);
    const name = `the cluster of the stack ${stack}`;
    if (!existsSync(path.join(directory, own))) {
      const doubt = await compareMark(suspect);
      return { name, ...(doubt && { doubt }) };
    }
    const expected = accessOfFiles(own, undefined, directory).credentials.ca;
    // TLS has proven the authority of the kubeconfig.
    const { ca, rejectUnauthorized } = access.credentials;
    if (!rejectUnauthorized || !isSamePem(expected, ca))
      await proveAuthority(suspect, own, expected);
    return { name };
  };
  const explain = (error: Error): void => {
    if (files === own && !(error instanceof ApiError))
      appendToError(
        error,
        `. If the cluster was built anew or has moved: hybrid credentials --stack ${stack}`,
      );
  };
  return { ...access, files: located.join(path.delimiter), identify, explain };
}
