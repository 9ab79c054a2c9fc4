import { once } from "node:events";
import type { RequestListener } from "node:http";
import { createServer } from "node:https";
import type { Authority } from "../../../../../simulation/certificates";
import { drillAddress } from "../network";

/* One HTTPS server of the drill has all host names that pods call. */

const listeners = new Map<string, RequestListener>();
const server = createServer((request, response) => {
  const listener = listeners.get(request.headers.host ?? "");
  if (listener === undefined) response.writeHead(404).end();
  else listener(request, response);
});

/** Answers the requests for a name of the stage's `hostnames`. @returns a function that ends this */
export async function serveName(
  authority: Authority,
  hostname: string,
  listener: RequestListener,
): Promise<() => void> {
  listeners.set(hostname, listener);
  const tls = await authority.sign({ subject: `CN=${hostname}`, names: [...listeners.keys()] });
  server.setSecureContext({ cert: tls.certificatePem, key: tls.privateKeyPem });
  if (!server.listening) await once(server.listen(443, drillAddress), "listening");
  return () => {
    listeners.delete(hostname);
    if (listeners.size === 0) server.close().closeAllConnections();
  };
}
