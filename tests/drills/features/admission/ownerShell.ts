import { cpSync } from "node:fs";
import path from "node:path";
import { passphraseFile } from "../../../../cli/stack/passphrase";
import type { Json } from "../../../../base/json";
import { root } from "../../../../base/root";
import { deployedValues } from "../../harness/charts";
import type { DrillContext } from "../../harness/drill";
import type { Owner, Typed } from "../../harness/owner";
import { blocksOf } from "../../harness/runbooks/page";
import { gatekeeper } from "../../../../platform/features/admission/chart";

/** The block of docs/features/admission.md that has a text. @throws Error if there is none */
export function manualBlock(text: string): string {
  const block = blocksOf("../features/admission.md").find(({ content }) => content.includes(text));
  if (block === undefined) throw new Error(`docs/features/admission.md: no block has "${text}"`);
  return block.content;
}

export type Verdict = "accepted" | "warned" | "refused";

/** The shell of an owner, with a copy of the example in the project. */
export class OwnerShell {
  public constructor(
    private readonly context: DrillContext,
    public readonly owner: Owner,
    private readonly stack: string,
  ) {}

  public attempt(commands: string, input?: string): Promise<Typed> {
    const { project } = this.owner;
    const variables = {
      // Plain Pulumi would ask for it.
      PULUMI_CONFIG_PASSPHRASE_FILE: passphraseFile(project, this.stack),
      // The clusters of the drill have the same address, and other kinds.
      KUBECACHEDIR: `${project}-kubectl`,
    };
    return this.owner.shell(commands, variables, input);
  }

  /** @returns the standard output @throws Error if a command fails */
  public async type(commands: string, input?: string): Promise<string> {
    const { code, stdout, output } = await this.attempt(commands, input);
    if (code !== 0) throw new Error(`${commands}\nexit code ${code}\n${output}`);
    return stdout;
  }

  public async apply(manifest: string): Promise<void> {
    await this.type("kubectl apply --filename -", manifest);
  }

  public async applyExample(): Promise<void> {
    const copy = path.join(this.owner.project, "rules");
    cpSync(path.join(root, "examples", "gatekeeper"), copy, { recursive: true });
    await this.type(`cd rules\n${manualBlock("gator verify")}`);
  }

  /** @param reason of the warning or the refusal @returns the whole output for any other answer */
  public async verdictOf(request: string, reason: string): Promise<string> {
    const { code, output } = await this.attempt(request);
    if (!output.includes(reason)) return code === 0 ? "accepted" : output;
    return code === 0 ? "warned" : "refused";
  }

  public async check(
    what: string,
    request: string,
    reason: string,
    verdict: Verdict,
  ): Promise<void> {
    this.context.check(`${what} is ${verdict}`, await this.verdictOf(request, reason), verdict);
  }

  /** For the first request after a change, which Gatekeeper or the API server must load first. */
  public awaitVerdict(
    what: string,
    request: string,
    reason: string,
    verdict: Verdict,
  ): Promise<void> {
    const look = (): Promise<string> => this.verdictOf(request, reason);
    return this.context.eventually(`${what} is ${verdict}`, verdict, look, 90);
  }

  /** The number of policies and bindings that Gatekeeper has generated. */
  public async generatedCount(): Promise<number> {
    const names = await this.type(
      "kubectl get validatingadmissionpolicybindings,validatingadmissionpolicies --output name",
    );
    return names.split("\n").filter((name) => name.includes("/gatekeeper-")).length;
  }

  /** Of Gatekeeper's release in the state. */
  public async deployedValues(): Promise<Json> {
    const state = await this.type(`pulumi stack export --stack ${this.stack}`);
    return deployedValues(state, gatekeeper.chart);
  }
}
