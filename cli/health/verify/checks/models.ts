import * as names from "../../../../components/gpuInference/names";
import { keyDirectories, minKeyLength } from "../../../../components/gpuInference/proxy/keyScript";
import { directories } from "../../../../components/gpuInference/proxyFiles";
import { FixableError } from "../../../../base/fixableError";
import { type Json, numberAt, objectsAt, textAt } from "../../../../base/json";
import { type Finding, ok } from "../../checks/check";
import { safeMessage } from "../../pods/podText";
import { noGpu } from "../../status/models";
import type { ClusterCheck, VerifyContext } from "../check";
import { failed, notChecked } from "../diagnosis";
import { textsAt } from "../../../base/textsAt";

const server = ["-n", names.inferenceNamespace, `deploy/${names.inferenceName}`];
/** Runs beside the proxy, so no key leaves the pod. The image of nginx has curl, and that of Caddy has wget. */
const request = `key=$(awk 'length($1) >= ${minKeyLength} && !/sha256:/ { print $1; exit }' ${directories.keys}/${keyDirectories.client}/* 2>/dev/null)
port=${names.proxyPort}; [ -n "$key" ] || { port=${names.modelServerPort}; echo 'no key' >&2; }
client='curl -sS --fail-with-body' data=-d; command -v curl >/dev/null || client='wget -qO-' data=--post-data
$client --header "x-api-key: $key" \${2:+$data "$2"} "http://127.0.0.1:$port/api/$1"`;

class RequestError extends FixableError {}

async function askModel({
  sandbox,
  settings,
  interruption: signal,
}: VerifyContext): Promise<readonly Finding[]> {
  let way = "through the proxy";
  const ask = async (path: string, body?: object): Promise<Json> => {
    const command = ["sh", "-c", request, "sh", path, body ? JSON.stringify(body) : ""];
    const args = ["exec", ...server, "-c", "proxy", "--", ...command];
    const options = {
      signal,
      interrupts: "nobody",
      timeoutSeconds: sandbox.timeoutSeconds,
    } as const;
    const { code, stdout, stderr } = await sandbox.context.cluster.kubectl(args, options);
    if (stderr.includes("no key")) way = "without the proxy, which has no unhashed key";
    if (code === 0) return JSON.parse(stdout) as Json;
    const [, refusal] = /^(?:curl|wget): (.*)/m.exec(stderr) ?? [];
    if (refusal) throw new RequestError(`/api/${path}: ${safeMessage(stdout || refusal, [])}`);
    throw new Error(
      `/api/${path}: ${stderr.replace("no key", "").trim() || "no response in time"}`,
    );
  };
  const list = async (path: string): Promise<readonly Json[]> =>
    objectsAt(await ask(path), "models");
  const stored = (await list("tags")).toSorted((a, b) => numberAt(a, "size") - numberAt(b, "size"));
  const named =
    (name: string) =>
    (model: Json): boolean =>
      names.listedName(textAt(model, "name")) === names.listedName(name);
  const download = { cause: "its download runs or has failed", fix: "hybrid status" };
  const absent = settings.inference.models
    .filter(({ name }) => !stored.some(named(name)))
    .map(({ name }) => failed(name, "is not on the server", download));
  const model = textAt((await list("ps"))[0] ?? stored[0], "name");
  if (!model) return [...absent, notChecked("GPU", "the server has no model", "hybrid status")];
  const embeds = textsAt(await ask("show", { model }), "capabilities").includes("embedding");
  const body = { model, ...(settings.inference.keepAliveMinutes === 0 && { keep_alive: "30s" }) };
  if (embeds) await ask("embed", { ...body, input: "Hi" });
  else await ask("generate", { ...body, prompt: "Hi", stream: false, options: { num_predict: 1 } });
  const loaded = (await list("ps")).find(named(model));
  if (loaded === undefined) throw new Error(`${model} has answered, but is no longer loaded`);
  const percent = Math.floor((100 * numberAt(loaded, "size_vram")) / numberAt(loaded, "size"));
  const seen = `answers ${way}, and ${percent} % of it is on the GPU`;
  const fix = "choose a smaller model, or lower contextTokens of hybrid:inference";
  const why =
    percent > 0 ? { cause: "it does not fit the GPU", fix } : { ...noGpu, fix: noGpu.next };
  return [...absent, percent >= 100 ? ok(model, seen) : failed(model, seen, why)];
}

export const models: ClusterCheck = {
  title: "asking a language model",
  lacking: ({ inference }) => (inference.hostname ? undefined : ["models", "the stack has none"]),
  run: (context) =>
    askModel(context).catch((error: unknown) => {
      if (!(error instanceof RequestError)) throw error;
      const cause = "Ollama does not run or cannot load the model, or the proxy refuses the key";
      const fix = `kubectl logs ${server.join(" ")} -c ollama`;
      return [failed("model server", error.message, { cause, fix })];
    }),
};
