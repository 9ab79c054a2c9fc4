import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { refuseOutdatedState } from "../../../cli/backups/state/refuseOutdatedState";
import { replaceProject } from "../../../cli/backups/state/restoreProject";
import { exitCodes } from "../../../cli/base/command/exitCodes";
import { checkDestinations } from "../../../cli/health/doctor/stateBackup";
import { recoveryVariable } from "../../../config/run/recoveryRun";
import { type Answer, pulumiProgram } from "../../support/fakePulumi";
import { fakeContext, fakeMachine, runHybrid } from "../../support/runHybrid";
import { deployed, newState } from "./states";

/* Machines with their own backends, and the real rclone on a shared folder. The drill `state` has the engine and S3. */

let [base, remote, identity] = ["", "", ""];
const inYear = (year: number): Date => new Date(`${year}-01-01`);
const first = newState(inYear(2020));

beforeEach(async () => {
  base = mkdtempSync(path.join(tmpdir(), "hybrid-outdated-"));
  [remote, identity] = [path.join(base, "remote"), await generateX25519Identity()];
});
afterEach(() => {
  rmSync(base, { recursive: true });
});

async function machine(state: string, place = remote) {
  const directory = mkdtempSync(path.join(base, "project-"));
  const files = {
    "package.json": "{}",
    "Pulumi.yaml": "name: hybrid\n",
    "Pulumi.prod.yaml": "config: {}\n",
    "backup.yaml": JSON.stringify({
      remote: place,
      recipients: [await identityToRecipient(identity)],
    }),
    "keys/age-identity.txt": identity,
  };
  mkdirSync(path.join(directory, "keys"));
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(directory, name), text);
  const listed = { name: "prod", lastUpdate: "2020-01-01" };
  const answer: Answer = (args, { input, env }) => {
    if (args[0] === "preview" && own.hasFinding && env?.[recoveryVariable] !== "true")
      return { code: 255, stderr: "error: Pulumi.prod.yaml has 1 problem" };
    if (args[1] !== "import") return { stdout: own.state };
    if (own.isReadOnly) return { code: 255, stderr: "error: access denied" };
    own.state = String(input);
    if (own.countsImports) listed.lastUpdate = new Date(Date.now() + 1).toISOString();
    return {};
  };
  const pulumi: Answer = (...call) => pulumiProgram([listed], answer)(...call);
  const programs = { pulumi, rclone: "real" } as const;
  const own = {
    state,
    directory,
    listed,
    isReadOnly: false,
    hasFinding: false,
    /** As Pulumi Cloud does. */
    countsImports: false,
    hybrid: (line: string) =>
      runHybrid(`${line} --stack prod`, {
        directory,
        programs,
        env: { PULUMI_CONFIG_PASSPHRASE: "p" },
      }),
    doctor: async () => {
      const context = fakeContext({ directory, stack: "prod" }, fakeMachine({ programs }));
      return (await checkDestinations(context)).findings;
    },
    pulumi,
    /** The comparison before a deployment. @returns its warnings */
    compare: async (engine = pulumi): Promise<string> => {
      const fake = fakeMachine({ programs: { ...programs, pulumi: engine } });
      await refuseOutdatedState(fakeContext({ directory, stack: "prod" }, fake));
      return fake.printed.output;
    },
  };
  return own;
}

const stored = (): readonly string[] => readdirSync(path.join(remote, "hybrid", "prod"));
const catchUp = "hybrid state restore --stack prod --replace --with-project";

it("stops an outdated state in each command that deploys or backs up, although it was written later", async () => {
  const old = await machine(deployed(first, inYear(2030), "old"));
  await (await machine(deployed(first, inYear(2021), "new"))).hybrid("state backup");
  const before = [stored(), old.state];
  const lines = ["up --yes", "destroy --skip-backup", "upgrade", "replace-node a", "app purge a"];
  for (const line of [...lines, "state backup"]) {
    const { code, stderr } = await old.hybrid(line);
    expect([line, code, stderr]).toEqual([line, 1, expect.stringContaining(`Fix: ${catchUp}\n`)]);
  }
  expect([stored(), old.state]).toEqual(before);
  expect(await old.doctor()).toMatchObject([
    { outcome: "problem", fix: expect.stringContaining(catchUp) as string },
  ]);
});

it("lets a descendant pass, although its clock is behind", async () => {
  const laptop = await machine(deployed(first, inYear(2040), "ahead"));
  await laptop.hybrid("state backup");
  expect(await (await machine(deployed(laptop.state, inYear(2021), "b"))).compare()).toBe("");
});

it("opens a backup of 0.4.0, and without the identity only warns", async () => {
  const newest = deployed(first, inYear(2021), "new");
  await (await machine(newest)).hybrid(`state backup --remote ${remote}`);
  for (const name of stored().filter((one) => !one.endsWith(".age")))
    rmSync(path.join(remote, "hybrid", "prod", name));
  expect(await (await machine(newest)).compare()).toBe("");
  const old = await machine(first);
  await expect(old.compare()).rejects.toThrow("the state is outdated");
  rmSync(path.join(old.directory, "keys"), { recursive: true });
  expect(await old.compare()).toMatch(/^warning: prod: the state may be outdated: the backup of/);
});

it("only warns of a destination that fails, and then leaves the generation", async () => {
  const own = await machine(first, "nowhere:backups");
  expect(await own.compare()).toMatch(/^warning: prod: the state may be outdated: the remote/);
  expect([(await own.hybrid("state backup")).code, own.state]).toEqual([1, first]);
});

