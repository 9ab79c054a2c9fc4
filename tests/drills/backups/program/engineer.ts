import { cpSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { type JsonObject, objectAt, objectsAt } from "../../../../base/json";
import { outputOf } from "../../../../base/processes";
import { writeProjectFiles } from "../../../../cli/deploy/interview/project";
import { programOf } from "../../../../cli/stack/readStack";
import { fullKey } from "../../../../config/file/configKeys";
import { stackFileYaml } from "../../../../simulation/engine/dummyStack";
import type { Estate } from "../../grounds/cluster/estate";
import type { DrillContext } from "../../harness/drill";
import { converse, requireEnd } from "../../harness/hybrid";
import { userEnvironment, writeFiles } from "../../harness/npmUser";
import { type Owner, stack, type Typed } from "../../harness/owner";
import type { HomeNode } from "../restoreWhole/node";
import { useInstalled } from "../restoreWhole/package/packages";

export interface Ground extends Estate {
  readonly node: HomeNode;
}

/** Its name, its description and its steps. */
export type Scenario = readonly [string, string, (engineer: Engineer) => Promise<void>];

const pulumiProject =
  "name: infra\nruntime:\n  name: nodejs\n  options:\n    packagemanager: npm\n";

/** The files of `pulumi new typescript`, without its program. */
const ordinaryProject = {
  "Pulumi.yaml": pulumiProject,
  ".gitignore": "/bin/\n/node_modules/\n",
  "tsconfig.json": JSON.stringify({
    compilerOptions: {
      strict: true,
      outDir: "bin",
      target: "es2020",
      module: "nodenext",
      moduleResolution: "nodenext",
      skipLibCheck: true,
    },
    files: ["index.ts"],
  }),
};

/** The compiler would check the same types in each run of the engine. */
const withoutTypeCheck: NodeJS.ProcessEnv = { PULUMI_NODEJS_TRANSPILE_ONLY: "true" };

/** The author of `examples/program`, in an ordinary Pulumi project with the installed package. */
export class Engineer {
  public context: DrillContext;
  public owner: Owner;

  /** @param packages the directory of `packAndInstall` */
  public constructor(
    public readonly ground: Ground,
    private readonly packages: string,
  ) {
    this.context = ground.context;
    this.owner = ground.newLaptop();
  }

  /** Gives the owner a folder that has only the installed package. */
  async #install(): Promise<void> {
    const copy = mkdtempSync(path.join(this.packages, "laptop-"));
    // A restore writes the two JSON files, so they are no hard links.
    const script =
      'cp -al current *.tgz "$0" && cp --remove-destination current/*.json "$0/current"';
    await outputOf("sh", ["-c", script, copy], { cwd: this.packages });
    await useInstalled(this.owner, copy, "current");
    Object.assign(this.owner.env, withoutTypeCheck);
  }

  public async createProject(): Promise<void> {
    await this.#install();
    cpSync(this.at("node_modules/hybrid/examples/program"), this.at("."), { recursive: true });
    writeFiles(this.at("."), ordinaryProject);
  }

  /** Creates the stack, unless it exists. The shell then has its passphrase. */
  public async selectStack(): Promise<void> {
    this.owner.env["PULUMI_CONFIG_PASSPHRASE"] = "passphrase-of-the-program";
    await this.type(`pulumi stack select --create ${stack}`);
  }

  /** Continues on another machine, without the project, the state and the passphrase. */
  public async loseLaptop(): Promise<void> {
    this.owner = this.ground.newLaptop();
    await this.#install();
  }

  public at(name: string): string {
    return path.join(this.owner.project, name);
  }

  /** Replaces texts in a source file. @returns the function that undoes it @throws Error if the file lacks a text */
  public edit(name: string, replacements: Readonly<Record<string, string>>): () => void {
    const before = readFileSync(this.at(name), "utf8");
    let text = before;
    for (const [old, next] of Object.entries(replacements)) {
      if (!text.includes(old)) throw new Error(`${name}: lacks the text ${old}`);
      text = text.replaceAll(old, () => next);
    }
    writeFileSync(this.at(name), text);
    return () => {
      writeFileSync(this.at(name), before);
    };
  }

  /** Runs `hybrid` without a backend, a passphrase, a token, or a variable of the drill's lab. */
  public async offline(
    line: string,
    { cwd = this.at("."), variables = withoutTypeCheck } = {},
  ): Promise<Typed> {
    const { HYBRID_CACHE } = this.owner.env;
    const env = { ...userEnvironment(mkdtempSync("/run/home-")), HYBRID_CACHE };
    const words = [this.at("node_modules/.bin/hybrid"), ...line.split(" ")];
    return this.#shown(line, await converse(words, { cwd, env, variables }));
  }

  /** Runs `hybrid` with the engineer's accounts. */
  public async hybrid(line: string, cwd = this.at(".")): Promise<Typed> {
    return this.#shown(line, await this.owner.hybrid(line.split(" "), { cwd }));
  }

  #shown(line: string, end: Typed): Typed {
    const output = end.output.trimEnd().replaceAll(/^/gm, "    | ");
    this.context.measure(`hybrid ${line}`, `exit code ${end.code}\n${output}`);
    return end;
  }

  /** @throws Error if a line fails */
  public async type(lines: string, ...texts: readonly string[]): Promise<Typed> {
    const end = await this.owner.shell(`PATH=$PWD/node_modules/.bin:$PATH\n${lines}`, {});
    requireEnd(this.context, end, 0, ...texts);
    return end;
  }

  /** Writes a project of the same name whose stack file has the program's settings and workers. @returns its folder */
  public writeTwin(): string {
    const twin = mkdtempSync(path.join(this.packages, "twin-"));
    const { clusters, workers = [] } = programOf(this.at("."), stack) ?? {};
    const written = clusters?.[0]?.settings as JsonObject;
    const settings = { ...written, nodes: [...objectsAt(written, "nodes"), ...workers] };
    const sections = Object.entries(settings).map(([key, value]) => [fullKey(key), value] as const);
    const stored = parse(readFileSync(this.at(`Pulumi.${stack}.yaml`), "utf8")) as JsonObject;
    const config = { ...objectAt(stored, "config"), ...Object.fromEntries(sections) };
    writeFiles(twin, {
      [`Pulumi.${stack}.yaml`]: stackFileYaml({ ...stored, config }),
      "package.json": "{}\n",
    });
    writeProjectFiles(twin);
    const projectFile = path.join(twin, "Pulumi.yaml");
    writeFileSync(
      projectFile,
      readFileSync(projectFile, "utf8").replace(/^name: .*/m, "name: infra"),
    );
    symlinkSync(this.at("node_modules"), path.join(twin, "node_modules"));
    return twin;
  }
}
