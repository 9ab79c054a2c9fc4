import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { outputOf, run } from "../../../../base/processes";
import { root } from "../../../../base/root";
import { shellWord } from "../../../../base/shell";
import type { Finished, Lab } from "../../../../lab/lab";
import { fillToolCache } from "../../../support/toolCache";
import { copyCheckout, writeFiles } from "../../harness/npmUser";
import { stack } from "../../harness/owner";
import type { Step, Variables } from "../../grounds/pipelineJobs";

/** A job gets these only if its file passes them on. */
const ofPipeline = new Set(["PULUMI_BACKEND_URL", "PULUMI_CONFIG_PASSPHRASE"]);

export const secretAtInstall = "npm has a secret";

/** Runs each job in a new clone of a repository with the lab's stack, and without hybrid's tools on its path. */
export class Runner {
  public constructor(
    private readonly lab: Lab,
    private readonly signal: AbortSignal,
    /** With the way to the simulated vendors. */
    private readonly env: NodeJS.ProcessEnv,
  ) {}

  public at(...names: readonly string[]): string {
    return path.join(this.lab.directory, "ci", ...names);
  }

  public async createRepository(): Promise<void> {
    await copyCheckout(this.at("origin"));
    await this.#git("branch", "--move", "main");
    mkdirSync(this.at("drive"));
    this.#writePrograms();
  }

  /** Commits the lab's stack file, and other files. */
  public async commit(files: Variables = {}): Promise<void> {
    cpSync(this.lab.forOperators.configFile, this.at("origin", `Pulumi.${stack}.yaml`));
    writeFiles(this.at("origin"), files);
    const author = ["-c", "user.name=drill", "-c", "user.email=drill@example.org"];
    await this.#git("add", `Pulumi.${stack}.yaml`);
    await this.#git(...author, "-c", "commit.gpgsign=false", "commit", "-qanm", "change");
  }

  /** Gives the last commit the name `base`, which a job can fetch. */
  public async markBase(): Promise<void> {
    await this.#git("branch", "base");
  }

  /** @returns the exit code of the first step that fails, and the output of all */
  public async run(steps: readonly Step[]): Promise<Finished> {
    const cwd = this.at("job");
    for (const name of ["job", "temp"]) rmSync(this.at(name), { recursive: true, force: true });
    await this.#git("clone", "--quiet", ".", cwd);
    // The cache of GitLab's offline jobs.
    fillToolCache(path.join(cwd, ".tools", "cache"));
    writeFiles(this.at("temp"), { path: "", env: "" });
    let result: Finished = { code: 0, output: "" };
    for (const { script, env, isAlways } of steps) {
      if (result.code !== 0 && !isAlways) continue;
      const args = ["-eo", "pipefail", "-c", script];
      const options = { cwd, env: this.#environment(env), signal: this.signal };
      const { code, output } = await run("bash", args, options);
      this.signal.throwIfAborted();
      result = { code: result.code || code, output: result.output + output };
    }
    return result;
  }

  /** The drill `package` installs the real package. This `npm` reports a secret among its variables. */
  #writePrograms(): void {
    const scripts = {
      npm: `env | grep -qE '^(PULUMI_CONFIG_PASSPHRASE|NOTES_TOKEN|RCLONE.*TOKEN)=' && echo ${secretAtInstall}
        [[ $* =~ ^ci( --allow-git=root)?$ ]] && ln -s ${shellWord(path.join(root, "node_modules"))} .`,
      gh: 'echo "gh $*" && cat "${@: -1}"',
    };
    mkdirSync(this.at("bin"));
    for (const [name, script] of Object.entries(scripts))
      writeFileSync(this.at("bin", name), `#!/bin/bash\n${script}\n`, { mode: 0o700 });
  }

  #environment(ofStep: Variables): NodeJS.ProcessEnv {
    const { env } = this;
    const lines = (name: string): readonly string[] =>
      readFileSync(this.at("temp", name), "utf8").match(/.+/g) ?? [];
    const ofMachine = (env["PATH"] ?? "")
      .split(path.delimiter)
      .filter((one) => !one.startsWith(root) || one.startsWith(this.lab.directory));
    return {
      ...Object.fromEntries(Object.entries(env).filter(([name]) => !ofPipeline.has(name))),
      ...Object.fromEntries(lines("env").map((line) => line.split("=", 2) as [string, string])),
      ...ofStep,
      PATH: [...lines("path").toReversed(), this.at("bin"), ...ofMachine].join(path.delimiter),
      GITHUB_PATH: this.at("temp", "path"),
      GITHUB_ENV: this.at("temp", "env"),
      GITHUB_STEP_SUMMARY: this.at("job", "summary.md"),
      CI: "true",
      RUNNER_TEMP: this.at("temp"),
      STACK: stack,
      RELEASES: "off",
      // It has the simulated providers.
      PULUMI_HOME: env["PULUMI_HOME"],
      // A folder in place of Google Drive.
      ...("RCLONE_CONFIG_GDRIVE_TYPE" in ofStep && {
        RCLONE_CONFIG_GDRIVE_TYPE: "alias",
        RCLONE_CONFIG_GDRIVE_REMOTE: this.at("drive"),
      }),
    };
  }

  #git(...args: readonly string[]): Promise<string> {
    return outputOf("git", args, { cwd: this.at("origin") });
  }
}
