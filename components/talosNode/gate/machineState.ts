import { parse } from "protobufjs";
import { parse as parseYaml } from "yaml";
import {
  type Json,
  type JsonObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
} from "../../../base/json";
import { messageOf } from "../../../base/messageOf";
import type { ClientCredentials } from "../../shared/certificates/clientCertificate";
import { callTalos, type Connection, type TalosTarget } from "./talosApi";

const schema = parse(
  `
  syntax = "proto3";
  message FilesRequest { string root = 1; }
  message ResourcesRequest { string namespace = 1; string type = 2; }
  message Spec { string yaml = 2; }
  message Time { int64 seconds = 1; int32 nanos = 2; }
  message Metadata { string id = 3; string version = 4; Time updated = 8; }
  message Resource { Metadata metadata = 1; Spec spec = 2; }
  message File { uint32 mode = 4; string error = 7; string relative_name = 9; }
  message Data { bytes bytes = 2; }
  message Process { int32 pid = 1; string args = 10; }
  message Processes { repeated Process processes = 2; }
  message ProcessesResponse { repeated Processes messages = 1; }
  message ResourcesResponse { Resource resource = 1; }
  `,
).root;

const encode = (type: string, message: object): Uint8Array =>
  schema.lookupType(type).encode(message).finish();

/**
 * The spec of each resource of a type, with its `id`, its `version` and the time `updated`. A spec that is a text is in `text`.
 *
 * @param type such as `Disks.block`
 * @throws Error with the cause alone
 */
export async function listResources(
  target: TalosTarget,
  credentials: ClientCredentials | undefined,
  namespace: string,
  type: string,
  timeoutSeconds?: number,
  connection?: Connection,
): Promise<readonly JsonObject[]> {
  const request = encode("ResourcesRequest", { namespace, type: `${type}.talos.dev` });
  const response = await callTalos(
    target,
    credentials,
    "/cosi.resource.State/List",
    request,
    timeoutSeconds,
    connection,
  );
  if ("detail" in response) throw new Error(response.detail);
  return response.messages.map((message) => {
    const resource = objectAt(
      schema.lookupType("ResourcesResponse").decode(message).toJSON(),
      "resource",
    );
    const spec = parseYaml(textAt(resource, "spec", "yaml")) as Json;
    return {
      ...(typeof spec === "string" ? { text: spec } : objectAt(spec)),
      ...objectAt(resource, "metadata"),
    };
  });
}

/** The names in a directory of a node. @throws Error with the cause alone */
export async function listDirectory(
  address: string,
  credentials: ClientCredentials,
  root: string,
): Promise<readonly string[]> {
  const request = encode("FilesRequest", { root });
  const response = await callTalos(address, credentials, "/machine.MachineService/List", request);
  if ("detail" in response) throw new Error(response.detail);
  return response.messages.map((message) => {
    const file = schema.lookupType("File").decode(message).toJSON() as Json;
    // Talos reports a directory that it cannot read in its entry, and the call succeeds.
    if (textAt(file, "error") !== "") throw new Error(textAt(file, "error"));
    return textAt(file, "relativeName");
  });
}

const decode = (type: string, message: Uint8Array): Json =>
  schema.lookupType(type).decode(message).toJSON();

/** The messages of a method of `MachineService`; undefined if a file is missing. @throws Error with the cause alone */
async function callMachine(
  target: TalosTarget,
  credentials: ClientCredentials,
  method: string,
  request: Uint8Array,
  connection?: Connection,
): Promise<readonly Buffer[] | undefined> {
  const path = `/machine.MachineService/${method}`;
  const response = await callTalos(target, credentials, path, request, undefined, connection);
  if ("messages" in response) return response.messages;
  if (/no such file or directory|not a directory/.test(response.detail)) return undefined;
  throw new Error(response.detail);
}

/** The text of a node's file; undefined if it is missing. @throws Error with the cause alone */
export async function readFile(
  target: TalosTarget,
  credentials: ClientCredentials,
  path: string,
  connection?: Connection,
): Promise<string | undefined> {
  const request = encode("FilesRequest", { root: path });
  const messages = await callMachine(target, credentials, "Read", request, connection);
  const chunks = messages?.map((message) =>
    Buffer.from(textAt(decode("Data", message), "bytes"), "base64"),
  );
  return chunks && Buffer.concat(chunks).toString();
}

/** Such as 0o644; undefined if the file is missing. @throws Error with the cause alone */
export async function permissionsOf(
  target: TalosTarget,
  credentials: ClientCredentials,
  path: string,
  connection?: Connection,
): Promise<number | undefined> {
  const request = encode("FilesRequest", { root: path });
  const [message] = (await callMachine(target, credentials, "List", request, connection)) ?? [];
  return message && numberAt(decode("File", message), "mode") & 0o777;
}

export interface NodeProcess {
  readonly pid: number;
  /** The program and its arguments, with spaces between them. */
  readonly args: string;
}

/** @throws Error with the cause alone */
export async function listProcesses(
  target: TalosTarget,
  credentials: ClientCredentials,
  connection?: Connection,
): Promise<readonly NodeProcess[]> {
  const [message] =
    (await callMachine(target, credentials, "Processes", new Uint8Array(), connection)) ?? [];
  const [reply] = objectsAt(message && decode("ProcessesResponse", message), "messages");
  const processes = objectsAt(reply, "processes");
  if (processes.length === 0) throw new Error("it lists no process");
  return processes.map((one) => ({ pid: numberAt(one, "pid"), args: textAt(one, "args") }));
}

/** Whether a control plane has the data of an etcd member, running or not; undefined if it does not tell. */
export async function hasEtcdData(
  address: string,
  credentials: ClientCredentials,
): Promise<boolean | undefined> {
  const request = encode("FilesRequest", { root: "/var/lib/etcd/member" });
  const response = await callTalos(address, credentials, "/machine.MachineService/List", request);
  if ("messages" in response) return true;
  return response.detail.includes("no such file or directory") ? false : undefined;
}

/**
 * The stage of a node's `MachineStatus`. It is `booting` until all services are up, also if the Kubernetes
 * node is ready. After 70 minutes in that stage, Talos reboots, and reverts an upgrade.
 *
 * @throws Error if the node does not report it
 */
export async function machineStage(
  address: string,
  credentials: ClientCredentials,
): Promise<string> {
  const [status] = await listResources(
    address,
    credentials,
    "runtime",
    "MachineStatuses.runtime",
  ).catch((error: unknown) => {
    throw new Error(`Talos reports no stage (${messageOf(error)})`, { cause: error });
  });
  return textAt(status, "stage") || "unknown";
}
