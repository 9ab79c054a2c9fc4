import { hash, randomUUID } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { messageOf } from "./messageOf";

/*
 * Lets a command serve the processes that it starts. A request and its answer are one line each. Each user of the
 * machine can connect, so the line of a request starts with the server's address and a space.
 */

export interface LineServer extends Disposable {
  /** `<port>:<random key>`. Pass it in the environment, because other users can read arguments. */
  readonly address: string;
}

/** @param closed resolves at the end of the connection */
type Answer = (request: string, closed: Promise<unknown>) => Promise<string>;

/** Undefined if the connection ends without a line. */
const firstLine = (socket: Socket): Promise<string | undefined> =>
  new Promise((resolve) => {
    const end = (): void => {
      resolve(undefined);
    };
    createInterface({ input: socket }).on("line", resolve).on("close", end).on("error", end);
  });

/** Listens on a free port of 127.0.0.1. The message of an error takes the place of the answer. */
export async function serveLines(answer: Answer): Promise<LineServer> {
  const sockets = new Set<Socket>();
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  const address = `${(server.address() as AddressInfo).port}:${randomUUID()}`;
  const serve = async (socket: Socket): Promise<void> => {
    sockets.add(socket);
    const closed = new Promise((resolve) => socket.on("close", resolve).on("error", resolve));
    void closed.then(() => sockets.delete(socket));
    const line = await firstLine(socket);
    if (line === undefined) return;
    // The time of the comparison must not depend on the key.
    if (hash("sha256", line.slice(0, address.length)) !== hash("sha256", address))
      throw new Error("the request lacks the server's key");
    socket.write(`${await answer(line.slice(address.length + 1), closed)}\n`);
  };
  server.on("connection", (socket) => {
    serve(socket).catch((error: unknown) => socket.end(`${messageOf(error)}\n`));
  });
  return {
    address,
    [Symbol.dispose]: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

/** The answer of `serveLines`; undefined if the server has ended. */
export async function requestLine(address: string, request: string): Promise<string | undefined> {
  const socket = connect(Number(address.split(":")[0]), "127.0.0.1");
  socket.write(`${address} ${request}\n`);
  const answer = await firstLine(socket);
  socket.destroy();
  return answer;
}
