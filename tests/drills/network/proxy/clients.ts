import OpenAI from "openai";
import { ask, type Call, host, open, ports } from "./client";
import type { ProxyDrill } from "./proxyDrill";
import { bearer, keys } from "./stage";

const models = (key: string): Call => ({ path: "/v1/models", headers: bearer(key) });

/** The library with a key, and without further settings. */
const library = (apiKey: string): OpenAI =>
  new OpenAI({ apiKey, baseURL: `http://${host}:${ports.proxy}/v1`, maxRetries: 0 });

/** The error that the library makes of a response. */
async function errorOf(request: Promise<unknown>): Promise<readonly unknown[]> {
  const error = await request.then(() => undefined).catch((reason: unknown) => reason);
  if (!(error instanceof OpenAI.APIError)) throw new Error(`not an API error: ${String(error)}`);
  return [error.constructor.name, error.code];
}

export const openAi: ProxyDrill = {
  name: "openai",
  description: "OpenAI's client library works without changes and recognizes errors",
  run: async (context) => {
    const { modelServer } = context.stage;
    const alice = library(keys.alice);
    const model = "qwen3:14b";
    await context.step("requests", async () => {
      const { data } = await alice.models.list();
      context.check("model", data[0]?.id, model);
      const response = await alice.responses.create({ model, input: "Hello" });
      context.check("response", response.output_text, "word word");
      const messages = [{ role: "user" as const, content: "Hello" }];
      const chat = await alice.chat.completions.create({ model, messages, stream: true });
      let text = "";
      for await (const { choices } of chat) text += choices[0]?.delta.content ?? "";
      context.check("streamed chat", text, "word word ");
    });
    await context.step("errors", async () => {
      const invalidKey = await errorOf(library(keys.unknown).models.list());
      context.check("unknown key", invalidKey, ["AuthenticationError", "invalid_api_key"]);
      context.check("unknown path", await errorOf(alice.files.list()), [
        "NotFoundError",
        "not_found",
      ]);
    });
    await context.step("the model server is down", async () => {
      await modelServer.stop();
      const unavailable = await errorOf(alice.models.list());
      context.check("request", unavailable, ["InternalServerError", "model_server_unavailable"]);
      context.check("readiness", await context.stage.send({ path: "/readyz" }), "502");
      context.check("health of the proxy", await context.stage.send({ path: "/healthz" }), "200");
      await modelServer.start();
      const again = await context.stage.send(models(keys.alice));
      context.check("request after it has started", again, "200 GET /v1/models");
    });
  },
};

const page = "https://page.example";

export const origins: ProxyDrill = {
  name: "origins",
  description: "only pages of the configured origins can read answers",
  options: { origins: [page] },
  run: async (context) => {
    for (const [origin, allowed, preflight] of [
      [page, page, 204],
      ["https://other.example", undefined, 401],
    ] as const) {
      const request = async (call: Partial<Call>): Promise<readonly unknown[]> => {
        const headers = { ...call.headers, Origin: origin };
        const reply = await ask({ path: "/v1/models", ...call, headers });
        return [reply.status, reply.headers["access-control-allow-origin"]];
      };
      await context.step(origin, async () => {
        context.check("valid key", await request(models(keys.alice)), [200, allowed]);
        context.check("no key", await request({}), [401, allowed]);
        context.check("preflight", await request({ method: "OPTIONS" }), [preflight, allowed]);
      });
    }
  },
};

export const limits: ProxyDrill = {
  name: "limits",
  description: "a client above its limits gets 429; other clients are not affected",
  // One request a minute: a slow machine does not change the result.
  options: { limits: { requestsPerMinute: 1, burst: 9, concurrent: 3 } },
  run: async (context) => {
    const { stage } = context;
    await context.step("concurrent requests", async () => {
      stage.modelServer.words = async function* () {
        yield "word ";
        await new Promise(() => undefined);
      };
      const chat = { ...models(keys.alice), method: "POST", path: "/api/chat" };
      const body = JSON.stringify({ stream: true });
      const running = await Promise.all([1, 2, 3].map(() => open({ ...chat, body })));
      context.check("a fourth request", await stage.send(models(keys.alice)), "429");
      context.check("another client", await stage.send(models(keys.bob)), "200 GET /v1/models");
      for (const response of running) response.on("error", () => undefined).destroy();
      await context.eventually("after they have ended", "200 GET /v1/models", () =>
        stage.send(models(keys.alice)),
      );
    });
    await context.step("requests per minute", async () => {
      const statuses = [];
      for (let index = 0; index < 12; index++) {
        statuses.push(await stage.send(models(keys.operator)));
      }
      context.check(
        "the first ones",
        new Set(statuses.slice(0, 10)),
        new Set(["200 GET /v1/models"]),
      );
      context.check("above the limit", statuses.includes("429"), true);
      const { headers } = await ask(models(keys.operator));
      context.check("time of the next attempt", headers["retry-after"], "1");
      context.check("another client", await stage.send(models(keys.bob)), "200 GET /v1/models");
    });
  },
};
