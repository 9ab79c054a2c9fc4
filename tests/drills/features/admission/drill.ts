import { readFileSync } from "node:fs";
import path from "node:path";
import { stringify } from "yaml";
import { run, type RunResult } from "../../../../base/processes";
import { root } from "../../../../base/root";
import { programOf } from "../../grounds/daemons/prerequisites";
import type { Declaration } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { gatekeeper } from "../../../../platform/features/admission/chart";
import { gatekeeperDrill } from "./scenario";
import { expansions } from "../../../../platform/features/admission/gatekeeper";
import {
  container,
  workload,
  workloadKinds,
} from "../../../../platform/features/admission/tests/cases/objects";

const example = path.join(root, "examples", "gatekeeper");

const gator = ({ stage }: DrillContext, args: readonly string[], input = ""): Promise<RunResult> =>
  run(programOf("gator"), args, { cwd: example, signal: stage.signal, input });

/** The exit code and the output for a workload, with the example and the program's ExpansionTemplates. */
async function review(context: DrillContext, object: object): Promise<readonly unknown[]> {
  const input = [...expansions, object].map((one) => stringify(one)).join("---\n");
  const { code, stdout, stderr } = await gator(
    context,
    ["test", "-f=template.yaml", "-f=constraint.yaml"],
    input,
  );
  return [code, /image \S+: expected/.exec(stdout)?.[0] ?? `${stdout}${stderr}`];
}

const gatorDrill: Declaration = {
  name: "admission",
  description:
    "the real gator runs the Rego example, which refuses every kind of workload for its pods",
  tools: ["gator"],
  run: async (context) => {
    await context.step("the suite of the example", async () => {
      const module = readFileSync(path.join(root, "tools/go/gator/go.mod"), "utf8");
      context.check(
        "version of gator",
        /gatekeeper\/v3 v(\S+)/.exec(module)?.[1],
        gatekeeper.version,
      );
      const { code, stdout, stderr } = await gator(context, ["verify", "--verbose", "suite.yaml"]);
      const passed = [...stdout.matchAll(/--- PASS: (\S+)/g)].map(([, name]) => name);
      context.check(
        "result",
        [code, stderr, passed],
        [0, "", ["allowed", "refused", "own-registries"]],
      );
    });
    await context.step("workloads", async () => {
      const containers = [{ ...container, image: "nginx" }];
      for (const kind of workloadKinds) {
        context.check(`${kind} with an allowed image`, await review(context, workload(kind)), [
          0,
          "",
        ]);
        const refusal = await review(context, workload(kind, { containers }));
        context.check(`${kind} with another image`, refusal, [1, "image nginx: expected"]);
      }
    });
  },
};

export default [gatorDrill, gatekeeperDrill];
