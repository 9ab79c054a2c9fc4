import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { Readable } from "node:stream";
import { host, ports } from "./client";

/** A request as the model server received it. */
export interface Received {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingMessage["headers"];
  readonly body: string;
  /** Whether the client disconnected before the answer was complete. */
  isAbandoned: boolean;
}

const content = [{ type: "output_text", text: "word word", annotations: [] }];
const documents: Readonly<Record<string, unknown>> = {
  "/v1/models": { object: "list", data: [{ id: "qwen3:14b", object: "model" }] },
  "/v1/responses": {
    object: "response",
    output: [{ type: "message", role: "assistant", content }],
  },
};

/** One word of a streamed answer, in the format of OpenAI or of Ollama. */
const partOf = (url: string, word: string): string =>
  url.startsWith("/v1/")
    ? `data: ${JSON.stringify({ choices: [{ index: 0, delta: { content: word } }] })}\n\n`
    : `${JSON.stringify({ response: word, done: false })}\n`;

export const twoWords = (): AsyncIterable<string> => Readable.from(["word ", "word "]);

/** A stub of Ollama that records the requests it receives. */
export class ModelServer {
  public readonly received: Received[] = [];
  /** The words of a streamed answer. A scenario replaces them to control their timing. */
  public words: () => AsyncIterable<string> = twoWords;
  /** If set, it answers `/api/chat` and `/api/embed`, with which the proxy asks whether a prompt fits. */
  public replyToProbe: ((body: string) => { status: number; body: string }) | undefined;
  #server: Server | undefined;

  public async start(): Promise<void> {
    this.#server = createServer((request, response) => {
      void this.#answer(request, response).catch(() => response.destroy());
    }).listen(ports.modelServer, host);
    await once(this.#server, "listening");
  }

  public async stop(): Promise<void> {
    const closed = this.#server && once(this.#server, "close");
    this.#server?.close();
    this.#server?.closeAllConnections();
    await closed;
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = "", url = "", headers } = request;
    let body = "";
    for await (const part of request.setEncoding("utf8")) body += part as string;
    const received = { method, url, headers, body, isAbandoned: false };
    this.received.push(received);
    response.on("close", () => (received.isAbandoned = !response.writableFinished));
    const reply = ["/api/chat", "/api/embed"].includes(url) ? this.replyToProbe?.(body) : undefined;
    if (reply !== undefined) return void response.writeHead(reply.status).end(reply.body);
    // Ollama allows some origins by itself.
    response.setHeader("Access-Control-Allow-Origin", "*");
    if (!body.includes('"stream":true')) {
      response.setHeader("Content-Type", "application/json");
      response.end(method === "HEAD" ? undefined : JSON.stringify(documents[url] ?? {}));
      return;
    }
    const isOpenAi = url.startsWith("/v1/");
    response.setHeader("Content-Type", isOpenAi ? "text/event-stream" : "application/x-ndjson");
    for await (const word of this.words()) {
      if (response.closed) return;
      response.write(partOf(url, word));
    }
    response.end(isOpenAi ? "data: [DONE]\n\n" : undefined);
  }
}
