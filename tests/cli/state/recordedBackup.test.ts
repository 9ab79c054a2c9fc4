import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { formatSheet, parseSheet } from "../../../cli/backups/sheet/sheet";
import { run } from "../../../base/processes";
import { pulumiProgram } from "../../support/fakePulumi";
import { recordedFile, recordedText, releasesWith } from "../../support/recordedState";
import {
  type CommandResult,
  type FakeProgram,
  type MachineInput,
  runHybrid,
} from "../../support/runHybrid";

let directory = "";
let imported = "";

beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), "hybrid-recorded-backup-"));
  imported = "";
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

const textOf = (name: string): string => readFileSync(path.join(directory, name), "utf8");

/** A backend without stacks that stores an imported state. */
const pulumi = pulumiProgram([], (_, { input = imported }) => ({
  stdout: (imported = input.toString()),
}));

const restore = (options: readonly string[], input: MachineInput = {}): Promise<CommandResult> =>
  runHybrid(["state", "restore", "--stack", "prod", ...options], {
    directory,
    env: { PULUMI_CONFIG_PASSPHRASE: "recorded" },
    ...input,
    programs: { pulumi, rclone: "real", ...input.programs },
  });

/** Secrets are reduced to their length, because each encryption has a new nonce. */
function resourcesOf(state: string): readonly unknown[] {
  const { deployment } = JSON.parse(state, (key, value: unknown) =>
    key === "ciphertext" ? String(value).length : value,
  ) as { deployment: { resources: unknown[] } };
  return deployment.resources;
}

describe.each(releasesWith("age-identity.txt"))("a state backup of version %s", (release) => {
  const remote = recordedFile(release, "backups");
  const identity = ["--identity", recordedFile(release, "age-identity.txt")];

  beforeEach(() => {
    writeFileSync(path.join(directory, "package.json"), "{}");
    writeFileSync(path.join(directory, "Pulumi.yaml"), "name: hybrid\n");
  });

  /** The stack gets a bucket, which is the folder `content`. Its key is on the sheet. */
  function addBucket(content: string): MachineInput {
    const bucket = { bucket: "backups", endpoint: "https://127.0.0.1:1" };
    const config = { "hybrid:cluster": { name: "main" }, "hybrid:backup": bucket };
    const stackFile = { encryptionsalt: "v1:a:v1:b:c", config };
    writeFileSync(path.join(directory, "Pulumi.prod.yaml"), JSON.stringify(stackFile));
    mkdirSync(path.join(directory, "keys"), { recursive: true });
    const keys = { accessKeyId: "id", secretKey: "key", identity: "none", passphrase: "none" };
    writeFileSync(
      path.join(directory, "keys", "prod.sheet.txt"),
      formatSheet({ project: "hybrid", stack: "prod", prefix: "main", ...bucket, ...keys }),
    );
    const rclone: FakeProgram = (args, options) =>
      run(
        "rclone",
        args.map((arg) => arg.replace("store:backups/main/state", content)),
        options,
      );
    return { programs: { rclone } };
  }

  it("is refused in the bucket, after a no, and in a script of a stack with a bucket", async () => {
    const declined = await restore([...identity, "--remote", remote], {
      isTerminal: true,
      input: "no\n",
    });
    expect(declined.stderr).toContain("not confirmed");
    expect(readdirSync(directory)).toEqual(["Pulumi.yaml", "package.json"]);
    const agreed = { isTerminal: true, input: "yes\n" };
    const allowed = [...identity, "--allow-unauthenticated"];
    expect((await restore(allowed, { ...addBucket(remote), ...agreed })).stderr).toContain(
      "is forged",
    );
    writeFileSync(path.join(directory, "backup.yaml"), JSON.stringify({ remote }));
    expect((await restore(identity, addBucket(directory))).stderr).toContain(
      "run the command on a terminal",
    );
    expect(imported).toBe("");
  });

  it("keeps --forget-pending in the printed command, which would otherwise ask for it again", async () => {
    const { stderr } = await restore([...identity, "--remote", remote, "--forget-pending"]);
    expect(stderr).toContain("--stack prod --forget-pending --allow-unauthenticated");
  });

  it("restores the whole state and the stack file in a script, only with the printed option", async () => {
    const unasked = await restore([...identity, "--remote", remote]);
    expect([unasked.code, imported]).toEqual([1, ""]);
    expect(unasked.calls.join()).not.toContain("pulumi preview");
    expect(readdirSync(directory)).toEqual(["Pulumi.yaml", "package.json"]);
    const [, at = ""] = /--allow-unauthenticated --remote .* --at (\S+)/.exec(unasked.stderr) ?? [];
    const allowed = [...identity, "--allow-unauthenticated", "--remote", remote, "--at", at];
    expect(await restore(allowed)).toMatchObject({ code: 0, stderr: "" });
    expect(resourcesOf(imported).length).toBeGreaterThan(100);
    expect(resourcesOf(imported)).toEqual(resourcesOf(recordedText(release, "state.json")));
    expect(textOf("Pulumi.prod.yaml")).toBe(
      readFileSync(recordedFile(release, "Pulumi.prod.yaml"), "utf8"),
    );
  });
});

describe.each(releasesWith("sheet.txt"))("the sheet and the state backup of %s", (release) => {
  const { endpoint, bucket, secretKey, ...keys } = parseSheet(recordedText(release, "sheet.txt"));

  it("name the bucket and its key", () => {
    expect([endpoint, bucket]).toEqual(["https://127.21.0.250/", "hybrid-backups"]);
    expect(secretKey).toMatch(/^\S+$/);
  });

  it("give the whole state, the stack file and the project", async () => {
    const remote = recordedFile(release, "backups");
    const { project, stack, identity, passphrase } = keys;
    const input = formatSheet({ project, stack, identity, passphrase, remote });
    const fetched = await runHybrid("state fetch", {
      directory,
      input,
      programs: { rclone: "real" },
    });
    expect(fetched).toMatchObject({ code: 0, stderr: "" });
    expect(textOf("Pulumi.prod.yaml")).toBe(
      readFileSync(recordedFile(release, "Pulumi.prod.yaml"), "utf8"),
    );
    expect(textOf("index.ts")).toBe(recordedText(release, "index.ts.txt"));
    writeFileSync(path.join(directory, "package.json"), "{}");
    expect(await restore(["--remote", remote])).toMatchObject({ code: 0, stderr: "" });
    expect(resourcesOf(imported)).toEqual(resourcesOf(recordedText(release, "state.json")));
  });
});
