import { once } from "node:events";
import type { RequestListener, ServerResponse } from "node:http";
import { createServer } from "node:https";
import { upstreamHeader } from "../../../../platform/apps/model/upstreamHeader";
import { drillAddress } from "../../grounds/realNode/network";
import type { SignedCertificate } from "../../../../simulation/certificates";
import { exposedFile, redirected } from "./releases";

export const gatewayPort = 8443;
export const password = "of-the-drill";

/** How a host name answers. */
export type Site = (path: string, response: ServerResponse) => void;

const fromPod = (response: ServerResponse, status: number, body = ""): void => {
  response.writeHead(status, { [upstreamHeader]: "1" }).end(body);
};

export const healthy: Site = (path, response) => {
  if (path === `/${redirected.id}`) fromPod(response.setHeader("location", "/elsewhere"), 302);
  else fromPod(response, path === "/" ? 200 : 404);
};

export const exposing: Site = (path, response) => {
  if (path === `/${exposedFile.id}`) fromPod(response, 200, `password=${password}`);
  else healthy(path, response);
};

/** The application's own answer to every request. */
export const podAnswers =
  (status: number): Site =>
  (_path, response) => {
    fromPod(response, status);
  };

/** Envoy answers 503 without a ready pod, and 403 if a network policy denies the request. */
export const gatewayAnswers =
  (status: number): Site =>
  (_path, response) => {
    response.writeHead(status).end();
  };

export const disconnects: Site = (_path, response) => {
  response.destroy();
};

/** A site that changes after its first request. */
export function firstThen(first: Site, later: Site): Site {
  let current = first;
  return (path, response) => {
    current(path, response);
    current = later;
  };
}

/** Later than Nuclei's default timeout of 10 seconds. */
export const late: Site = (path, response) => {
  setTimeout(healthy, 12_000, path, response);
};

/** Stands in for the Gateway with its applications, and for the source of the templates. */
export class Servers {
  /** By host name. Others are healthy. */
  public sites: Readonly<Record<string, Site>> = {};
  /** Archives by the name of their release. Others do not exist. */
  public readonly releases = new Map<string, Buffer>();
  /** What the Gateway was asked for, as `<host name><path>`. */
  public readonly requests = new Set<string>();

  readonly #gateway: RequestListener = ({ url = "", headers: { host = "" } }, response) => {
    this.requests.add(`${host}${url}`);
    (this.sites[host] ?? healthy)(url, response);
  };

  readonly #source: RequestListener = ({ url = "" }, response) => {
    const archive = this.releases.get(url.replace(/.*\//, ""));
    response.writeHead(archive === undefined ? 404 : 200).end(archive);
  };

  /** The servers end with the process. */
  public async listen({ certificatePem, privateKeyPem }: SignedCertificate): Promise<void> {
    const tls = { cert: certificatePem, key: privateKeyPem };
    const servers = [
      createServer(tls, this.#gateway).listen(gatewayPort, drillAddress),
      createServer(tls, this.#source).listen(443, drillAddress),
    ];
    await Promise.all(servers.map((server) => once(server.unref(), "listening")));
  }
}
