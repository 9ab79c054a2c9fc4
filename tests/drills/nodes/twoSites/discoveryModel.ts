import { readFileSync } from "node:fs";
import * as grpc from "@grpc/grpc-js";
import { parse } from "protobufjs";
import { argumentOf } from "../../grounds/daemons/run";

/* A model of Talos's discovery service, with its options. No entry expires: each lasts longer than a scenario. */

const schema = parse(`
  syntax = "proto3";
  message Request { string cluster = 1; string id = 2; bytes data = 3; repeated bytes endpoints = 4; }
  message Hello { bytes client_ip = 2; }
  message Entry { string id = 1; bytes data = 2; repeated bytes endpoints = 3; }
  message Entries { repeated Entry entries = 1; bool deleted = 2; }
`).root;

interface Entry {
  readonly id: string;
  readonly data: Buffer;
  readonly endpoints: readonly Buffer[];
}
type Call = grpc.ServerWritableStream<Entry & { readonly cluster: string }, object>;
interface Cluster {
  readonly entries: Map<string, Entry>;
  readonly watchers: Set<Call>;
}

const clusters = new Map<string, Cluster>();
const server = new grpc.Server();

/** `Watch` alone stays open after its response. */
function serve(method: string, respond: (cluster: Cluster, call: Call) => object): void {
  const type = schema.lookupType(method === "Hello" ? method : "Entries");
  server.register(
    `/sidero.discovery.server.Cluster/${method}`,
    (call: Call) => {
      const id = call.request.cluster;
      const cluster = clusters.get(id) ?? { entries: new Map(), watchers: new Set() };
      clusters.set(id, cluster);
      call.write(respond(cluster, call));
      if (method !== "Watch") call.end();
    },
    (response: object) => Buffer.from(type.encode(response).finish()),
    (bytes) => schema.lookupType("Request").decode(bytes) as unknown as Call["request"],
    "serverStream",
  );
}

serve("Hello", (_, call) => ({
  clientIp: Buffer.from(call.getPeer().split(/[.:]/, 4).map(Number)),
}));
serve("List", ({ entries }) => ({ entries: [...entries.values()] }));
serve("Watch", ({ entries, watchers }, call) => {
  watchers.add(call);
  call.once("cancelled", () => watchers.delete(call));
  return { entries: [...entries.values()] };
});
// A node sends its own data, and the endpoints at which it has seen its peers.
serve("AffiliateUpdate", ({ entries, watchers }, { request: { id, data, endpoints } }) => {
  const known = entries.get(id) ?? { id, data, endpoints: [] };
  const added = endpoints.filter((one) => !known.endpoints.some((other) => other.equals(one)));
  if (data.length === 0 && added.length === 0) return {};
  const entry = {
    id,
    data: data.length > 0 ? data : known.data,
    endpoints: [...known.endpoints, ...added],
  };
  entries.set(id, entry);
  for (const watcher of watchers) watcher.write({ entries: [entry] });
  return {};
});
serve("AffiliateDelete", ({ entries, watchers }, { request: { id } }) => {
  if (!entries.delete(id)) return {};
  for (const watcher of watchers) watcher.write({ entries: [{ id }], deleted: true });
  return {};
});

const file = (option: string): Buffer => readFileSync(argumentOf(option) ?? "");
const pair = { cert_chain: file("certificate-path"), private_key: file("key-path") };
server.bindAsync(
  argumentOf("addr") ?? "",
  grpc.ServerCredentials.createSsl(null, [pair]),
  (error) => {
    if (error) throw error;
  },
);
