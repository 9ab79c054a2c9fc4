import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

const location = { id: 1, name: "hil" };
const serverType = { id: 1, name: "cpx31", architecture: "x86", locations: [location] };
const image = { id: 1, name: "debian-13", type: "system", architecture: "x86" };
const server = {
  id: 1,
  name: "one",
  status: "running",
  location,
  image,
  server_type: serverType,
  labels: {},
  public_net: { ipv4: { id: 1, ip: "192.0.2.1" }, firewalls: [] },
};

const answers: Readonly<Record<string, object>> = {
  "GET /v1/server_types": { server_types: [serverType] },
  "GET /v1/images": { images: [image] },
  "POST /v1/servers": { server, action: { id: 1, status: "success" }, next_actions: [] },
  "GET /v1/servers/1": { server },
};
const refusal = { error: { code: "forbidden", message: "the stub rejects this request" } };

/** A Hetzner API that creates and returns one server, and rejects each action on it. */
export async function hetznerStub(): Promise<{ readonly endpoint: string; close(): void }> {
  const api = createServer(({ method = "", url = "" }, response) => {
    const answer = answers[`${method} ${url.replace(/\?.*/, "")}`];
    response.writeHead(answer === undefined ? 403 : 200, { "content-type": "application/json" });
    response.end(JSON.stringify(answer ?? refusal));
  });
  await once(api.listen(0, "127.0.0.1"), "listening");
  return {
    endpoint: `http://127.0.0.1:${(api.address() as AddressInfo).port}/v1`,
    close: () => void api.close(),
  };
}
