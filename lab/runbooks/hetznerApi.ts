import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { HetznerCloud } from "../../simulation/hetzner/cloud";
import { protectServer } from "../../simulation/hetzner/servers";
import type { Lab } from "../lab";

/** Serves the two requests that `hybrid replace-node` sends to Hetzner, while `work` runs. */
export async function withHetznerApi<T>(
  lab: Lab,
  work: (endpoint: string) => Promise<T>,
): Promise<T> {
  const cloud = new HetznerCloud(lab.world);
  const api = createServer((request, response) => {
    const send = (status: number, body: object): void => {
      response.writeHead(status).end(JSON.stringify(body));
    };
    const [, id] =
      /^\/servers\/(\d+)(\/actions\/change_protection)?$/.exec(request.url ?? "") ?? [];
    const server = cloud.all("server").find((one) => String(one.id) === id);
    if (request.headers.authorization !== `Bearer ${lab.secrets["hybrid:hcloudToken"] ?? ""}`) {
      send(401, { error: { code: "unauthorized", message: "unable to authenticate" } });
    } else if (server === undefined) {
      send(404, { error: { code: "not_found", message: "server not found" } });
    } else if (request.method === "GET") {
      send(200, { server: { protection: server.protection } });
    } else {
      void json(request).then((protection) => {
        protectServer(cloud, server.id, protection as Parameters<typeof protectServer>[2]);
        send(201, { action: { status: "success" } });
      });
    }
  });
  await once(api.listen(0, "127.0.0.1"), "listening");
  try {
    return await work(`http://127.0.0.1:${(api.address() as AddressInfo).port}`);
  } finally {
    api.close();
  }
}
