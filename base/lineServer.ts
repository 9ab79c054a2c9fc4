import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { messageOf } from "./messageOf";

/* Lets a command serve the processes that it starts. A request and its answer are one line each. */

export interface LineServer extends Disposable {
  readonly port: number;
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
  const serve = async (socket: Socket): Promise<void> => {
    sockets.add(socket);
    const closed = new Promise((resolve) => socket.on("close", resolve).on("error", resolve));
    void closed.then(() => sockets.delete(socket));
    const request = await firstLine(socket);
    if (request !== undefined) socket.write(`${await answer(request, closed)}\n`);
  };
  const server = createServer((socket) => {
    serve(socket).catch((error: unknown) => socket.end(`${messageOf(error)}\n`));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    port: (server.address() as AddressInfo).port,
    [Symbol.dispose]: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

/** The answer of `serveLines`; undefined if the server has ended. */
export async function requestLine(port: number, request: string): Promise<string | undefined> {
  const socket = connect(port, "127.0.0.1");
  socket.write(`${request}\n`);
  const answer = await firstLine(socket);
  socket.destroy();
  return answer;
}
