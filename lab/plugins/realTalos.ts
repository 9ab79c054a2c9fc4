import { gunzipSync } from "node:zlib";
import { status } from "@grpc/grpc-js";
import { parse } from "protobufjs";
import { callTalos } from "../../components/talosNode/gate/talosApi";
import type { TalosApi } from "../../simulation/plugins/providers/talos/request";
import type { Target } from "../../simulation/talos/connection";
import { type RpcCode, rpcError } from "../../simulation/talos/rpcError";

const schema = parse(`
  syntax = "proto3";
  message Apply { bytes data = 1; int32 mode = 4; }
  message Data { bytes bytes = 2; }
`).root;

const modes = { auto: 1, no_reboot: 2 } as const;
const requestSeconds = 120;
const tarHeaderBytes = 512;
const empty: Uint8Array = new Uint8Array();

const pem = (base64: string): string => Buffer.from(base64, "base64").toString();

/** Like the provider, it sends no credentials to a machine that lists its disks without them. */
async function call(
  { endpoint, client }: Target,
  method: string,
  request = empty,
): Promise<readonly Buffer[]> {
  const disks = await callTalos(endpoint, undefined, "/storage.StorageService/Disks", empty);
  const credentials = {
    authorityPem: pem(client.caCertificate),
    certificatePem: pem(client.clientCertificate),
    privateKeyPem: pem(client.clientKey),
  };
  const response = await callTalos(
    endpoint,
    "messages" in disks ? undefined : credentials,
    `/machine.MachineService/${method}`,
    request,
    requestSeconds,
  );
  if ("messages" in response) return response.messages;
  const words = status[response.code]
    .split("_")
    .map((word) => word.charAt(0) + word.slice(1).toLowerCase());
  throw rpcError(words.join("") as RpcCode, response.detail);
}

/** Sends the requests of the modelled Talos plugin to real nodes. */
export const realTalos: TalosApi = {
  retrySeconds: 600,
  applyConfiguration: (target, text, mode) => {
    const request = schema
      .lookupType("Apply")
      .encode({ data: Buffer.from(text), mode: modes[mode] });
    return call(target, "ApplyConfiguration", request.finish());
  },
  bootstrap: (target) => call(target, "Bootstrap"),
  kubeconfig: async (target) => {
    const parts = (await call(target, "Kubeconfig")).map(
      (message) =>
        (schema.lookupType("Data").decode(message) as unknown as { bytes: Buffer }).bytes,
    );
    // An archive of one file.
    return gunzipSync(Buffer.concat(parts)).toString("utf8", tarHeaderBytes).replaceAll("\0", "");
  },
};
