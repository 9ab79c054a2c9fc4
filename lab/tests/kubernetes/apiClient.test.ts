import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { Connection } from "../../../components/shared/kubernetes/connection";
import { certificateAuthority } from "../../../tests/support/controlPlanes";
import { ApiClient } from "../../kubernetes/apiClient";

it("ends the watch of an object if the server freezes", async () => {
  const authority = await certificateAuthority(undefined, ["127.0.0.1"]);
  const { certificatePem: cert, privateKeyPem: key } = authority;
  const server = createServer({ cert, key }, ({ url }, response) => {
    if (url === "/api/v1") response.end('{"resources": [{"name": "nodes", "kind": "Node"}]}');
    else response.flushHeaders();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const client = new ApiClient(
    new Connection(`https://127.0.0.1:${port}`, { ca: cert, cert, key }),
  );
  try {
    const node = { apiVersion: "v1", kind: "Node", metadata: { name: "a" } };
    await expect(client.awaitChange(node)).rejects.toThrow("aborted");
  } finally {
    client.close();
    server.close();
  }
});
