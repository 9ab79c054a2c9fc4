import type { VerifyContext } from "../../cli/health/verify/check";
import { models } from "../../cli/health/verify/checks/models";
import { settings } from "../support/settings";

/* What no processor can show. The drill `models` has the real Ollama. */

it.each([
  [1_000, "completion", "generate", "ok", 100],
  [1_000, "embedding", "embed", "ok", 100],
  [999, "completion", "generate", "problem", 99],
])(
  "asks the loaded model, with %i of 1000 bytes on the GPU, for %s",
  async (bytes, capability, path, outcome, percent) => {
    const large = { name: "large:1", size: 1_000, size_vram: bytes };
    const answers: Readonly<Record<string, object>> = {
      tags: { models: [{ name: "small:1", size: 1 }, large] },
      ps: { models: [large] },
      show: { capabilities: [capability] },
      [path]: {},
    };
    const kubectl = (args: readonly string[]): object => ({
      code: 0,
      stdout: JSON.stringify(answers[args.at(-2) ?? ""]),
      stderr: "",
    });
    const context = {
      settings: settings({ inference: { models: [] } }),
      sandbox: { context: { cluster: { kubectl } } },
    };
    expect(await models.run(context as unknown as VerifyContext)).toMatchObject([
      {
        subject: "large:1",
        outcome,
        seen: `answers through the proxy, and ${percent} % of it is on the GPU`,
      },
    ]);
  },
);
