import { z } from "zod";
import { dnsName } from "./values/formats";

/** A model of Ollama's library with its memory requirements; see docs/features/inference.md. */
const model = z.strictObject({
  name: z
    .string()
    .regex(
      /^[a-z0-9][a-z0-9._-]*(\/[a-z0-9][a-z0-9._-]*)*:(?!latest$)[a-z0-9][a-z0-9._-]*$/i,
      "a model with a tag other than 'latest', such as 'qwen3:14b'",
    )
    .describe("Name and tag in Ollama's library, such as `qwen3:14b`."),
  weightsMiB: z
    .int()
    .min(1)
    .max(4_194_304)
    .describe("Size of the weights, on disk and in GPU memory."),
  cacheKiBPerToken: z
    .number()
    .min(0)
    .max(65_536)
    .describe(
      "GPU memory for one token of context: layers x key and value heads x head size x 4 bytes. 0 for embedding models.",
    ),
});

/** Limits for each client. */
const limits = z.strictObject({
  requestsPerMinute: z
    .int()
    .min(1)
    .max(6_000_000)
    .default(120)
    .describe("Average request rate of one client."),
  burst: z
    .int()
    .min(0)
    .max(100_000)
    .default(30)
    .describe("Requests above the average rate that are accepted without delay."),
  concurrent: z.int().min(1).max(10_000).default(4).describe("Parallel requests of one client."),
});

const commonSettings = {
  requestMiB: z
    .int()
    .min(1)
    .max(1_024)
    .default(32)
    .describe("Maximum size of a request. Model uploads by an administrator have no limit."),
  silenceSeconds: z
    .int()
    .min(10)
    .max(1_800)
    .default(600)
    .describe("Timeout between two parts of a response. Loading a model takes minutes."),
  origins: z
    .array(
      z
        .string()
        .regex(
          /^https?:\/\/[a-z0-9]([a-z0-9.-]*[a-z0-9])?(:[0-9]{1,5})?$/,
          "an origin, such as 'https://chat.example.org'",
        ),
    )
    .default([])
    .describe("Allowed CORS origins, such as `https://chat.example.org`. Default: CORS is off."),
};

/** The proxy that authenticates clients. */
const proxy = z.discriminatedUnion("kind", [
  z.strictObject({
    kind: z.literal("nginx").describe("nginx authenticates API keys and limits each client."),
    limits: limits.prefault({}).describe("Limits of each client."),
    ...commonSettings,
  }),
  z.strictObject({
    kind: z
      .literal("caddy")
      .describe(
        "Caddy authenticates API keys. It cannot limit clients, which `limits` must state.",
      ),
    limits: z
      .literal("none", {
        error: "'none', because Caddy cannot limit clients (kind 'nginx' can)",
      })
      .describe("Limits of each client."),
    requestSeconds: z
      .int()
      .min(10)
      .max(86_400)
      .default(300)
      .describe("Timeout for receiving a whole request, including model uploads."),
    ...commonSettings,
  }),
  z.strictObject({
    kind: z
      .literal("oauth2-proxy")
      .describe("oauth2-proxy authenticates users through an identity provider, without API keys."),
    issuerUrl: z
      .url({ protocol: /^https$/, error: "an https:// URL" })
      .optional()
      .describe("OpenID Connect issuer URL. Default: the provider of `hybrid:login`."),
    clientId: z
      .string()
      .min(1)
      .optional()
      .describe("Client id of the proxy at the identity provider. Required with `issuerUrl`."),
    adminGroup: z
      .string()
      .regex(/^[A-Za-z0-9 ._:/@-]+$/, "the name of a group such as 'admins'")
      .optional()
      .describe(
        "Group whose members can manage models, from the claim `groups`. Required with `issuerUrl`. Default: the administrators of `hybrid:login`.",
      ),
    limits: limits.prefault({}).describe("Limits of each client."),
    ...commonSettings,
  }),
]);

/** Language models on the home GPU. */
export const inferenceSchema = z.strictObject({
  hostname: dnsName
    .optional()
    .describe(
      "Host name of the model API, one of `gateway.hostnames`. Without it, the model server is not installed.",
    ),
  gpuStack: z
    .enum(["device-plugin", "gpu-operator"])
    .default("device-plugin")
    .describe(
      "How Kubernetes detects the GPU: with NVIDIA's device plugin alone, or with its operator.",
    ),
  version: z
    .string()
    .regex(/^\d+\.\d+\.\d+(-rc\d+)?$/, "a version of Ollama, such as '0.35.1'")
    .optional()
    .describe("Version of Ollama, for a model that needs a newer one. Default: the pinned one."),
  memoryMiB: z.int().min(1_024).default(16_384).describe("Main memory of the model server."),
  models: z
    .array(model)
    .default([])
    .describe("Models to download. Administrators can add others through the API."),
  contextTokens: z
    .int()
    .min(512)
    .max(1_048_576)
    .default(8_192)
    .describe(
      "Context length of a request. A longer message is refused, and a longer chat loses its oldest messages.",
    ),
  parallelRequests: z.int().min(1).max(64).default(2).describe("Parallel requests of one model."),
  modelsAtOnce: z
    .int()
    .min(1)
    .max(16)
    .default(2)
    .describe("Models in GPU memory at the same time."),
  keepAliveMinutes: z
    .int()
    .min(0)
    .max(10_080)
    .default(30)
    .describe("How long a model stays in GPU memory after its last request."),
  volumeGiB: z
    .int()
    .min(10)
    .max(16_384)
    .default(100)
    .describe("Volume for the models, on Proxmox. It can grow, but not shrink."),
  proxy: proxy
    .prefault({ kind: "nginx" })
    .describe("Proxy in front of the model server, which authenticates clients."),
});
