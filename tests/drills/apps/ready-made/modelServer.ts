import { request as forward } from "node:http";
import { images } from "../../../../catalog/images";
import { runtimeClassName } from "../../../../components/gpuInference/gpuChartValues";
import { inferenceName, inferenceNamespace } from "../../../../components/gpuInference/names";
import { type Json, objectsAt, textAt } from "../../../../base/json";
import { gpuLabelKey } from "../../../../config/model/nodes/labels";
import type { Sections } from "../../../support/featureExamples";
import { settingsInput } from "../../../support/settings";
import {
  addressOf,
  becomesReady,
  type Context,
  shellOf,
} from "../../grounds/realNode/pods/podDrill";
import type { Image } from "../../grounds/realNode/images";
import { stop, vault } from "../../grounds/realNode/ready-made/deployment";
import { serveName } from "../../grounds/realNode/ready-made/publicNames";
import { Visitor } from "../../grounds/realNode/ready-made/visitor";
import { objectsIn, renderProgram } from "../../grounds/program";

/* The rendered pod of `hybrid:inference`, with Ollama on the processor and a model of 135 million parameters. */

export const modelHost = "ai.example.org";
export const model = "small:135m";

export const modelServerImages: readonly Image[] = [
  {
    name: images.modelServer,
    conda: ["ollama=0.24.0=cpu*"],
    model: [
      "HuggingFaceTB/SmolLM2-135M-Instruct",
      "12fd25f77366fa6b3b4b768ec3050bf629380bac",
      ..."config.json model.safetensors tokenizer.json tokenizer_config.json".split(" "),
    ],
    texts: {
      "/model/Modelfile": `FROM /model
TEMPLATE """{{ range .Messages }}<|im_start|>{{ .Role }}
{{ .Content }}<|im_end|>
{{ end }}<|im_start|>assistant
"""
PARAMETER num_thread 1
`,
    },
    entrypoint: ["ollama"],
  },
  { name: images.nginx, debian: ["nginx", "libnginx-mod-http-js", "curl"] },
];

/** The body of a request for a chat completion, whose answer has "Paris". */
export const question = (name: string): object => ({
  model: name,
  messages: [{ role: "user", content: "What is the capital of France?" }],
  temperature: 0,
  max_tokens: 16,
});

/** "Paris" if the answer has it, and otherwise the whole completion. */
export const answerIn = (completion: Json): Json =>
  /Paris/.exec(textAt(objectsAt(completion, "choices")[0], "message", "content"))?.[0] ??
  completion;

export function sectionsWith(names: readonly string[]): Sections {
  const models = names.map((name) => ({ name, weightsMiB: 260, cacheKiBPerToken: 23 }));
  return settingsInput({ inference: { memoryMiB: 2_048, contextTokens: 1_024, models } });
}

export async function deployModelServer(
  { stage }: Context,
  names: readonly string[] = [],
): Promise<void> {
  const rendered = (await renderProgram(sectionsWith(names))).objectsOf("inference");
  // In place of NVIDIA's device plugin and runtime.
  const capacity = JSON.stringify({ status: { capacity: { [gpuLabelKey]: "1" } } });
  await stage.kubectl("patch", "node", stage.nodes[0].name, "--subresource=status", "-p", capacity);
  const runtime = {
    apiVersion: "node.k8s.io/v1",
    kind: "RuntimeClass",
    metadata: { name: runtimeClassName },
    handler: "runc",
  };
  await stage.apply([runtime, ...objectsIn([inferenceNamespace], rendered)], vault);
}

/** Runs `work` while the model answers at its host name. A plain proxy stands in for the Gateway. */
export async function withModelServer(context: Context, work: () => Promise<void>): Promise<void> {
  await context.step("the model server starts", async () => {
    await deployModelServer(context);
    await becomesReady(context, inferenceNamespace);
    const inOllama = shellOf(context, inferenceNamespace, `deployment/${inferenceName}`, "ollama");
    const create = `ollama show ${model} >/dev/null 2>&1 || ollama create ${model} -f /model/Modelfile 2>&1 | tail -c 200`;
    await inOllama(create);
    context.check("its model", await inOllama(`ollama list | grep -o '^${model}'`), model);
  });
  const host = await addressOf(context, inferenceNamespace, inferenceName);
  const stranger = new Visitor(host, modelHost);
  await context.eventually("a stranger asks its proxy", 401, () =>
    stranger.statusOf("/v1/chat/completions", { body: question(model) }),
  );
  const close = await serveName(context.stage.authority, modelHost, (request, response) => {
    const { url: path, method, headers } = request;
    const upstream = forward({ host, path, method, headers, agent: false }, (answer) => {
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
    });
    request.pipe(upstream.on("error", () => response.destroy()));
  });
  try {
    await work();
  } finally {
    close();
  }
  await stop(context, inferenceName);
}
