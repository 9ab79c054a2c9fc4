import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { createServer as createTcpServer, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { buffer } from "node:stream/consumers";
import { gunzipSync } from "node:zlib";
import { type JsonObject, objectsAt } from "../../../../base/json";
import { upstreamHeader } from "../../../../platform/apps/model/upstreamHeader";
import { drillAddress } from "../../grounds/realNode/network";
import type { Authority } from "../../../../simulation/certificates";

export const hostname = "shop.example.org";
export const ports = { http: 8080, smtp: 2525 } as const;

const lokiMessageBytes = 4 * 1_024 * 1_024;

interface Received {
  /** With its query; `mail` for an e-mail. */
  readonly path: string;
  readonly body: string;
  readonly authorization?: string | undefined;
}

/** The servers outside the cluster: webhooks, an OTLP endpoint, a mail relay and a web site. */
export class Receivers {
  public readonly received: Received[] = [];
  /** Paths that answer with 401. */
  public readonly refused = new Set<string>();

  public at(path: string): readonly Received[] {
    return this.received.filter((one) => one.path === path || one.path.startsWith(`${path}?`));
  }

  /** The alerts with a status that have reached the webhook. */
  public alerts(status: string): readonly JsonObject[] {
    return this.at("/webhook")
      .flatMap(({ body }) => objectsAt(JSON.parse(body) as JsonObject, "alerts"))
      .filter((alert) => alert["status"] === status);
  }

  /** Whether one request has all of these texts. Protocol Buffers contain their strings as they are. */
  public has(path: string, ...texts: readonly string[]): boolean {
    return this.at(path).some(({ body }) => texts.every((text) => body.includes(text)));
  }

  readonly #record: RequestListener = (request, response) => {
    const { url: path = "", headers } = request;
    const record = (content: Buffer): void => {
      if (this.refused.has(path)) {
        response.writeHead(401).end();
        return;
      }
      const body = (
        headers["content-encoding"] === "gzip" ? gunzipSync(content) : content
      ).toString();
      if (body.length > lokiMessageBytes) {
        response.writeHead(503).end();
        return;
      }
      this.received.push({ path, body, authorization: headers.authorization });
      response.end();
    };
    buffer(request).then(record, () => response.destroy());
  };

  #relay(socket: Socket): void {
    let lines: string[] | undefined;
    const reader = createInterface({ input: socket });
    reader.on("error", () => socket.destroy());
    socket.write("220 drill\r\n");
    reader.on("line", (line) => {
      if (lines === undefined) {
        if (line === "DATA") lines = [];
        if (lines) socket.write("354 go on\r\n");
        else socket.write(line === "QUIT" ? "221 bye\r\n" : "250 ok\r\n");
      } else if (line === ".") {
        this.received.push({ path: "mail", body: lines.join("\n").replaceAll("=\n", "") });
        lines = undefined;
        socket.write("250 ok\r\n");
      } else lines.push(line);
    });
  }

  /** The servers end with the process. Without an authority, the web site has no certificate. */
  public async listen(authority?: Authority): Promise<void> {
    const signed = await authority?.sign({ subject: `CN=${hostname}`, names: [hostname] });
    const tls = { cert: signed?.certificatePem, key: signed?.privateKeyPem };
    const servers = [
      createServer(this.#record).listen(ports.http, drillAddress),
      createTlsServer(tls, (request, response) => {
        this.#record(request, response.setHeader(upstreamHeader, "1"));
      }).listen(443, drillAddress),
      createTcpServer(this.#relay.bind(this)).listen(ports.smtp, drillAddress),
    ];
    await Promise.all(servers.map((server) => once(server.unref(), "listening")));
  }
}
