import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import { parseDocument, stringify } from "yaml";
import type { DaemonStage } from "../../grounds/daemons/run";
import type { Drill, DrillContext } from "../../harness/drill";
import { shell } from "../../harness/hybrid";
import * as state from "./stage";

type Context = DrillContext<DaemonStage>;

const { places, stackFile } = state;
const backUp = "hybrid state backup --stack prod";
const up = "pulumi up --stack prod --yes --skip-preview --non-interactive";
const deploy = (token: string): string =>
  `pulumi config set --stack prod --secret token ${token} && ${up}`;

/** A project and its backend. */
class Machine {
  public readonly project: string;

  /** @param from the project that it copies, as Git does */
  public constructor(
    private readonly context: Context,
    name: string,
    from: string,
    public readonly backend = `/run/state/${name}-backend`,
  ) {
    this.project = `/run/state/${name}`;
    const filter = (file: string): boolean => !/\/(keys|\.tools)$/.test(file);
    cpSync(from, this.project, { recursive: true, verbatimSymlinks: true, filter });
    mkdirSync(backend, { recursive: true });
  }

  public at(...names: readonly string[]): string {
    return path.join(this.project, ...names);
  }

  public read(...names: readonly string[]): string {
    return readFileSync(this.at(...names), "utf8");
  }

  public write(name: string, text: string): void {
    mkdirSync(path.dirname(this.at(name)), { recursive: true });
    writeFileSync(this.at(name), text);
  }

  /** Runs a line of the shell, and checks its exit code and its output. @returns the output */
  public async run(line: string, code = 0, text = ""): Promise<string> {
    const inherited = Object.entries(process.env).filter(([name]) => !/^(RCLONE|AWS)_/.test(name));
    const own = { PULUMI_BACKEND_URL: `file://${this.backend}` };
    const env = { ...Object.fromEntries(inherited), ...own };
    const { code: seen, output } = await shell(line, { cwd: this.project, env });
    const what = `${path.basename(this.project)}: ${line}`;
    this.context.check(what, (seen === code && output.includes(text)) || [seen, output], true);
    return output;
  }

  public async token(): Promise<string> {
    return (await this.run("pulumi stack output token --stack prod --show-secrets")).trim();
  }
}

const backupsInBucket = async (): Promise<number> =>
  (await (await fetch(`http://${state.s3}/drill?prefix=shared/`)).text()).split(".age<").length - 1;

/** Two laptops with the same project and the same state, each in its own backend. */
async function twoLaptops(context: Context): Promise<readonly [Machine, Machine]> {
  const old = new Machine(context, "old", places.project);
  cpSync(places.backend, old.backend, { recursive: true });
  const file = parseDocument(old.read(stackFile));
  file.setIn(["config", "hybrid:cluster"], { name: "shared" });
  file.setIn(["config", "hybrid:backup"], { bucket: "drill", endpoint: `http://${state.s3}` });
  old.write(stackFile, file.toString());
  old.write("backup.yaml", stringify({ recipients: [await state.recipientOf(places.identity)] }));
  old.write("custom/removed.js", "");
  for (const key of ["backupAccessKeyId", "backupSecretKey"])
    await old.run(`pulumi config set --stack prod --secret hybrid:${key} the-${key}`);
  const listed = await old.run("pulumi stack ls --json");
  await old.run(backUp);
  context.check("a backup is no update", await old.run("pulumi stack ls --json"), listed);
  const current = new Machine(context, "current", old.project);
  for (const one of [old, current])
    one.write("keys/age-identity.txt", readFileSync(places.identity, "utf8"));
  await current.run("hybrid state restore --stack prod", 0, "the preview has no changes");
  return [old, current];
}

/** @returns the two commands of the message: to catch up, and to continue with the older state */
async function refused(machine: Machine, line: string): Promise<readonly [string, string]> {
  const before = await backupsInBucket();
  const output = await machine.run(line, 1, "the state is outdated");
  const [, catchUp = "false", supersede = "false"] =
    /Fix: (.*)\n.*: (hybrid .*)/.exec(output) ?? [];
  if ((await backupsInBucket()) !== before) throw new Error(`${line}: has uploaded a backup`);
  return [catchUp, supersede];
}

async function catchUp(context: Context, old: Machine, current: Machine): Promise<void> {
  const own = old.read(stackFile);
  const [fix] = await refused(old, backUp);
  await old.run(fix, 0, "the preview has no changes");
  context.check("the state", await old.token(), "of-the-runner");
  context.check("the stack file", old.read(stackFile), current.read(stackFile));
  context.check("custom/", readdirSync(old.at("custom")).includes("removed.js"), false);
  const [saved = ""] = readdirSync(old.at("keys/replaced")).map((one) => `keys/replaced/${one}`);
  context.check("the saved stack file", old.read(saved, "project", stackFile), own);
  context.check("the saved file", existsSync(old.at(saved, "project/custom/removed.js")), true);
  await old.run(backUp);
  await current.run(backUp);

  await old.run(`pulumi stack import --stack prod --file ${saved}/state.json`);
  context.check("the saved state", await old.token(), "diverged");
}

export const outdated: Drill<DaemonStage> = {
  name: "outdated",
  description: "of two projects, the outdated one stops and catches up; a fresh runner passes",
  run: async (context) => {
    const [old, current] = await context.step("two laptops", () => twoLaptops(context));
    await context.step("one changes only the project", async () => {
      rmSync(current.at("custom/removed.js"));
      await current.run(backUp);
      await refused(old, backUp);
    });
    await context.step("a fresh runner on its backend, without the age identity", async () => {
      const runner = new Machine(context, "runner", current.project, current.backend);
      const refresh = "pulumi refresh --stack prod --yes --skip-preview --non-interactive";
      await runner.run(`${deploy("of-the-runner")} && ${refresh}`);
      await Promise.all([runner.run(backUp), runner.run(backUp)]);
      current.write(stackFile, runner.read(stackFile));
      await current.run(backUp);
    });
    await context.step("the other is outdated, also after a later 'pulumi up'", async () => {
      await old.run(deploy("diverged"));
      for (const line of ["up --yes", "destroy --confirm shared --skip-backup"])
        await refused(old, `hybrid ${line} --stack prod`);
    });
    await context.step("the fix of the message", () => catchUp(context, old, current));
    await context.step("the owner chooses the older state", async () => {
      const [, supersede] = await refused(old, backUp);
      await old.run(supersede);
      const [fix] = await refused(current, backUp);
      await current.run(`${fix} || [ $? = 3 ]`);
      context.check("the state of the other laptop", await current.token(), "diverged");
    });
  },
};
