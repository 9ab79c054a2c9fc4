import { connect, type Socket } from "node:net";

/** Connects a client to a server. If that closes first, `pipeline` would discard what a slow client has not read yet. */
export function relay(client: Socket, port: number, host: string): void {
  const server = connect(port, host).on("error", () => client.destroy());
  client.on("error", () => undefined).on("close", () => server.destroy());
  client.pipe(server).pipe(client);
}
