import { once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { messageOf } from "../../base/messageOf";
import { providers } from "../../simulation/plugins/providers";
import { startPlugin } from "../../simulation/plugins/serve";
import { transitServer } from "./transit";

/*
 * One process with the simulated plugins of all engine tests: a plugin's start costs more than its work. Each
 * connection sends the arguments of a plugin, and gets the port of a new provider, which ends with the connection.
 * The process also serves the secrets provider of `transit.ts`.
 */

async function serve(socket: Socket): Promise<void> {
  const closed = new Promise((resolve) => socket.on("close", resolve).on("error", resolve));
  const lines = createInterface({ input: socket }).on("error", () => undefined);
  const [line] = (await once(lines, "line")) as [string];
  const { port, stop } = await startPlugin(providers, JSON.parse(line) as string[]);
  socket.write(`${port}\n`);
  await closed;
  stop();
}

const host = createServer((socket) => {
  // The engine prints what it gets in place of a port.
  serve(socket).catch((error: unknown) => socket.end(`${messageOf(error)}\n`));
});

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

void Promise.all([host, transitServer()].map(listen)).then((ports) => process.send?.(ports));

process.on("disconnect", () => process.exit(0));
