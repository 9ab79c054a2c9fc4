import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import type { Collection, Store } from "../../../../simulation/store";

/** The schematics that the Image Factory knows, by id. */
export const registeredSchematics = (store: Store): Collection<string> =>
  store.collection("registered schematic");

/** Serves `POST /schematics`. The id is that of the real factory only for a document in its canonical form. */
export async function serveImageFactory(
  store: Store,
): Promise<{ readonly url: string; readonly close: () => void }> {
  const server = createServer((request, response) => {
    void text(request).then((schematic) => {
      if (request.method !== "POST" || request.url !== "/schematics") {
        return response.writeHead(404).end();
      }
      const id = createHash("sha256").update(schematic).digest("hex");
      registeredSchematics(store).put(id, schematic);
      return response.writeHead(201).end(JSON.stringify({ id, schematic }));
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    close: () => void server.close(),
  };
}
