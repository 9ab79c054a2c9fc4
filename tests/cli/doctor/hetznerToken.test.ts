import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { hetznerAt } from "../../support/runHybrid";

interface Reply {
  readonly status: number;
  readonly body: string;
}

const errorReply = (status: number, code: string): Reply => ({
  status,
  body: JSON.stringify({ error: { code, message: code } }),
});

let reply: Reply;
let server: Server;

/** GET requests succeed. All others get `reply`. */
beforeAll(async () => {
  server = createServer((request, response) => {
    const { status, body } =
      request.method === "GET" ? { status: 200, body: '{"servers":[]}' } : reply;
    request.resume();
    response.writeHead(status).end(body);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
});

afterAll(() => {
  server.close();
  server.closeAllConnections();
});

const permissions = () =>
  hetznerAt(`http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`, "token").permissions();

describe("the permissions of a Hetzner token", () => {
  it.each([
    [errorReply(403, "token_readonly"), "read"],
    [errorReply(404, "not_found"), "read and write"],
    [errorReply(422, "invalid_input"), "read and write"],
  ])("for the response %j to an update of a missing server are %s", async (answer, wanted) => {
    reply = answer;
    await expect(permissions()).resolves.toBe(wanted);
  });

  it.each([
    [errorReply(403, "forbidden"), "does not show the permissions: forbidden"],
    [errorReply(429, "rate_limit_exceeded"), "does not show the permissions: rate_limit_exceeded"],
    [{ status: 404, body: "{}" }, "does not show the permissions: 404"],
    [{ status: 404, body: "404 page not found" }, "returned HTTP 404 and a body that is not JSON"],
    [{ status: 200, body: "{}" }, "does not show the permissions: HTTP 200"],
  ])("are unknown for the response %j", async (answer, why) => {
    reply = answer;
    await expect(permissions()).rejects.toThrow(why);
  });
});
