import { errorBody, promptTooLong } from "../../../../components/gpuInference/proxy/errors";
import { ask, type Call } from "./client";
import type { ProxyDrill } from "./proxyDrill";
import { bearer, keys } from "./stage";

/* The drill `models` has each route with the real Ollama. */

const origin = "https://chat.example.org";
const content = "Grüße 😀 ".repeat(100);
const post = (path: string, body: object): Call => ({
  method: "POST",
  path,
  headers: { ...bearer(keys.alice), Origin: origin },
  body: JSON.stringify({ model: "qwen3:14b", ...body }, undefined, 1),
});
const chat = (text = content): Call =>
  post("/v1/chat/completions", { messages: [{ role: "user", content: text }] });

/** In the words of Ollama, and of the llama-server behind it. */
const refusals = [
  "the input length exceeds the context length",
  "request (9000 tokens) exceeds the available context size (8192 tokens), try increasing it",
];
const [probe, forwarded] = ["POST /api/chat", "POST /v1/chat/completions"];

export const prompts: ProxyDrill = {
  name: "long prompts",
  description: "the proxy asks whether a prompt fits, and forwards the request unchanged",
  options: { origins: [origin] },
  run: async (context) => {
    const { stage } = context;
    const { modelServer } = stage;
    const lastBody = (offset = -1): string => modelServer.received.at(offset)?.body ?? "";
    await context.step("the prompt fits", async () => {
      // As Ollama renders a chat whose messages all fit.
      modelServer.replyToProbe = (body) => ({ status: 200, body });
      context.check("a short one", await stage.send(chat("Why?")), `200 ${forwarded}`);
      context.check("a longer one", await stage.send(chat()), `200 ${probe} ${forwarded}`);
      context.check("the forwarded body", lastBody() === chat().body, true);
      const [name, parameters] = ["search", { type: "object" }];
      const tools = [{ name, input_schema: parameters }];
      await stage.send(post("/v1/messages", { messages: [{ role: "user", content }], tools }));
      context.check(
        "Anthropic's tools in the probe",
        (JSON.parse(lastBody(-2)) as { tools: unknown }).tools,
        [{ type: "function", function: { name, parameters } }],
      );
      const unchecked = chat("x".repeat(6 * 1_048_576));
      context.check("a request of 6 MiB", await stage.send(unchecked), `200 ${forwarded}`);
    });
    await context.step("the model server refuses the probe", async () => {
      for (const error of refusals) {
        modelServer.replyToProbe = () => ({ status: 400, body: JSON.stringify({ error }) });
        const { status, headers, text } = await ask(chat());
        context.check(
          error,
          [status, text, headers["content-type"], headers["access-control-allow-origin"]],
          [400, errorBody(promptTooLong), "application/json", origin],
        );
        context.check("the last request", modelServer.received.at(-1)?.url, "/api/chat");
      }
      const { text } = await ask(post("/v1/embeddings", { input: content }));
      context.check("the fix for an embedding", text.includes("Fix: send smaller") || text, true);
      modelServer.replyToProbe = () => ({ status: 404, body: '{"error":"model not found"}' });
      context.check(
        "for another reason, the request gets its own answer",
        await stage.send(chat()),
        `200 ${probe} ${probe} ${forwarded}`,
      );
    });
    context.check("the path of probes", await stage.send(post("/probe/api/pull", {})), "404");
    modelServer.replyToProbe = undefined;
  },
};
