import { readFileSync } from "node:fs";
import path from "node:path";
import fc from "../../support/properties";
import {
  memoryBudget,
  modelMemoryMiB,
  reserveMiB,
  overheadMiB,
} from "../../../config/model/cluster/modelMemory";
import { loadSettings } from "../../support/loadSettings";
import { root } from "../../../base/root";

const model = fc.record({
  name: fc.constantFrom("a:1", "b:1", "c:1"),
  weightsMiB: fc.integer({ min: 1, max: 100_000 }),
  cacheKiBPerToken: fc.integer({ min: 0, max: 1_000 }),
});
const inference = fc.record({
  models: fc.array(model, { maxLength: 6 }),
  contextTokens: fc.integer({ min: 512, max: 100_000 }),
  parallelRequests: fc.integer({ min: 1, max: 8 }),
  modelsAtOnce: fc.integer({ min: 1, max: 4 }),
});

describe("memoryBudget", () => {
  it("returns the sum of weights, context, overhead and reserve", () => {
    const budget = memoryBudget({
      models: [{ name: "qwen3:14b", weightsMiB: 8_871, cacheKiBPerToken: 160 }],
      contextTokens: 8_192,
      parallelRequests: 2,
      modelsAtOnce: 1,
    });
    expect(budget.atOnceMiB).toBe(8_871 + 2_560 + overheadMiB + reserveMiB);
  });

  it("includes the free memory that Ollama needs to load a second model", () => {
    const model = { name: "a:14b", weightsMiB: 12_000, cacheKiBPerToken: 0 };
    const settings = { contextTokens: 8_192, parallelRequests: 1, modelsAtOnce: 2 };
    const { atOnceMiB } = memoryBudget({ ...settings, models: [model, model] });
    expect((atOnceMiB - modelMemoryMiB(model, settings)) * 0.8).toBe(12_000);
  });

  it("covers any selection of models that can be loaded at once", async () => {
    await fc.assert(
      fc.property(inference, fc.iterator(fc.nat()), (settings, picks) => {
        const { models, atOnceMiB } = memoryBudget(settings);
        const left = [...models];
        let taken = 0;
        for (let index = 0; index < settings.modelsAtOnce && left.length > 0; index++) {
          const pick = Number(picks.next().value) % left.length;
          taken += left.splice(pick, 1)[0]?.memoryMiB ?? 0;
        }
        expect(taken).toBeLessThanOrEqual(atOnceMiB);
      }),
    );
  });

  it("grows with context length and parallel requests", async () => {
    await fc.assert(
      fc.property(inference, (settings) => {
        const { atOnceMiB } = memoryBudget(settings);
        const longer = { ...settings, contextTokens: settings.contextTokens * 2 };
        const more = { ...settings, parallelRequests: settings.parallelRequests + 1 };
        expect(memoryBudget(longer).atOnceMiB).toBeGreaterThanOrEqual(atOnceMiB);
        expect(memoryBudget(more).atOnceMiB).toBeGreaterThanOrEqual(atOnceMiB);
        const least = settings.models.length === 0 ? 0 : overheadMiB + reserveMiB;
        expect(atOnceMiB).toBeGreaterThanOrEqual(least);
      }),
    );
  });
});

describe("the table of models in docs/features/inference.md", () => {
  const rows = readFileSync(path.join(root, "docs", "features", "inference.md"), "utf8")
    .split("\n")
    .map((line) =>
      /^\| ([a-z0-9./-]+:\S+) +\| (\d+) +\| (\d+) +\| (\d+) +\| (\d+) GB +\|$/.exec(line),
    )
    .flatMap((found) => (found === null ? [] : [found.slice(1)]))
    .map(([name = "", ...numbers]) => ({ name, numbers: numbers.map(Number) }));
  const inference = loadSettings(root, "prod").inference;
  /** GPU memory in MiB by the nominal size in GB. */
  const gpus = { 8: 8_151, 12: 12_227, 16: 16_303, 24: 24_564, 32: 32_607 };

  it("has the calculated GPU memory, and every model of prod", () => {
    expect(rows.length).toBeGreaterThan(2);
    for (const { name, numbers } of rows) {
      const [weightsMiB = 0, cacheKiBPerToken = 0, expectedMiB, gpuGB] = numbers;
      const model = { name, weightsMiB, cacheKiBPerToken };
      expect([name, modelMemoryMiB(model, inference)]).toEqual([name, expectedMiB]);
      const { atOnceMiB } = memoryBudget({ ...inference, models: [model] });
      const smallest = Object.entries(gpus).find(([, memoryMiB]) => memoryMiB >= atOnceMiB);
      expect([name, Number(smallest?.[0])]).toEqual([name, gpuGB]);
    }
    for (const { name, weightsMiB, cacheKiBPerToken } of inference.models) {
      const row = rows.find((one) => one.name === name);
      expect([name, row?.numbers.slice(0, 2)]).toEqual([name, [weightsMiB, cacheKiBPerToken]]);
    }
  });
});
