import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { type Document, parseDocument } from "yaml";
import { shellWord } from "../../cli/base/terminal/shell";
import { program } from "../../config/root";
import { fillToolCache } from "../../tests/support/toolCache";
import type { Stage } from "../grounds/cluster/stage";
import type { Finished } from "../../lab/lab";
import type { DrillContext } from "./drill";
import { type Conversation, hybrid, shell } from "./hybrid";

export const stack = "main";

/** The package's entry points lead to the sources, so the drill needs no build. */
const entryPoints = {
  "index.js": "api.ts",
  "start.js": "start.js",
  "policies.js": "policies/start.js",
};

/** An empty folder in which the package is installed, and a shell without a passphrase or a token. */
export class Owner {
  public readonly project: string;
  /** Everything that the commands have printed. */
  public transcript = "";
  /** The variables of the shell. */
  public readonly env: NodeJS.ProcessEnv;

  /** @param endpoints the variables that lead to the simulated vendors */
  public constructor(
    private readonly stage: Stage,
    endpoints: NodeJS.ProcessEnv,
    project = "project",
  ) {
    const { directory, forOperators } = stage.lab;
    const folder = (name: string): string => {
      mkdirSync(path.join(directory, name), { recursive: true });
      return path.join(directory, name);
    };
    this.project = folder(project);
    for (const [name, file] of Object.entries(entryPoints)) {
      const source = JSON.stringify(path.join(stage.options.root, file));
      const entry = path.join(folder(`${project}/node_modules/hybrid`), name);
      writeFileSync(entry, `module.exports = require(${source});\n`);
    }
    // The language host looks for the SDK in the project.
    const sdk = path.join("node_modules", "@pulumi");
    symlinkSync(path.join(stage.options.root, sdk), path.join(this.project, sdk));
    writeFileSync(path.join(this.project, "package.json"), "{}\n");
    const uploader = [
      process.execPath,
      ...program("drills/grounds/cluster/uploader.ts"),
      directory,
    ];
    const script = `#!/bin/sh\nexec ${uploader.map(shellWord).join(" ")} "$@"\n`;
    writeFileSync(path.join(folder("bin"), "hcloud-upload-image"), script, { mode: 0o700 });
    fillToolCache(folder("cache"));
    const { PULUMI_CONFIG_PASSPHRASE: _passphrase, ...env } = forOperators.env;
    this.env = {
      ...env,
      ...endpoints,
      HOME: folder("owner"),
      HYBRID_CACHE: folder("cache"),
      PATH: `${folder("bin")}${path.delimiter}${env["PATH"] ?? ""}`,
    };
  }

  /** Runs `hybrid` in the project. */
  public hybrid(
    args: readonly string[],
    conversation: Omit<Conversation, "env"> = {},
  ): Promise<Finished> {
    return this.#noted(`hybrid ${args.join(" ")}`, hybrid(args, this.#atDesk(conversation)));
  }

  /** Runs commands of a runbook in the project. */
  public shell(commands: string, variables: NodeJS.ProcessEnv): Promise<Finished> {
    const KUBECONFIG = path.join(this.project, "kubeconfig");
    const conversation = this.#atDesk({ variables: { KUBECONFIG, ...variables } });
    return this.#noted(commands, shell(commands, conversation));
  }

  #atDesk(conversation: Conversation): Conversation {
    // Without a status line, which would fill the transcript.
    const env = { ...this.env, TERM: "dumb" };
    return { cwd: this.project, env, signal: this.stage.signal, ...conversation };
  }

  async #noted(typed: string, end: Promise<Finished>): Promise<Finished> {
    const { code, output } = await end;
    this.transcript += `$ ${typed}\n${output}\n`;
    writeFileSync(path.join(this.stage.lab.directory, "log", "commands.log"), this.transcript);
    return { code, output };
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

export function prepareForLab(context: DrillContext, owner: Owner, name = stack): void {
  // The simulated public network is on loopback, and simulated nodes do not reboot.
  const privateCidrs = [`${context.stage.lab.networks.homePrefix}.0/24`];
  owner.edit((file) => {
    const rules = {
      "only-vps-nodes-are-public": { privateCidrs },
      "kubeconfig-leads-to-vps": { privateCidrs },
    };
    file.setIn(["config", "hybrid:policy", "rules"], structuredClone(rules));
    file.setIn(["config", "hybrid:cluster", "gate"], { pollSeconds: 0.2, settleSeconds: 0.2 });
  }, name);
}
