import { EventEmitter, once } from "node:events";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { type Call, host, open, ports } from "./client";
import type { ProxyDrill } from "./proxyDrill";
import { bearer, keys } from "./stage";

const streamed = (path: string): Call => ({
  method: "POST",
  path,
  headers: bearer(keys.alice),
  body: JSON.stringify({ stream: true }),
});

export const streaming: ProxyDrill = {
  name: "streaming",
  description: "the client receives each token before the model server writes the next one",
  run: async (context) => {
    const { modelServer } = context.stage;
    const steps = new EventEmitter();
    modelServer.words = async function* () {
      for (let index = 0; index < 5; index++) {
        yield "word ";
        await once(steps, "read");
      }
    };
    // The content types of OpenAI and of Ollama.
    for (const path of ["/v1/chat/completions", "/api/chat"]) {
      await context.step(path, async () => {
        let words = 0;
        for await (const part of await open(streamed(path))) {
          words += String(part).split("word").length - 1;
          steps.emit("read");
        }
        context.check("tokens", words, 5);
      });
    }
  },
};

export const abandoned: ProxyDrill = {
  name: "abandoned request",
  description: "when a client disconnects, the model server stops its work",
  run: async (context) => {
    const { modelServer } = context.stage;
    const disconnect = async (hasStarted: () => boolean): Promise<void> => {
      const client = new AbortController();
      const before = modelServer.received.length;
      const response = open({ ...streamed("/api/chat"), signal: client.signal });
      response.then((body) => body.on("error", () => undefined).resume()).catch(() => undefined);
      await context.eventually(
        "the model server works",
        true,
        () => modelServer.received.length > before && hasStarted(),
      );
      client.abort();
      await context.eventually("it stops", true, () => modelServer.received.at(-1)?.isAbandoned);
    };
    await context.step("before the first token", async () => {
      modelServer.words = async function* () {
        await once(new EventEmitter(), "never");
        yield "";
      };
      await disconnect(() => true);
    });
    await context.step("during the answer", async () => {
      let words = 0;
      modelServer.words = async function* () {
        for (; ; words++) {
          yield "word ";
          await sleep(20);
        }
      };
      await disconnect(() => words > 10);
    });
  },
};

export const stalled: ProxyDrill = {
  name: "stalled clients",
  description: "the proxy disconnects clients that do not complete a request, and serves others",
  options: { clientSeconds: 3 },
  run: async (context) => {
    const head = "POST /api/chat HTTP/1.1\r\nHost: x\r\n";
    const rest = `Authorization: Bearer ${keys.alice}\r\nContent-Length: 100\r\n\r\n{`;
    const sockets = [head, head + rest].map((text) => {
      const socket = connect(ports.proxy, host).on("error", () => undefined);
      socket.resume().write(text);
      return socket;
    });
    const models = { path: "/v1/models", headers: bearer(keys.bob) };
    context.check("another client", await context.stage.send(models), "200 GET /v1/models");
    await context.eventually("connections are closed", [true, true], () =>
      sockets.map(({ closed }) => closed),
    );
  },
};
