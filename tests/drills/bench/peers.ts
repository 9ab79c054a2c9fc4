import path from "node:path";
import { outputOf } from "../../../base/processes";
import { root } from "../../../base/root";
import { timedAsExpected } from "./checkoutCommand";
import { writeProject } from "./previewCost";
import type { Timed } from "./processorTime";

/* Other tools that plan or check resources. `make bench` installs them from conda-forge. */

export interface Peer {
  /** In Markdown, with its version. */
  readonly name: string;
  readonly measure: () => Promise<Timed>;
}

const programOf = (name: string): string => path.join(root, ".tools", "peers", "bin", name);

const versionOf = async (program: string): Promise<string> =>
  /\d+\.\d+\.\d+/.exec(await outputOf(program, ["--version"]))?.[0] ?? "";

/** Plans resources of the built-in provider, which needs no `tofu init`. */
export async function tofuPlan(directory: string, resources: number): Promise<Peer> {
  const blocks = Array.from(
    { length: resources },
    (_, index) =>
      `resource "terraform_data" "plain_${index}" {\n  input = { index = ${index} }\n}\n`,
  );
  const cwd = writeProject(path.join(directory, "tofu"), { "main.tf": blocks.join("") });
  const [tofu, prints] = [programOf("tofu"), new RegExp(`Plan: ${resources} to add`)];
  return {
    name: `\`tofu plan\` ${await versionOf(tofu)}`,
    measure: () => timedAsExpected([tofu, "plan", "-no-color", "-input=false"], { cwd, prints }),
  };
}

/** @param plan the output of `pulumi preview --json` */
export async function conftest(directory: string, plan: string): Promise<Peer> {
  const cwd = writeProject(path.join(directory, "conftest"), { "plan.json": plan });
  const [program, rules] = [programOf("conftest"), path.join(__dirname, "peers.rego")];
  const words = [program, "test", "--no-color", "--policy", rules, "plan.json"];
  return {
    name: `conftest ${await versionOf(program)}`,
    measure: () => timedAsExpected(words, { cwd, prints: /5 tests, 5 passed/ }),
  };
}
