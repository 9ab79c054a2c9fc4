import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { type Archive, readArchive } from "../../../cli/backups/state/archive";
import { decrypt } from "../../../cli/backups/state/encryption";
import { objectPath, readObjectPath, unverifiedPath } from "../../../cli/backups/state/objectName";
import { lastingSettings } from "../../../cli/backups/state/settings";
import { run } from "../../../base/processes";
import type { StackInfo } from "../../../base/pulumi/cli";
import { type Answer, pulumiProgram } from "../../support/fakePulumi";
import { type CommandResult, type FakeProgram, runHybrid } from "../../support/runHybrid";

/* With the real rclone on a folder, and with faults that the state drill cannot reproduce. */

let [directory, remote, identity] = ["", "", ""];

function write(file: string, content: string | Buffer): void {
  mkdirSync(path.dirname(path.resolve(directory, file)), { recursive: true });
  writeFileSync(path.resolve(directory, file), content);
}

beforeEach(async () => {
  directory = mkdtempSync(path.join(tmpdir(), "hybrid-back-up-"));
  remote = mkdtempSync(path.join(tmpdir(), "hybrid-remote-"));
  identity = await generateX25519Identity();
  write("package.json", "{}");
  write("Pulumi.yaml", "name: hybrid\n");
  write(
    "backup.yaml",
    JSON.stringify({
      remote,
      recipients: [await identityToRecipient(identity)],
      keep: { count: 1, days: 0 },
    }),
  );
});
afterEach(() => {
  for (const folder of [directory, remote]) rmSync(folder, { recursive: true });
});

const state = (count: number) => ({
  stdout: JSON.stringify({
    version: 3,
    deployment: {
      resources: Array.from({ length: count }, (_, n) => ({ urn: `urn:${n}`, type: "a" })),
    },
  }),
});

interface World {
  readonly stacks?: readonly StackInfo[];
  readonly answer?: Answer;
  readonly rclone?: FakeProgram;
}

const backUp = (
  option = "--all",
  { stacks = [{ name: "prod" }], answer = () => state(1), rclone = "real" }: World = {},
): Promise<CommandResult> =>
  runHybrid(`state backup ${option}`, {
    directory,
    programs: { pulumi: pulumiProgram(stacks, answer), rclone },
  });

const stored = () =>
  readdirSync(remote, { recursive: true, encoding: "utf8" }).flatMap((file) => {
    const name = readObjectPath(file);
    return name === undefined ? [] : [{ ...name, file: path.join(remote, file) }];
  });

const verifiedStacks = (): readonly string[] =>
  stored()
    .flatMap(({ isVerified, stack }) => (isVerified ? stack : []))
    .toSorted();

const onlyBackup = (): Buffer => readFileSync(stored()[0]?.file ?? "");

const archive = async (): Promise<Archive> => readArchive(await decrypt(onlyBackup(), [identity]));

/** Stores a file of the stack `prod`. @returns its path */
function put(time: Date, pathOf = objectPath): string {
  const file = path.join(
    remote,
    pathOf({ project: "hybrid", stack: "prod", time, checksum: "0".repeat(64) }),
  );
  write(file, "good");
  return file;
}

const longAgo = new Date("2020-01-01");
const twoStacks = [{ name: "prod" }, { name: "lab" }];

