import type { Settings } from "../../sections/settings";
import { sum } from "../../../base/sum";

type Inference = Settings["inference"];
type Model = Inference["models"][number];

/** GPU memory of a model in addition to its weights and its context: buffers and the CUDA context. */
export const overheadMiB = 768;
/** GPU memory that Ollama leaves free. If less is free, it runs a part of the model on the CPU. */
export const reserveMiB = 1_024;
/** Share of the free GPU memory that a further model may use. Otherwise Ollama unloads other models. */
const usableShare = 0.8;

/** GPU memory of a model that processes the maximum number of parallel requests. */
export function modelMemoryMiB(
  { weightsMiB, cacheKiBPerToken }: Model,
  { contextTokens, parallelRequests }: Pick<Inference, "contextTokens" | "parallelRequests">,
): number {
  const cacheMiB = (cacheKiBPerToken * contextTokens * parallelRequests) / 1_024;
  return Math.ceil(weightsMiB + cacheMiB + overheadMiB);
}

interface MemoryBudget {
  /** Memory of each model, the largest first. */
  readonly models: readonly { readonly name: string; readonly memoryMiB: number }[];
  /** The smallest GPU memory that holds the `modelsAtOnce` largest models. */
  readonly atOnceMiB: number;
}

/** Calculates the GPU memory for the largest models, each with the maximum number of requests. */
export function memoryBudget(
  inference: Pick<Inference, "models" | "contextTokens" | "parallelRequests" | "modelsAtOnce">,
): MemoryBudget {
  const models = inference.models
    .map((model) => ({ name: model.name, memoryMiB: modelMemoryMiB(model, inference) }))
    .toSorted((left, right) => right.memoryMiB - left.memoryMiB);
  const loaded = models.slice(0, inference.modelsAtOnce).map(({ memoryMiB }) => memoryMiB);
  const smallest = loaded.pop();
  if (smallest === undefined) return { models, atOnceMiB: 0 };
  const others = sum(loaded);
  // The worst case loads the smallest model last, into the memory that the others leave free.
  const freeMiB = loaded.length === 0 ? 0 : (smallest - overheadMiB) / usableShare;
  return { models, atOnceMiB: Math.ceil(others + Math.max(smallest + reserveMiB, freeMiB)) };
}
