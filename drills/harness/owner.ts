import type { ChildProcess } from "node:child_process";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { type Document, parseDocument } from "yaml";
import { shellWord } from "../../cli/base/terminal/shell";
import { run } from "../../config/processes";
import { program } from "../../config/root";
import { fillToolCache } from "../../tests/support/toolCache";
import type { Stage } from "../grounds/cluster/stage";
import type { Finished } from "../../lab/lab";
import type { DrillContext } from "./drill";

export const stack = "main";

/** The package's entry points lead to the sources, so the drill needs no build. */
const entryPoints = {
  "index.js": "api.ts",
  "start.js": "start.js",
  "policies.js": "policies/start.js",
};

export interface Conversation {
  /** Variables beside those of the owner's shell. */
  readonly env?: NodeJS.ProcessEnv;
  /** Runs the command in a pseudo-terminal. */
  readonly isTerminal?: boolean;
  /** What the owner does, once, when the output contains a text. Without it, the input is empty. */
  readonly at?: Readonly<Record<string, (command: ChildProcess) => unknown>>;
}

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
  public async hybrid(
    args: readonly string[],
    { env, at, isTerminal }: Conversation = {},
  ): Promise<Finished> {
    const waiting = new Map(Object.entries(at ?? {}));
    let [command, printed]: [ChildProcess | undefined, string] = [undefined, ""];
    const words = [process.execPath, ...program("cli/main.ts"), ...args];
    const inTerminal = [
      "script",
      "--quiet",
      "--return",
      "--command",
      words.map(shellWord).join(" "),
      "/dev/null",
    ];
    const [file = "", ...rest] = isTerminal ? inTerminal : words;
    const { code, output } = await run(file, rest, {
      cwd: this.project,
      // Without a status line, which would fill the transcript.
      env: { ...this.env, TERM: "dumb", ...env },
      stdio: [at === undefined ? "ignore" : "pipe", "pipe", "pipe"],
      signal: this.stage.signal,
      onStart: (child) => (command = child),
      onOutput: (text) => {
        printed += text;
        for (const [awaited, act] of waiting) {
          if (command && printed.includes(awaited) && waiting.delete(awaited)) act(command);
        }
      },
    });
    this.transcript += `$ hybrid ${args.join(" ")}\n${output}\n`;
    writeFileSync(path.join(this.stage.lab.directory, "log", "commands.log"), this.transcript);
    return { code, output };
  }

  /** Runs commands of a runbook in the project. */
  public async shell(commands: string, env: NodeJS.ProcessEnv): Promise<Finished> {
    const hybrid = [process.execPath, ...program("cli/main.ts")].map(shellWord).join(" ");
    const { code, output } = await run(
      "sh",
      ["-euc", `hybrid() { ${hybrid} "$@"; }\n${commands}`],
      {
        cwd: this.project,
        env: { ...this.env, KUBECONFIG: path.join(this.project, "kubeconfig"), ...env },
        signal: this.stage.signal,
      },
    );
    this.transcript += `$ ${commands}\n${output}\n`;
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

export function checkEnd(
  context: Pick<DrillContext, "check">,
  end: Finished,
  code: number,
  ...texts: string[]
): void {
  const isExpected = end.code === code && texts.every((text) => end.output.includes(text));
  context.check(`exit code ${code}, "${texts.join('", "')}"`, isExpected || end, true);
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
