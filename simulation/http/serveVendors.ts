import { webcrypto } from "node:crypto";
import { once } from "node:events";
import { createServer, type RequestListener, type Server } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { ecdsa } from "../../config/base/secrets/signer";
import * as x509 from "../../config/base/secrets/x509";
import type { Store } from "../store";
import { hetznerReply, type HetznerTokens } from "./hetzner";
import { proxmoxReply } from "./proxmox";
import type { Reply, Request } from "./request";

export interface VendorAccounts {
  readonly hetznerTokens: HetznerTokens;
  /** They have the privileges of the setting `ownerPrivilegesSetting`. */
  readonly proxmoxTokens: readonly string[];
  /** What `publicAddressUrl` returns. Default: it fails. */
  readonly publicAddress?: string;
  /** Called with each request, before it is answered. */
  readonly beforeReply?: (request: Request) => void;
  /** Called with each request after its execution. If it returns true, the client gets no reply. */
  readonly withholds?: (request: Request, reply: Reply) => boolean;
}

export interface ServedVendors {
  /** The value of HCLOUD_ENDPOINT. */
  readonly hetzner: string;
  /** With a self-signed certificate, like a new installation. */
  readonly proxmox: string;
  /** The value of HYBRID_PUBLIC_ADDRESS_URL. */
  readonly publicAddressUrl: string;
  /** All requests so far. */
  readonly requests: readonly Request[];
  readonly close: () => void;
}

/** Where the API of Proxmox listens, with its certificate and key. */
export interface ProxmoxPlace {
  readonly endpoint: URL;
  readonly cert: string;
  readonly key: string;
}

async function selfSigned(): Promise<{ readonly cert: string; readonly key: string }> {
  const keys = await webcrypto.subtle.generateKey(ecdsa, true, ["sign", "verify"]);
  const request = { name: "CN=pve", keys, signingAlgorithm: ecdsa };
  const certificate = await x509.X509CertificateGenerator.createSelfSigned(request, webcrypto);
  const key = await webcrypto.subtle.exportKey("pkcs8", keys.privateKey);
  return { cert: certificate.toString("pem"), key: x509.PemConverter.encode(key, "PRIVATE KEY") };
}

async function listen(server: Server, endpoint?: URL): Promise<string> {
  const address = endpoint?.hostname ?? "127.0.0.1";
  await once(server.listen(endpoint ? Number(endpoint.port || 443) : 0, address), "listening");
  return `${address}:${(server.address() as AddressInfo).port}`;
}

/** Serves the HTTP APIs of the simulated vendors on this machine, as far as the commands and providers use them. @param place default: a free port, with a self-signed certificate */
export async function serveVendors(
  store: Store,
  accounts: VendorAccounts,
  place?: ProxmoxPlace,
): Promise<ServedVendors> {
  const requests: Request[] = [];
  const listener =
    (replyTo: (request: Request) => Reply): RequestListener =>
    (incoming, response) => {
      const { method = "", url = "/", headers } = incoming;
      const { authorization = "" } = headers;
      const answer = (sent: string): void => {
        const request = {
          method,
          url: new URL(url, "http://127.0.0.1"),
          authorization,
          body: sent,
        };
        requests.push(request);
        accounts.beforeReply?.(request);
        const reply = replyTo(request);
        if (accounts.withholds?.(request, reply) === true) return;
        const { status, phrase, body } = reply;
        if (typeof body !== "string") response.setHeader("content-type", "application/json");
        response
          .writeHead(status, phrase)
          .end(typeof body === "string" ? body : JSON.stringify(body));
      };
      void text(incoming).then(answer, () => response.destroy());
    };
  const hetzner = createServer(
    listener((request) =>
      request.url.pathname === "/ip" && accounts.publicAddress !== undefined
        ? { status: 200, body: `${accounts.publicAddress}\n` }
        : hetznerReply(store, accounts.hetznerTokens, request),
    ),
  );
  const proxmox = createTlsServer(
    place ? { cert: place.cert, key: place.key } : await selfSigned(),
    listener((request) => proxmoxReply(store, accounts.proxmoxTokens, request)),
  );
  const plain = `http://${await listen(hetzner)}`;
  return {
    hetzner: `${plain}/v1`,
    proxmox: `https://${await listen(proxmox, place?.endpoint)}/`,
    publicAddressUrl: `${plain}/ip`,
    requests,
    close: () => {
      for (const server of [hetzner, proxmox]) server.close().closeAllConnections();
    },
  };
}
