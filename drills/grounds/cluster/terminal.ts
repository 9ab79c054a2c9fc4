import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { shellWord } from "../../../cli/base/terminal/shell";
import { messageOf } from "../../../config/messageOf";
import { program } from "../../../config/root";
import { hybridProgram, inLabProject, labUpOptions } from "../../../lab/operatorShell";
import { withHetznerApi } from "../../../lab/hetznerApi";
import { stepOf } from "../../harness/runbooks/page";
import { runCommands, type Variables } from "../../harness/runbooks/runCommands";
import type { DrillContext } from "../../harness/drill";

const node = (...args: readonly string[]): string =>
  `exec ${[process.execPath, ...args].map(shellWord).join(" ")} "$@"`;

/** The overrides that a refusal of the plan guard prints. */
const printedOverrides = /^ {2}- resource[^]*expires: .*/m;

/**
 * Runs the commands of the runbooks in a directory of its own, with the real `hybrid`, `kubectl`, `talosctl` and
 * `pulumi`, and stubs for `hcloud` and `qm`.
 */
export class Terminal {
  private constructor(
    private readonly context: DrillContext,
    public readonly directory: string,
    private readonly variables: Variables,
  ) {}

  /** Opens a terminal with the kubeconfig and the talosconfig from the stack's outputs. */
  public static async open(context: DrillContext, values: Variables = {}): Promise<Terminal> {
    const { lab } = context.stage;
    const { cwd, env } = inLabProject(lab, "terminal");
    const bin = path.join(cwd, "bin");
    mkdirSync(bin, { recursive: true, mode: 0o700 });
    const scripts = {
      hcloud: node(...program("drills/harness/runbooks/hcloud.ts"), lab.directory),
      qm: node(...program("drills/harness/runbooks/qm.ts"), lab.directory),
      hybrid: `[ "$1" != up ] || set -- "$@" ${labUpOptions.join(" ")}\n${node(...hybridProgram)}`,
    };
    for (const [name, script] of Object.entries(scripts)) {
      writeFileSync(path.join(bin, name), `#!/bin/sh -eu\n${script}\n`, { mode: 0o700 });
    }
    const outputs = await lab.outputs();
    const access = ["kubeconfig", "talosconfig"].map((name) => {
      writeFileSync(path.join(cwd, name), String(outputs[name]), { mode: 0o600 });
      return [name.toUpperCase(), path.join(cwd, name)];
    });
    return new Terminal(context, cwd, {
      ...(env as Variables),
      PATH: `${bin}:${env["PATH"] ?? ""}`,
      PULUMI_SKIP_CONFIRMATIONS: "true",
      ...(Object.fromEntries(access) as Variables),
      STACK: "lab",
      CLUSTER: "lab",
      ...values,
    });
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
    const up = (): Promise<string> => this.#type('hybrid up --stack "$STACK"');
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

  #type(commands: string, values: Variables = {}, input?: string): Promise<string> {
    const { lab, signal } = this.context.stage;
    signal.throwIfAborted();
    return withHetznerApi(lab, (HCLOUD_ENDPOINT) =>
      runCommands(commands, { HCLOUD_ENDPOINT, ...this.variables, ...values }, undefined, {
        directory: this.directory,
        ...(input !== undefined && { input }),
      }),
    );
  }
}