it("warns if invalid settings prevent the comparison, but not without settings", async () => {
  const own = await machine(first);
  writeFileSync(path.join(own.directory, "backup.yaml"), "remot: x\n");
  expect(await own.compare()).toMatch(/^warning: prod: the state may be outdated: .*remot/s);
  for (const name of ["backup.yaml", "keys"])
    rmSync(path.join(own.directory, name), { recursive: true });
  expect(await own.compare()).toBe("");
});

it("calls a list of backups incomplete if a stack file, which can name a bucket, is unreadable", async () => {
  const { directory, hybrid } = await machine(first);
  await hybrid("state backup");
  writeFileSync(path.join(directory, "Pulumi.prod.yaml"), "config: [\n");
  const { code, stdout, stderr } = await runHybrid("state backups", {
    directory,
    programs: { rclone: "real" },
  });
  expect([code, stdout, stderr]).toEqual([
    exitCodes.incomplete,
    expect.stringContaining("hybrid/prod"),
    expect.stringContaining("is not listed: Pulumi.prod.yaml"),
  ]);
});

it("backs up a state that it cannot write, and supersedes nothing with one", async () => {
  const [runner, old] = [await machine(deployed(first, inYear(2021), "a")), await machine(first)];
  [runner.isReadOnly, old.isReadOnly] = [true, true];
  expect((await runner.hybrid("state backup")).code).toBe(0);
  const { code, stderr } = await old.hybrid("state backup --supersede");
  expect([code, stderr]).toEqual([1, expect.stringContaining("cannot record this backup")]);
});

it("warns a stack without a state, and restores the backup that is ahead, whatever its time", async () => {
  const laptop = await machine(first);
  const now = jest.useFakeTimers({ now: inYear(2040), advanceTimers: true });
  await laptop.hybrid("state backup").finally(() => now.useRealTimers());
  laptop.state = deployed(laptop.state, inYear(2021), "later");
  await laptop.hybrid("state backup");
  const empty = await machine('{"version": 3, "deployment": {}}');
  expect(await empty.compare()).toContain("has no state, but backups of one");
  await empty.hybrid("state restore --allow-unauthenticated");
  expect(empty.state).toBe(laptop.state);
});

it("tells a new cluster under the former name to supersede, and not to restore the former one", async () => {
  await (await machine(deployed(first, inYear(2021), "former"))).hybrid("state backup");
  const anew = await machine(deployed(newState(inYear(2040)), inYear(2041), "new"));
  const { code, stderr } = await anew.hybrid("state backup");
  const [, fix = ""] = /Fix: .*?hybrid (.*) --stack prod --supersede\n/.exec(stderr) ?? [];
  expect([code, fix, stderr]).toEqual([1, "state backup", expect.stringContaining(catchUp)]);
  expect((await anew.hybrid(`${fix} --supersede`)).code).toBe(0);
  expect(await anew.compare()).toBe("");
});

it("is current in a backend that lists the import of the generation as an update", async () => {
  const own = await machine(deployed(first, inYear(2021), "a"));
  own.countsImports = true;
  await own.hybrid("state backup");
  expect(await own.doctor()).toMatchObject([{ outcome: "ok" }]);
  own.state = deployed(own.state, inYear(2040), "later");
  own.listed.lastUpdate = "2040-01-01";
  expect(await own.doctor()).toMatchObject([{ outcome: "problem" }]);
});

it("saves a state before it overwrites it", async () => {
  await (await machine(deployed(first, inYear(2021), "new"))).hybrid("state backup");
  const old = await machine(first);
  const { stdout } = await old.hybrid("state restore --replace --allow-unauthenticated");
  const [, folder = ""] = /saved in (.*)/.exec(stdout) ?? [];
  expect(readFileSync(path.join(old.directory, folder, "state.json"), "utf8")).toBe(first);
  expect(await old.compare()).toBe("");
});

it("restores a state without an error while a finding stands", async () => {
  await (await machine(deployed(first, inYear(2021), "new"))).hybrid("state backup");
  const old = await machine(first);
  old.hasFinding = true;
  const { code, stdout } = await old.hybrid("state restore --replace --allow-unauthenticated");
  expect([code, stdout]).toEqual([0, expect.stringContaining("the preview has no changes")]);
});

it("warns if catching up changes files that another stack uses too", async () => {
  const { directory } = await machine(first);
  const catchUpWith = (...names: readonly string[]): string => {
    for (const name of names) writeFileSync(path.join(directory, name), "own");
    const fake = fakeMachine({});
    const files = { "Pulumi.prod.yaml": "config: {}\n", "index.ts": "" };
    replaceProject(fakeContext({ directory, stack: "prod" }, fake), { files });
    return fake.printed.output;
  };
  mkdirSync(path.join(directory, "custom"));
  expect(catchUpWith("custom/a.ts", "index.ts")).not.toContain("warning");
  expect(catchUpWith("Pulumi.test.yaml", "Pulumi.prod.yaml")).not.toContain("warning");
  expect(catchUpWith("custom/a.ts", "index.ts")).toMatch(
    /warning: custom\/a.ts, index.ts: .* the stack test .*keys\/replaced/,
  );
});

it("compares a state whose attribute file a killed engine has left empty", async () => {
  const old = await machine(deployed(first, inYear(2030), "old"));
  await (await machine(deployed(first, inYear(2021), "new"))).hybrid("state backup");
  const file = path.join(base, ".pulumi", "stacks", "prod.json.attrs");
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, "");
  const engine: Answer = (args, options) => {
    if (args.includes("whoami")) return { stdout: JSON.stringify({ url: `file://${base}` }) };
    return readdirSync(path.dirname(file)).length > 0
      ? { code: 255, stderr: "error: failed to load checkpoint: EOF" }
      : old.pulumi(args, options);
  };
  await expect(old.compare(engine)).rejects.toThrow(catchUp);
});
