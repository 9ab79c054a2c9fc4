import { rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { messageOf } from "../../../../base/messageOf";
import type { DrillContext } from "../../harness/drill";
import { type Owner, stack } from "../../harness/owner";
import { stepOf } from "../../harness/runbooks/page";
import { StepError, type Variables } from "../../harness/runbooks/runCommands";

/** The overrides that a refusal of the plan guard prints. */
const printedOverrides = /^ {2}- resource[^]*expires: .*/m;

/** Types the steps of runbooks in the shell of the cluster's owner. */
export class Terminal {
  private constructor(
    private readonly context: DrillContext,
    private readonly owner: Owner,
    private readonly variables: Variables,
  ) {}

  /** Opens a terminal with the kubeconfig and the talosconfig from the stack's outputs. */
  public static async open(context: DrillContext, values: Variables = {}): Promise<Terminal> {
    const { lab } = context.stage;
    const [owner, outputs] = await Promise.all([context.stage.owner(), lab.outputs()]);
    for (const name of ["kubeconfig", "talosconfig"].filter((one) => one in outputs))
      writeFileSync(path.join(owner.project, name), String(outputs[name]), { mode: 0o600 });
    return new Terminal(context, owner, {
      PULUMI_SKIP_CONFIRMATIONS: "true",
      STACK: stack,
      CLUSTER: lab.adopted?.cluster.name ?? "lab",
      ...values,
    });
  }

  public get directory(): string {
    return this.owner.project;
  }

  /**
   * Runs a step exactly as it is in the runbook.
   *
   * @param step such as `lose-vps#look`
   * @param values for the variables of its commands, beside those of the terminal
   * @returns what it printed
   * @throws StepError if it fails
   */
  public run(step: string, values: Variables = {}, input?: string): Promise<string> {
    this.context.runSteps.add(step);
    return this.#type(stepOf(step), values, input);
  }

  /**
   * Runs the `hybrid up` in the text of a runbook.
   *
   * @param overridesGuard after a refusal of the plan guard, runs it again with the overrides that it has printed
   */
  public async deploy({ overridesGuard = false } = {}): Promise<string> {
    const up = (): Promise<string> => this.#type('hybrid up --stack "$STACK" --yes');
    const file = path.join(this.directory, "plan-guard.yaml");
    return up().catch((error: unknown) => {
      const [overrides] = printedOverrides.exec(messageOf(error)) ?? [];
      if (!overridesGuard || overrides === undefined) throw error;
      // The printed day ends at midnight.
      const lasting = overrides.replaceAll(/(?<=expires: )\S+/g, "2999-01-01");
      writeFileSync(file, lasting.replaceAll('""', "the runbook asks for it"));
      return up().finally(() => {
        rmSync(file);
      });
    });
  }

  async #type(commands: string, values: Variables = {}, input?: string): Promise<string> {
    const variables = { ...this.variables, ...values };
    const { code, stdout, output } = await this.owner.shell(commands, variables, input);
    if (code !== 0) throw new StepError(`${commands}\nexit code ${code}\n${output}`);
    return stdout.trimEnd();
  }
}
