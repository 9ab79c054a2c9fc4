import { once } from "node:events";
import { readFileSync } from "node:fs";
import { request } from "node:http";
import { createServer } from "node:https";
import { run } from "../../grounds/daemons/command";
import { at, runStep } from "../../grounds/daemons/vault/configuration";
import { hostnames } from "./stack";

export const gatewayAddress = "10.53.0.253";

export interface Backend {
  readonly host: string;
  readonly port: number;
}

/** Creates a private root, and a certificate for all host names. @returns the root in PEM */
export async function createAuthority(): Promise<string> {
  const names = Object.values(hostnames).map((name) => `DNS:${name}`);
  const create = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
  await runStep(`
    cd ${at()}
    ${create} -subj /CN=root -keyout root.key -out root.crt
    ${create} -subj /CN=gateway -CA root.crt -CAkey root.key -keyout gateway.key -out gateway.crt \
      -addext subjectAltName=${names.join()} -addext basicConstraints=CA:FALSE`);
  return readFileSync(at("root.crt"), "utf8");
}

/** Stands for the Gateway. It passes on paths and headers unchanged, and returns 503 without a backend. */
export async function startGateway(backends: Readonly<Record<string, Backend>>): Promise<void> {
  await run("ip", ["address", "add", `${gatewayAddress}/24`, "dev", "segment"]);
  await serveTls(gatewayAddress, backends);
}

/** The same at an address that the drill has. */
export async function serveTls(
  address: string,
  backends: Readonly<Record<string, Backend>>,
): Promise<void> {
  const tls = { key: readFileSync(at("gateway.key")), cert: readFileSync(at("gateway.crt")) };
  const server = createServer(tls, (incoming, outgoing) => {
    const { method, url, headers } = incoming;
    const backend = backends[headers.host ?? ""];
    if (backend === undefined) {
      outgoing.writeHead(404).end("no route");
      return;
    }
    const options = {
      ...backend,
      method,
      path: url,
      headers: { ...headers, "x-forwarded-proto": "https" },
      agent: false,
    };
    const forwarded = request(options, (response) => {
      response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers));
    });
    forwarded.on("error", () => {
      if (outgoing.headersSent) outgoing.destroy();
      else outgoing.writeHead(503).end("no backend");
    });
    incoming.pipe(forwarded);
  });
  await once(server.listen(443, address), "listening");
}
