import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { loadBackupSettings } from "../../../cli/backups/state/settings";
import { root } from "../../../base/root";
import { withoutExampleMarks } from "../exampleLines";

const directory = mkdtempSync(path.join(tmpdir(), "hybrid-backup-settings-"));
const write = (text: string): void => {
  writeFileSync(path.join(directory, "backup.yaml"), text);
};

let recipient = "";
beforeAll(async () => {
  recipient = await identityToRecipient(await generateX25519Identity());
});
beforeEach(() => {
  rmSync(path.join(directory, "backup.yaml"), { force: true });
});
afterAll(() => {
  rmSync(directory, { recursive: true });
});

const errorOf = (
  ...args: [options: { remote?: string }, command: "backup" | "restore", problems?: string[]]
): Promise<string> =>
  loadBackupSettings(directory, ...args).then(
    () => "no error",
    (error: unknown) => (error instanceof Error ? error.message : String(error)),
  );

describe("backup.yaml", () => {
  it("has defaults for its optional keys", async () => {
    write(`remote: gdrive:state\nrecipients: [${recipient}]\n`);
    expect(await loadBackupSettings(directory, {}, "backup")).toEqual({
      remote: "gdrive:state",
      recipients: [recipient],
      keep: { count: 30, days: 90 },
    });
  });

  it("is overridden by REMOTE, unless REMOTE is empty", async () => {
    write(`remote: gdrive:state\nrecipients: [${recipient}]\n`);
    expect(await loadBackupSettings(directory, { remote: "s3:b/p" }, "backup")).toMatchObject({
      remote: "s3:b/p",
    });
    expect(await loadBackupSettings(directory, { remote: "" }, "backup")).toMatchObject({
      remote: "gdrive:state",
    });
  });

  it("is not required for a restore", async () => {
    expect(
      await loadBackupSettings(directory, { remote: "/srv/backups" }, "restore"),
    ).toMatchObject({
      remote: "/srv/backups",
    });
  });

  it("reports all problems at once, with line, value and fix", async () => {
    write(
      "remote: there\nrecipients: [age1nobody]\nkeep: { count: 0, dayz: 3 }\nkeys: 1\nkeys: 2\n",
    );
    const message = await errorOf({}, "backup", ["--stack: missing"]);
    expect(message.split("\n")).toEqual([
      "The backup has 7 problems:",
      "  --stack: missing",
      expect.stringMatching(/^ {2}backup\.yaml: line 5: keys: is set twice, also in line 4/),
      expect.stringMatching(
        /^ {2}backup\.yaml: line 1: remote: expected .*absolute path, got "there"\. Fix: .*'rclone config'/,
      ),
      expect.stringMatching(
        /^ {2}backup\.yaml: line 2: recipients\[0\]: .*, got "age1nobody"\. Fix: .*# public key/,
      ),
      "  backup.yaml: line 3: keep.count: expected at least 1, got 0. Fix: set it to at least 1",
      "  backup.yaml: line 3: keep.dayz: unknown key, expected one of count, days. Fix: rename it to days",
      expect.stringMatching(/^ {2}backup\.yaml: line 5: keys: unknown key/),
    ]);
  });

  it("reports a missing remote and missing recipients with the commands that create them", async () => {
    write("recipients: []\n");
    const message = await errorOf({}, "backup");
    expect(message).toContain("2 problems");
    expect(message).toContain("--remote <name>:<path>");
    expect(message).toContain("hybrid secret generate");
  });

  it("does not print secrets in REMOTE or private keys in recipients", async () => {
    const remote = ":s3,access_key_id=A,secret_access_key=SECRETTEXT:bucket";
    write("recipients: [AGE-SECRET-KEY-1SECRETTEXT]\n");
    const message = await errorOf({ remote }, "restore");
    expect(message).toMatch(/^ {2}--remote: expected a remote without secrets/m);
    expect(message).toContain("rclone config");
    expect(message).not.toContain("SECRETTEXT");
  });

  it.each(["- a\n", "remote: [", "text"])("rejects %j, which is not a map", async (text) => {
    write(text);
    expect(await errorOf({}, "restore")).toContain("backup.yaml: line 1: ");
  });

  it("contains only examples that work without their comment marks", async () => {
    const template = readFileSync(path.join(root, "backup.yaml"), "utf8").replace(
      /^recipients:$/m,
      `$&\n  - ${recipient}`,
    );
    const variants = withoutExampleMarks(template);
    expect(variants.length).toBeGreaterThan(0);
    for (const text of variants) {
      write(text);
      expect(await loadBackupSettings(directory, {}, "backup")).toMatchObject({
        remote: "gdrive:hybrid-state",
        recipients: [recipient],
      });
    }
  });
});
