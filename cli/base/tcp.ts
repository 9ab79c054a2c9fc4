import { connect } from "node:net";

/** Tries a TCP connection, and closes it. @returns why it has failed: the code of the error, or "no response" */
export const tcpError = (
  host: string,
  port: number,
  milliseconds: number,
): Promise<string | undefined> =>
  new Promise((resolve) => {
    const socket = connect({ host, port, timeout: milliseconds });
    const finish = (reason?: string): void => {
      socket.destroy();
      resolve(reason);
    };
    socket.on("connect", finish);
    socket.on("timeout", () => {
      finish("no response");
    });
    socket.on("error", (error: NodeJS.ErrnoException) => {
      finish(error.code ?? error.message);
    });
  });
