import {
  inferenceNamespace,
  keySecrets,
  modelServerPort,
} from "../../../../components/gpuInference/names";
import { numberAt, textAt } from "../../../../base/json";
import { addressOf, type Context, shellOf } from "../../grounds/realNode/pods/podDrill";
import { vault } from "../../grounds/realNode/ready-made/deployment";
import { bearer, Visitor } from "../../grounds/realNode/ready-made/visitor";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import type { Drill } from "../../harness/drill";
import { model, modelHost, withModelServer } from "../ready-made/modelServer";

/* The context has 1,024 tokens, and each word is one token. */

const words = (count: number): string => "word ".repeat(count);
const [fitting, tooLong] = [words(100), words(1_100)];
const user = (content: unknown) => ({ role: "user", content });
const ok = { role: "assistant", content: "ok" };
const native = { stream: false, options: { num_predict: 1 } };
const refused = "400 context_length_exceeded";

/** The body of each chat route. */
const chats: Readonly<Record<string, (messages: readonly object[]) => object>> = {
  "/v1/chat/completions": (messages) => ({ messages, max_tokens: 1 }),
  "/v1/responses": (input) => ({ input, max_output_tokens: 1 }),
  "/v1/messages": (messages) => ({ messages, max_tokens: 1 }),
  "/api/chat": (messages) => ({ messages, ...native }),
};

/** The body of each route that takes one text. */
const texts: Readonly<Record<string, (text: string) => object>> = {
  "/v1/completions": (prompt) => ({ prompt, max_tokens: 1 }),
  "/v1/responses": (input) => ({ input, max_output_tokens: 1 }),
  "/api/generate": (prompt) => ({ prompt, ...native }),
  "/v1/embeddings": (text) => ({ input: [fitting, text] }),
  "/api/embed": (input) => ({ input }),
};

type Case = readonly [name: string, path: string, body: object, expected: string];

const longChat = [...Array.from({ length: 4 }, () => [user(words(600)), ok]).flat(), user("Why?")];

const cases: readonly Case[] = [
  ...Object.entries(chats).flatMap(([path, body]): Case[] => [
    ["a message that fits", path, body([user(fitting)]), "200"],
    ["a message that is too long", path, body([user(tooLong)]), refused],
    ["a document, an answer, a question", path, body([user(tooLong), ok, user("Why?")]), refused],
    ["a question in two messages", path, body([user(words(600)), user(words(600))]), refused],
    ["a chat that has outgrown the context", path, body([...longChat, ok, user(fitting)]), "200"],
  ]),
  ...Object.entries(texts).flatMap(([path, body]): Case[] => [
    ["a text that fits", path, body(fitting), "200"],
    ["a text that is too long", path, body(tooLong), refused],
  ]),
  [
    "a system prompt that is too long",
    "/v1/chat/completions",
    { messages: [{ role: "system", content: tooLong }, user("Why?")], max_tokens: 1 },
    refused,
  ],
  [
    "a system prompt that is too long",
    "/v1/messages",
    { system: [{ type: "text", text: tooLong }], messages: [user("Why?")], max_tokens: 1 },
    refused,
  ],
  [
    "the result of a tool that displaces the question",
    "/v1/chat/completions",
    { messages: [user(words(600)), ok, { role: "tool", content: words(600) }], max_tokens: 1 },
    refused,
  ],
  [
    "parts of a streamed request",
    "/v1/chat/completions",
    { messages: [user([{ type: "text", text: tooLong }])], stream: true, max_tokens: 1 },
    refused,
  ],
  [
    "a text of 2 MB",
    "/v1/chat/completions",
    { messages: [user(words(400_000))], max_tokens: 1 },
    refused,
  ],
  [
    "the client allows the cut",
    "/api/generate",
    { prompt: tooLong, truncate: true, ...native },
    "200",
  ],
  ["Ollama itself refuses", "/api/embeddings", { prompt: tooLong }, "500"],
];

/** If this fails with a new Ollama, the proxy may no longer need its check. */
async function withoutProxy(context: Context): Promise<void> {
  const inPod = shellOf(context, inferenceNamespace, "deployment/inference", "proxy");
  const body = { model, messages: [user(tooLong), ok, user("Why?")], max_tokens: 1 };
  const answer = await inPod(
    `curl -s 127.0.0.1:${modelServerPort}/v1/chat/completions -d '${JSON.stringify(body)}'`,
  );
  const read = Number(/"prompt_tokens":(\d+)/.exec(answer)?.[1]);
  context.check("Ollama alone answers without the document", read < 100, true);
}

async function run(context: Context): Promise<void> {
  await withoutProxy(context);
  const visitor = new Visitor(await addressOf(context, inferenceNamespace), modelHost);
  const headers = bearer(vault[keySecrets.client].default);
  const send = (path: string, body: object) =>
    visitor.send(path, { body: { model, ...body }, headers });
  for (const [name, path, body, expected] of cases) {
    const answer = await send(path, body);
    const code = answer.status === 400 ? ` ${textAt(answer.json(), "error", "code")}` : "";
    context.check(`${path}: ${name}`, `${answer.status}${code}`, expected);
  }
  // These ask for more than the proxy's first probe can confirm, or for another context length.
  for (const [count, options] of [
    [1_010, {}],
    [1_100, { num_ctx: 2_048 }],
  ] as const) {
    const body = { messages: [user(words(count))], ...native };
    const answer = await send("/api/chat", { ...body, options: { ...body.options, ...options } });
    const read = numberAt(answer.json(), "prompt_eval_count");
    context.check(`the model reads all of ${count} words`, read > count, true);
  }
}

export const prompts: Drill<RealNodeStage> = {
  name: "prompts",
  description: "a text that Ollama would cut is refused on each route, and a long chat goes on",
  run: (context) => withModelServer(context, () => context.step("requests", () => run(context))),
};
