import { cpSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import path from "node:path";
import { outputOf, run } from "../../../base/processes";
import { root } from "../../../base/root";
import { fillToolCache } from "../../support/toolCache";
import type { Finished } from "../../../lab/lab";

export function writeFiles(directory: string, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
    writeFileSync(path.join(directory, name), text);
  }
}

/** Commits the files of this checkout as they are now to a new repository. It uses the checkout's packages and tools. */
export async function copyCheckout(directory: string): Promise<void> {
  const listed = await outputOf("git", ["ls-files", "-z", "-co", "--exclude-standard"], {
    cwd: root,
  });
  for (const name of listed.split("\0").filter((one) => /^(?!custom\/)./.test(one))) {
    if (existsSync(path.join(root, name)))
      cpSync(path.join(root, name), path.join(directory, name));
  }
  const author = ["-c", "user.name=drill", "-c", "user.email=drill@example.org"];
  const commit = [...author, "-c", "commit.gpgsign=false", "commit", "-qnm", "release"];
  for (const args of [["init", "-q"], ["add", "."], commit]) {
    await outputOf("git", args, { cwd: directory });
  }
  for (const name of ["node_modules", ".tools"]) {
    symlinkSync(path.join(root, name), path.join(directory, name));
  }
}

/** Variables that tell npm where its registry is, and how to reach it. */
const reachesRegistry = (name: string): boolean =>
  /^(npm_config_registry|(https?|no)_proxy|NODE_EXTRA_CA_CERTS|SSL_CERT_(FILE|DIR))$/i.test(name);

/** Gives a new home directory the settings of npm. @returns variables with nothing of this checkout on PATH */
export function userEnvironment(HOME: string): NodeJS.ProcessEnv {
  const settings = path.join(homedir(), ".npmrc");
  if (existsSync(settings)) symlinkSync(settings, path.join(HOME, ".npmrc"));
  // With Pulumi on PATH, the install script of @pulumi/kubernetes would download its plugin.
  const PATH = (process.env["PATH"] ?? "")
    .split(path.delimiter)
    .filter((one) => !one.startsWith(root) && !existsSync(path.join(one, "pulumi")))
    .join(path.delimiter);
  const kept = Object.entries(process.env).filter(([name]) => reachesRegistry(name));
  return { ...Object.fromEntries(kept), HOME, PATH, npm_config_prefer_offline: "true" };
}

/** `make drill NPM_VERSION=12` selects the npm of the drills that install the package. */
const chosenNpmVersion = process.env["NPM_VERSION"] ?? "";

/** @returns PATH with the npm of `installChosenNpm` first */
export const withChosenNpm = (directory: string, PATH = ""): string =>
  chosenNpmVersion === "" ? PATH : `${npmPrograms(directory)}${path.delimiter}${PATH}`;

const npmPrograms = (directory: string): string =>
  path.join(directory, "npm", "node_modules", ".bin");

/** Installs the chosen npm from the registry, with this Node beside it. */
export async function installChosenNpm(directory: string): Promise<void> {
  if (chosenNpmVersion === "") return;
  const prefix = path.join(directory, "npm");
  await outputOf("npm", ["install", "--prefix", prefix, `npm@${chosenNpmVersion}`]);
  symlinkSync(process.execPath, path.join(npmPrograms(directory), "node"));
}

/** A user who has npm with its settings, and the tool cache. */
export class NpmUser {
  readonly #env: NodeJS.ProcessEnv;

  /** @param directory that of `installChosenNpm`. Its folder `home` is the user's */
  public constructor(
    directory: string,
    private readonly signal: AbortSignal,
  ) {
    const HOME = path.join(directory, "home");
    fillToolCache(path.join(HOME, ".cache", "hybrid"));
    const env = userEnvironment(HOME);
    this.#env = { ...env, PATH: withChosenNpm(directory, env["PATH"]) };
  }

  public async run(cwd: string, command: string, ...args: readonly string[]): Promise<Finished> {
    const { code, output } = await run(command, args, { cwd, env: this.#env, signal: this.signal });
    this.signal.throwIfAborted();
    return { code, output };
  }

  /** @throws Error with the output, if the command fails */
  public async outputOf(cwd: string, command: string, ...args: readonly string[]): Promise<string> {
    const { code, output } = await this.run(cwd, command, ...args);
    if (code !== 0) throw new Error(`${command} ${args.join(" ")}: exit code ${code}:\n${output}`);
    return output;
  }
}
