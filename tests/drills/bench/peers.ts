import { readdirSync } from "node:fs";
import path from "node:path";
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

const directoryOfPeers = path.join(root, ".tools", "peers");

const programOf = (name: string): string => path.join(directoryOfPeers, "bin", name);

/** That of the installed package: this build of conftest does not know its own. */
const versionOf = (name: string): string =>
  readdirSync(path.join(directoryOfPeers, "conda-meta"))
    .find((file) => file.startsWith(`${name}-`))
    ?.split("-")[1] ?? "";

/** Plans resources of the built-in provider, which needs no `tofu init`. */
export function tofuPlan(directory: string, resources: number): Peer {
  const blocks = Array.from(
    { length: resources },
    (_, index) =>
      `resource "terraform_data" "plain_${index}" {\n  input = { index = ${index} }\n}\n`,
  );
  const cwd = writeProject(path.join(directory, "tofu"), { "main.tf": blocks.join("") });
  const [tofu, prints] = [programOf("tofu"), new RegExp(`Plan: ${resources} to add`)];
  return {
    name: `\`tofu plan\` ${versionOf("opentofu")}`,
    measure: () => timedAsExpected([tofu, "plan", "-no-color", "-input=false"], { cwd, prints }),
  };
}

/** @param plan the output of `pulumi preview --json` */
export function conftest(directory: string, plan: string): Peer {
  const cwd = writeProject(path.join(directory, "conftest"), { "plan.json": plan });
  const [program, rules] = [programOf("conftest"), path.join(__dirname, "peers.rego")];
  const words = [program, "test", "--no-color", "--policy", rules, "plan.json"];
  return {
    name: `conftest ${versionOf("conftest")}`,
    measure: () => timedAsExpected(words, { cwd, prints: /5 tests, 5 passed/ }),
  };
}