describe("hybrid state backup", () => {
  it("backs up all stacks that have resources, encrypted, and 'state backups' lists them", async () => {
    const { code, stdout } = await backUp("--all", {
      stacks: [...twoStacks, { name: "new" }],
      answer: (_, { stack }) => state(stack === "new" ? 0 : 2),
    });
    expect([code, stored().length, verifiedStacks()]).toEqual([0, 2, ["lab", "prod"]]);
    expect(stdout).toContain("new: skipped, because the stack has no resources");
    expect(onlyBackup().toString("latin1")).toMatch(/^age-encryption\.org\/v1\n/);
    expect(onlyBackup().includes("deployment")).toBe(false);
    const listed = await runHybrid("state backups --json", {
      directory,
      programs: { rclone: "real" },
    });
    expect(JSON.parse(listed.stdout)).toMatchObject([
      { stack: "prod", destination: remote },
      { stack: "lab" },
    ]);
  });

  it("fails for a stack without resources, and keeps its earlier backup", async () => {
    const earlier = put(longAgo);
    const { code, stderr } = await backUp("--stack prod", { answer: () => state(0) });
    expect([code, stderr]).toEqual([1, expect.stringContaining("nothing was backed up")]);
    expect(stored()).toMatchObject([{ file: earlier }]);
  });

  it("includes a stack file in UTF-16 and the files that it names, and reports a missing one", async () => {
    const text = "config: {apps: [{files: {/a: {file: ./a.conf}, /b: {file: b}}}]}\n";
    write("Pulumi.prod.yaml", Buffer.from(`\uFEFF${text}`, "utf16le"));
    write("a.conf", "a");
    expect((await backUp()).stdout).toContain('got "b", which does not exist');
    expect((await archive()).files).toMatchObject({ "Pulumi.prod.yaml": text, "a.conf": "a" });
  });

  it("writes no backup without an HMAC to the bucket, and still serves the remote", async () => {
    write(
      "Pulumi.prod.yaml",
      "config: {hybrid:cluster: {name: main}, hybrid:backup: {bucket: backups, endpoint: 'https://127.0.0.1:1'}}\n",
    );
    const key = { value: "a-key", secret: true };
    const secrets = JSON.stringify({
      "hybrid:backupAccessKeyId": key,
      "hybrid:backupSecretKey": key,
    });
    const { stderr, calls } = await backUp("--all", {
      answer: ([command]) => (command === "config" ? { stdout: secrets } : state(1)),
      rclone: (args, options) =>
        args[1]?.startsWith("store:") ? { stdout: "[]" } : run("rclone", args, options),
    });
    expect(stderr).toContain("needs the stack's passphrase");
    expect([calls.filter((call) => /(?<!lsjson) store:/.test(call)), verifiedStacks()]).toEqual([
      [],
      ["prod"],
    ]);
  });

  it("deletes expired backups and the failed uploads of more than a day, and counts no upload as a backup", async () => {
    const uploads = [-0.1, 0.5, 2].map((days) =>
      put(new Date(Date.now() - days * 86_400_000), unverifiedPath),
    );
    await backUp();
    expect(uploads.map((file) => existsSync(file))).toEqual([true, true, false]);
    const [earlier] = stored().filter(({ isVerified }) => isVerified);
    await backUp();
    expect([existsSync(earlier?.file ?? "."), verifiedStacks()]).toEqual([false, ["prod"]]);
    const names = readdirSync(path.join(remote, "hybrid", "prod"));
    expect(names.filter((name) => name.includes("descent"))).toHaveLength(1);
  });

  it("deletes any number of expired backups, with a command line of the same length", async () => {
    const lengths: number[] = [];
    const rclone: FakeProgram = (args, options) => {
      if (args[0] === "delete") lengths.push(args.length);
      return run("rclone", args, options);
    };
    put(new Date("2021-01-01"));
    for (const count of [1, 20]) {
      const expired = Array.from({ length: count }, (_, n) => put(new Date(Number(longAgo) + n)));
      expect((await backUp("--all", { rclone })).code).toBe(0);
      expect(expired.filter((file) => existsSync(file))).toEqual([]);
    }
    expect(lengths).toEqual([lengths[0], lengths[0]]);
  });

  it("succeeds if another backup has just deleted the expired one", async () => {
    const [expired] = [put(longAgo), put(new Date("2021-01-01"))];
    const rclone: FakeProgram = (args, options) => {
      if (args[0]?.startsWith("delete")) rmSync(expired);
      return run("rclone", args, options);
    };
    expect([(await backUp("--all", { rclone })).code, existsSync(expired)]).toEqual([0, false]);
  });

  it.each([
    ["loses uploads", "rcat", {}, "rejected 'rclone cat'"],
    ["returns other bytes", "cat", { stdout: "other" }, "returned other bytes"],
    ["truncates a renamed file", "moveto", undefined, "with its full size"],
    ["cannot rename files", "moveto", { code: 1, stderr: "refused" }, "'rclone moveto':\nrefused"],
  ])("fails if the remote %s, and keeps the earlier backup", async (_, verb, answer, message) => {
    const earlier = put(longAgo);
    const rclone: FakeProgram = async (args, options) => {
      if (args[0] === verb && answer) return answer;
      const result = await run("rclone", args, options);
      if (args[0] === verb) truncateSync(args[2] ?? "", 1);
      return result;
    };
    const { code, stderr } = await backUp("--all", { rclone });
    expect([code, stderr]).toEqual([1, expect.stringContaining(message)]);
    expect(readFileSync(earlier, "utf8")).toBe("good");
  });

  it("exports the state again if it changes during the export", async () => {
    const exports = [1, 2, 3, 3];
    await backUp("--all", { answer: () => state(exports.shift() ?? 3) });
    expect((await archive()).state).toBe(state(3).stdout);
  });

  it("fails if the state changes during every export", async () => {
    let count = 0;
    const { stderr } = await backUp("--all", { answer: () => state(++count) });
    expect(stderr).toContain("changed during each of 3 attempts");
  });

  it("reports a stack that is being changed or cannot be exported, and backs up the others", async () => {
    const { code, stderr } = await backUp("--all", {
      stacks: [{ name: "busy", updateInProgress: true }, ...twoStacks],
      answer: (_, { stack }) => (stack === "prod" ? { code: 255, stderr: "no access" } : state(1)),
    });
    expect(stderr).toMatch(
      /'busy' is being changed:[^]*pulumi cancel --yes busy\nprod: .*no access/,
    );
    expect([code, verifiedStacks()]).toEqual([1, ["lab"]]);
  });

  it("rejects an unknown stack and lists the existing ones", async () => {
    expect((await backUp("--stack pord", { stacks: twoStacks })).stderr).toContain(
      'stack: does not exist, got "pord". Fix: use one of these: prod, lab',
    );
  });

  it("reports the pending operations of an interrupted run", async () => {
    const pending = [{ type: "creating", resource: { urn: "urn:half" } }];
    const text = JSON.stringify({ version: 3, deployment: { pending_operations: pending } });
    const { stdout } = await backUp("--all", { answer: () => ({ stdout: text }) });
    expect(stdout).toMatch(/creating urn:half[^]*hybrid recover --stack prod/);
  });
});

describe("in CI", () => {
  beforeEach(() => {
    process.env["CI"] = "true";
  });
  afterEach(() => {
    delete process.env["CI"];
  });

  it("fails if its only destination is a folder, unless the owner writes it as the fix says", async () => {
    const { code, stderr } = await backUp();
    expect([code, stored()]).toEqual([1, []]);
    expect(stderr).toContain(`outlasts the CI runner, got the folder ${remote}. Fix:`);
    const [, kept = ""] = /write "(.*)"/.exec(stderr) ?? [];
    expect(await backUp(`--all --remote ${kept}`)).toMatchObject({ code: 0 });
    expect(verifiedStacks()).toEqual(["prod"]);
  });

  it("uses only the bucket beside a folder, and keeps a remote of rclone", () => {
    const settings = { recipients: [], keep: { count: 1, days: 0 }, usesBucket: true } as const;
    const remoteOf = (given: string) =>
      lastingSettings({ ...settings, recipients: [], remote: given }).remote;
    expect([remoteOf(remote), remoteOf("gdrive:state")]).toEqual([undefined, "gdrive:state"]);
  });
});
