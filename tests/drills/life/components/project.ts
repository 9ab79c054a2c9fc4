import { cpSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { Document } from "yaml";
import type { HybridClusterInputs } from "../../../../api";
import { chartIn } from "../../../../cli/base/tools/chart";
import { program, root } from "../../../../base/root";
import { shellWord } from "../../../../base/shell";
import type { DrillContext } from "../../harness/drill";
import { acceptLoopback, Owner, stack, type Typed } from "../../harness/owner";
import { stepOf } from "../../harness/runbooks/page";
import { StepError, type Variables } from "../../harness/runbooks/runCommands";

const sourceOf = (file: string): string => JSON.stringify(path.join(root, file));

/** The example as an ordinary program, for the steps that need Pulumi's CLI. */
const forCli = {
  "Pulumi.yaml":
    "name: clusters\nmain: index.js\nruntime: { name: nodejs, options: { typescript: false } }\n",
  "index.js": `require(${sourceOf("tools/loader/typescript.js")});
module.exports = require(${sourceOf("examples/components/automation.ts")}).program(require("./args.json"));`,
};

/** The folder of an engineer who deploys examples/components/automation.ts to the lab. */
export class Project {
  readonly #owner: Owner;

  public constructor(private readonly context: DrillContext) {
    const { lab } = context.stage;
    const { PULUMI_CONFIG_PASSPHRASE } = lab.forOperators.env;
    const variables = { PULUMI_CONFIG_PASSPHRASE, PULUMI_STACK: stack };
    this.#owner = new Owner(context.stage, variables, "clusters");
    cpSync(chartIn(path.join(root, ".tools")), chartIn(this.#at(".tools")), { recursive: true });
    symlinkSync(path.join(root, "policies"), this.#at("node_modules/hybrid/policies"));
    for (const [name, text] of Object.entries(forCli)) writeFileSync(this.#at(name), text);
    // An inline run has a workspace of its own, and does not read this file.
    const file = new Document({});
    acceptLoopback(file, lab.networks);
    writeFileSync(this.#at(`Pulumi.${stack}.yaml`), file.toString());
  }

  #at(name: string): string {
    return path.join(this.#owner.project, name);
  }

  /** Runs the inline program in a new process, which has to exit by itself. */
  public inline(
    args: HybridClusterInputs,
    { previews = true, hasPack = true } = {},
  ): Promise<Typed> {
    writeFileSync(this.#at("args.json"), JSON.stringify(args));
    const settings = this.context.stage.lab.forOperators.policies.slice(-1);
    const pack = hasPack ? [this.#at("node_modules/hybrid/policies"), ...settings] : [];
    const host = [process.execPath, ...program("tests/drills/life/components/host.ts")];
    const words = [...host, stack, previews ? "deploy" : "up", ...pack].map(shellWord);
    return this.#owner.shell(`exec timeout 900 ${words.join(" ")}`, {});
  }

  /** Deploys another program without a preview. @param file exports `program`, which gets the arguments */
  public up(file: string, args: readonly object[]): Promise<Typed> {
    const call = `require(${sourceOf(file)}).program(...${JSON.stringify(args)})`;
    const text = `require(${sourceOf("tools/loader/typescript.js")});\nmodule.exports = () => ${call};`;
    writeFileSync(this.#at("index.js"), text);
    return this.#owner.shell("pulumi up --yes --skip-preview --non-interactive --color never", {});
  }

  /** @returns what the commands printed @throws StepError if they fail */
  public async type(commands: string, values: Variables = {}): Promise<string> {
    const variables = { PULUMI_SKIP_CONFIRMATIONS: "true", ...values };
    const { code, stdout, output } = await this.#owner.shell(commands, variables);
    if (code !== 0) throw new StepError(`${commands}\nexit code ${code}\n${output}`);
    return stdout.trimEnd();
  }

  /** Runs a step of the manual, after the lines of `before`. */
  public run(step: string, values: Variables = {}, before = ""): Promise<string> {
    this.context.runSteps.add(step);
    return this.type(`${before}\n${stepOf(step)}`, values);
  }
}
