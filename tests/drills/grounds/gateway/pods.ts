import { once } from "node:events";
import { createServer, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo, Server } from "node:net";
import type { Endpoint } from "./envoyFiles";

/** The body of the default pod's answer: what it has received. */
export interface Echo {
  /** As `<namespace>/<name>`. */
  readonly service: string;
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
}

/** @returns its port */
export async function listen(server: Server): Promise<number> {
  await once(server.listen(0, "0.0.0.0"), "listening");
  return (server.address() as AddressInfo).port;
}

/** The port of a server on 127.0.0.1 by `<namespace>/<Service>`, or null for a Service without a ready pod. */
export type Backends = Readonly<Record<string, number | null>>;

/** Gives each Service without another backend a pod of HTTP/1.1 that answers with an `Echo`. */
export class Pods {
  readonly #addresses = new Map<string, string>();
  readonly #port = listen(
    createServer((request, response) => {
      const { method, url, headers, socket } = request;
      const [service] = [...this.#addresses].find(([, one]) => one === socket.localAddress) ?? [];
      request
        .resume()
        .on("end", () => response.end(JSON.stringify({ service, method, url, headers })));
    }),
  );

  public async endpoints(backends: Backends): Promise<(service: string) => readonly Endpoint[]> {
    const portValue = await this.#port;
    return (service) => {
      const own = backends[service];
      if (own !== undefined) return own === null ? [] : [{ address: "127.0.0.1", portValue: own }];
      const { size } = this.#addresses;
      const address =
        this.#addresses.get(service) ?? `127.1.${Math.floor(size / 256)}.${size % 256}`;
      this.#addresses.set(service, address);
      return [{ address, portValue }];
    };
  }
}
