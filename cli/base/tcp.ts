import { connect } from "node:net";

/** Why a TCP connection fails: the code of its error, or "no response". One that succeeds is closed. */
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
