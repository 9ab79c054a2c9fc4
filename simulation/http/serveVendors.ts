import { randomUUID, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { createServer, type RequestListener, type Server } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { newAuthority } from "../certificates";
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
  readonly proxmox: string;
  /** Of the certificate that Proxmox serves. */
  readonly proxmoxFingerprint: string;
  /** The value of HYBRID_PUBLIC_ADDRESS_URL. */
  readonly publicAddressUrl: string;
  /** All requests so far. */
  readonly requests: readonly Request[];
  readonly close: () => void;
}

/** Where the API of Proxmox listens, and with which certificate. */
export interface ProxmoxPlace {
  /** Default: a free port. */
  readonly endpoint?: URL;
  readonly cert: string;
  readonly key: string;
  /** The root that the API returns. It is not in the served chain. */
  readonly root?: string;
}

/** The certificates of a new installation: a root, and one of the host that it has signed. */
export async function proxmoxInstallation(
  names: readonly string[] = ["127.0.0.1", "localhost", "pve"],
): Promise<ProxmoxPlace & { readonly root: string }> {
  const authority = await newAuthority(`CN=Proxmox Virtual Environment, OU=${randomUUID()}`);
  const signed = await authority.sign({ subject: "OU=PVE Cluster Node, CN=pve", names });
  return { cert: signed.certificatePem, key: signed.privateKeyPem, root: authority.certificatePem };
}

async function listen(server: Server, endpoint?: URL): Promise<string> {
  const address = endpoint?.hostname ?? "127.0.0.1";
  await once(server.listen(endpoint ? Number(endpoint.port || 443) : 0, address), "listening");
  return `${address}:${(server.address() as AddressInfo).port}`;
}

/** Serves the HTTP APIs of the simulated vendors on this machine, as far as the commands and providers use them. @param place default: a new installation */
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
  const { cert, key, root } = place ?? (await proxmoxInstallation());
  const files = { ...(root && { "pve-root-ca.pem": root }), "pve-ssl.pem": cert };
  const proxmox = createTlsServer(
    { cert, key },
    listener((request) => proxmoxReply(store, accounts.proxmoxTokens, request, files)),
  );
  const plain = `http://${await listen(hetzner)}`;
  return {
    hetzner: `${plain}/v1`,
    proxmox: `https://${await listen(proxmox, place?.endpoint)}/`,
    proxmoxFingerprint: new X509Certificate(cert).fingerprint256,
    publicAddressUrl: `${plain}/ip`,
    requests,
    close: () => {
      for (const server of [hetzner, proxmox]) server.close().closeAllConnections();
    },
  };
}
