import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";
import { archiveServer } from "../../../../../platform/features/postgres/backups";

const errorCodes = {
  403: "AccessDenied",
  404: "NoSuchKey",
  429: "SlowDown",
  500: "InternalError",
  503: "ServiceUnavailable",
};

/** `nothing` closes the connection without an answer, and `half` after a part of the answer. */
export const answers = [403, 404, 429, 500, "nothing", "half"] as const;

/** `silence` keeps the connection open, and never answers. restic and rclone wait for minutes. */
export type Answer = (typeof answers)[number] | 503 | "silence";

/** Chooses the answer to a request, such as `GET /drill/key`. Undefined passes it on. */
export type Fault = (line: string, userAgent: string) => Answer | undefined;

/** Whether a request is Barman's, or that of its archive server, and not that of a command. */
export const isOfBarman = (userAgent: string): boolean =>
  userAgent.includes("Boto") || userAgent === archiveServer.userAgent;

/** Fails Barman's reads of the WAL in a folder, from its download of one segment on. @param download 1 for the first */
export function replayFault(folder: string, download: number, answer: Answer): Fault {
  const downloads = new Set<string>();
  return (line, userAgent) => {
    const isRead = /^(GET|HEAD)/.test(line) && decodeURIComponent(line).includes(`/${folder}/wals`);
    if (!isRead || !isOfBarman(userAgent)) return undefined;
    if (/^GET .*\/\w{24}\.gz\b/.test(line)) downloads.add(line);
    return downloads.size >= download ? answer : undefined;
  };
}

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
    private readonly hosts = { own: "127.0.0.1", server: "127.0.0.1" },
  ) {
    createServer({ requestTimeout: 0, keepAliveTimeout: 0 }, (incoming, response) => {
      if (this.delayMilliseconds === 0) this.#answer(incoming, response);
      else
        setTimeout(() => {
          this.#answer(incoming, response);
        }, this.delayMilliseconds);
    }).listen(port, hosts.own);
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
    const { method, url: path } = incoming;
    // The server would refuse a client whose clock a drill has set ahead.
    const { "x-amz-date": _date, ...headers } = incoming.headers;
    const answer = this.#fault(`${method} ${path}`, headers["user-agent"] ?? "");
    if (answer === "nothing") return void response.destroy();
    if (answer === "silence") return void this.#unanswered.push(response);
    if (typeof answer === "number") {
      const body = `<Error><Code>${errorCodes[answer]}</Code><Message>planted fault</Message></Error>`;
      incoming.resume().on("end", () => response.writeHead(answer).end(body));
      return;
    }
    const target = { host: this.hosts.server, port: this.serverPort, method, path, headers };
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
