import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";

const errorCodes = { 403: "AccessDenied", 404: "NoSuchKey", 429: "SlowDown", 500: "InternalError" };

/** `nothing` closes the connection without an answer, and `half` after a part of the answer. */
export const answers = [403, 404, 429, 500, "nothing", "half"] as const;

/** `silence` keeps the connection open, and never answers. restic and rclone wait for minutes. */
export type Answer = (typeof answers)[number] | "silence";

/** Chooses the answer to a request, such as `GET /drill/key`. Undefined passes it on. */
export type Fault = (line: string) => Answer | undefined;

/** Stands before an S3 server, and fails the requests that a drill chooses. */
export class FaultyProxy {
  /** The bytes of all answers so far. */
  public downloaded = 0;
  /** Before each request. */
  public delayMilliseconds = 0;
  #fault: Fault = () => undefined;
  readonly #unanswered: ServerResponse[] = [];

  public constructor(
    public readonly port: number,
    private readonly serverPort: number,
  ) {
    createServer({ requestTimeout: 0, keepAliveTimeout: 0 }, (incoming, response) => {
      if (this.delayMilliseconds === 0) this.#answer(incoming, response);
      else
        setTimeout(() => {
          this.#answer(incoming, response);
        }, this.delayMilliseconds);
    }).listen(port, "127.0.0.1");
  }

  public async during<T>(fault: Fault, work: () => Promise<T>): Promise<T> {
    this.#fault = fault;
    try {
      return await work();
    } finally {
      this.#fault = () => undefined;
      for (const response of this.#unanswered.splice(0)) response.destroy();
    }
  }

  #answer(incoming: IncomingMessage, response: ServerResponse): void {
    const { method, url: path, headers } = incoming;
    const answer = this.#fault(`${method} ${path}`);
    if (answer === "nothing") return void response.destroy();
    if (answer === "silence") return void this.#unanswered.push(response);
    if (typeof answer === "number") {
      const body = `<Error><Code>${errorCodes[answer]}</Code><Message>planted fault</Message></Error>`;
      incoming.resume().on("end", () => response.writeHead(answer).end(body));
      return;
    }
    const target = { host: "127.0.0.1", port: this.serverPort, method, path, headers };
    const forwarded = request({ ...target, agent: false }, (result) => {
      response.writeHead(result.statusCode ?? 502, result.headers);
      result.on("data", (chunk: Buffer) => (this.downloaded += chunk.length));
      if (answer === undefined) return void result.pipe(response);
      void result.toArray().then((chunks: Buffer[]) => {
        const body = Buffer.concat(chunks);
        response.write(body.subarray(0, body.length >> 1), () => response.destroy());
      });
    });
    incoming.on("error", () => forwarded.destroy());
    incoming.pipe(forwarded.on("error", () => response.destroy()));
  }
}
