import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { offlineEnvironment } from "../../simulation/engine/offlineEnvironment";
import { finished, root } from "../support/engine";
import { type Subject, urnOf } from "../support/violationsOf";
import type { Mutant, Program } from "./mutation/mutants";

const stack = { type: "pulumi:pulumi:Stack", name: "hybrid-test" };
const isComponent = ({ type }: Subject): boolean => /^(hybrid|pulumi:pulumi):/.test(type);

/** Writes a program as the state of a stack, in the format of `pulumi stack export`. */
function stateOf(program: Program): object {
  const subjects = [stack, ...program.filter(({ type }) => type !== stack.type)];
  const urns = new Set(subjects.map(urnOf));
  // A mutation may have removed a resource that others refer to.
  const existingUrns = (links: readonly Parameters<typeof urnOf>[0][] = []): readonly string[] =>
    links.map(urnOf).filter((urn) => urns.has(urn));
  const resources = subjects.map((subject: Subject) => ({
    urn: urnOf(subject),
    type: subject.type,
    custom: !isComponent(subject),
    ...(!isComponent(subject) && { id: subject.name }),
    inputs: subject.inputs ?? {},
    outputs: subject.outputs ?? subject.inputs ?? {},
    protect: subject.protect ?? false,
    ignoreChanges: subject.ignoreChanges ?? [],
    parent: existingUrns(subject.parent && [subject.parent])[0],
    dependencies: existingUrns(subject.dependencies),
    propertyDependencies: Object.fromEntries(
      Object.entries(subject.propertyDependencies ?? {}).map(([key, links]) => [
        key,
        existingUrns(links),
      ]),
    ),
  }));
  const manifest = { time: "2026-01-01T00:00:00Z", magic: "", version: "v3.259.0" };
  return { version: 3, deployment: { manifest, resources } };
}

export interface EngineVerdict {
  /** Exit code of the command. */
  readonly code: number;
  /** Names of the rules with a message, except for unknown values. */
  readonly reportingRules: readonly string[];
}

interface Event {
  readonly policyEvent?: { readonly policyName: string; readonly message: string };
}

/** Runs `pulumi policy analyze` with the pack on programs. */
export class EngineAnalysis {
  readonly #directory = mkdtempSync(path.join(tmpdir(), "hybrid-analysis-"));
  readonly #directories = {
    home: path.join(this.#directory, "home"),
    state: path.join(this.#directory, "backend"),
  };

  public constructor() {
    for (const directory of Object.values(this.#directories)) mkdirSync(directory);
  }

  /** @throws when the command fails for another reason */
  public async verdictOf({ program, config = {} }: Omit<Mutant, "what">): Promise<EngineVerdict> {
    const fileOf = (name: string, value: object): string => {
      const file = path.join(this.#directory, name);
      writeFileSync(file, JSON.stringify(value));
      return file;
    };
    const options = [
      "--file",
      fileOf("state.json", stateOf(program)),
      "--policy-pack",
      path.join(root, "policies"),
      "--policy-pack-config",
      fileOf("config.json", config),
    ];
    const { code, stdout, stderr } = await finished(
      "pulumi",
      ["policy", "analyze", "--non-interactive", "--json", ...options],
      { cwd: this.#directory, env: offlineEnvironment(root, this.#directories, process.env) },
    );
    const isVerdict = code === 0 ? stderr === "" : stderr.includes("mandatory policy violations");
    if (!isVerdict) throw new Error(`pulumi policy analyze (${code}):\n${stdout}${stderr}`);
    const events = stdout
      .split("\n")
      .filter(Boolean)
      .map((line) => JSON.parse(line) as Event);
    const reportingRules = events.flatMap(({ policyEvent }) =>
      policyEvent === undefined || policyEvent.message.startsWith("can't run policy")
        ? []
        : [policyEvent.policyName],
    );
    return { code, reportingRules: [...new Set(reportingRules)] };
  }

  public dispose(): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
