import {
  appendFileSync,
  mkdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import { type Document, parseDocument } from "yaml";
import type { RunResult } from "../../../base/processes";
import { stepsTakenVariable } from "../../../config/run/skippedSteps";
import { program, root } from "../../../base/root";
import { shellWord } from "../../../base/shell";
import type { Finished, Lab, LabNetworks } from "../../../lab/lab";
import { fillToolCache } from "../../support/toolCache";
import { type Conversation, converse, hybridOf, shell } from "./hybrid";

export const stack = "main";

/** The package's entry points lead to the sources, so the drill needs no build. */
const entryPoints = {
  "index.js": "api.ts",
  "start.js": "start.js",
  "policies.js": "policies/start.js",
};

/** In place of `npm install`. @param sources of this checkout or of a release */
export function installPackage(project: string, sources = root): void {
  const modules = path.join(project, "node_modules");
  rmSync(modules, { recursive: true, force: true });
  mkdirSync(path.join(modules, "hybrid"), { recursive: true });
  for (const [name, file] of Object.entries(entryPoints)) {
    const source = JSON.stringify(path.join(sources, file));
    writeFileSync(path.join(modules, "hybrid", name), `module.exports = require(${source});\n`);
  }
  // The language host looks for the SDK in the project.
  symlinkSync(path.join(root, "node_modules", "@pulumi"), path.join(modules, "@pulumi"));
  writeFileSync(path.join(project, "package.json"), "{}\n");
}

/** The vendors' commands, which work on the lab's simulated vendors. */
const standIns = {
  "hcloud-upload-image": "tests/drills/grounds/cluster/uploader.ts",
  hcloud: "tests/drills/harness/runbooks/hcloud.ts",
  qm: "tests/drills/harness/runbooks/qm.ts",
};

interface Place {
  readonly lab: Lab;
  readonly signal: AbortSignal;
}

export interface Typed extends Finished {
  readonly stdout: string;
}

/** A folder in which the package is installed, and a shell without a passphrase or a token. */
export class Owner {
  public readonly project: string;
  /** Everything that the commands have printed. */
  public transcript = "";
  /** The variables of the shell. */
  public readonly env: NodeJS.ProcessEnv;
  #sources = root;

  /** @param variables such as those that lead to the simulated vendors */
  public constructor(
    private readonly stage: Place,
    variables: NodeJS.ProcessEnv,
    project = "project",
  ) {
    const { directory, forOperators } = stage.lab;
    const folder = (name: string): string => {
      mkdirSync(path.join(directory, name), { recursive: true });
      return path.join(directory, name);
    };
    this.project = folder(project);
    installPackage(this.project);
    for (const [name, file] of Object.entries(standIns)) {
      const words = [process.execPath, ...program(file), directory].map(shellWord).join(" ");
      const script = `#!/bin/sh\nexec ${words} "$@"\n`;
      writeFileSync(path.join(folder("bin"), name), script, { mode: 0o700 });
    }
    fillToolCache(folder("cache"));
    const {
      PULUMI_CONFIG_PASSPHRASE: _passphrase,
      [stepsTakenVariable]: _taken,
      ...env
    } = forOperators.env;
    this.env = {
      ...env,
      ...variables,
      HOME: folder("owner"),
      HYBRID_CACHE: folder("cache"),
      PATH: `${folder("bin")}${path.delimiter}${env["PATH"] ?? ""}`,
    };
  }

  /** Installs another release of the package. */
  public install(sources: string): void {
    installPackage(this.project, sources);
    this.#sources = sources;
  }

  /** Runs `hybrid` in the project. */
  public hybrid(
    args: readonly string[],
    conversation: Omit<Conversation, "env"> = {},
  ): Promise<Typed> {
    const end = converse([hybridOf(this.#sources), ...args], this.#inProject(conversation));
    return this.#noted(`hybrid ${args.join(" ")}`, end);
  }

  /** Runs commands of a runbook in the project. */
  public shell(commands: string, values: NodeJS.ProcessEnv, input?: string): Promise<Typed> {
    const variables = {
      KUBECONFIG: path.join(this.project, "kubeconfig"),
      TALOSCONFIG: path.join(this.project, "talosconfig"),
      ...values,
    };
    return this.#noted(commands, shell(commands, this.#inProject({ variables, input })));
  }

  #inProject(conversation: Conversation): Conversation {
    // Without a status line, which would fill the transcript.
    const env = { ...this.env, TERM: "dumb" };
    return { cwd: this.project, env, signal: this.stage.signal, ...conversation };
  }

  async #noted(typed: string, end: Promise<RunResult>): Promise<Typed> {
    const { code, stdout, output } = await end;
    const text = `$ ${typed}\n${output}\n`;
    this.transcript += text;
    appendFileSync(path.join(this.stage.lab.directory, "log", "commands.log"), text);
    return { code, stdout, output };
  }

  /** Edits the section `config` of the stack file. @returns the function that undoes it */
  public edit(change: (file: Document) => void, edited = stack): () => void {
    const name = path.join(this.project, `Pulumi.${edited}.yaml`);
    const text = readFileSync(name, "utf8");
    const file = parseDocument(text);
    change(file);
    writeFileSync(name, file.toString());
    return () => {
      writeFileSync(name, text);
    };
  }
}

/** Tells the policy pack that the simulated public network is on loopback. */
export function acceptLoopback(file: Document, { homePrefix }: LabNetworks): void {
  for (const rule of ["only-vps-nodes-are-public", "kubeconfig-leads-to-vps"])
    file.setIn(["config", "hybrid:policy", "rules", rule, "privateCidrs"], [`${homePrefix}.0/24`]);
}

export function prepareForLab(
  context: { readonly stage: Place },
  owner: Owner,
  name = stack,
): void {
  owner.edit((file) => {
    acceptLoopback(file, context.stage.lab.networks);
    // Simulated nodes do not reboot.
    file.setIn(["config", "hybrid:cluster", "gate"], { pollSeconds: 0.2, settleSeconds: 0.2 });
  }, name);
}
