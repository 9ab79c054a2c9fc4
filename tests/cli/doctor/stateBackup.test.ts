import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { recordSheet } from "../../../cli/backups/sheet/record";
import { objectPath, unverifiedPath } from "../../../cli/backups/state/objectName";
import { pulumiProgram, stateText } from "../../support/fakePulumi";
import { fakeContext } from "../../support/runHybrid";
import { checkContext, runCheck } from "./checkContext";

const checksum = "0".repeat(64);
const deployed = {
  urn: "urn:pulumi:test::hybrid::pulumi:pulumi:Stack::hybrid-test",
  type: "pulumi:pulumi:Stack",
};
const recipient = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p";

describe("the check of the state backups", () => {
  let directory: string;
  const remote = (): string => path.join(directory, "remote");

  beforeEach(() => {
    directory = mkdtempSync(path.join(tmpdir(), "hybrid-doctor-state-"));
    writeFileSync(path.join(directory, "Pulumi.yaml"), "name: hybrid\n");
    mkdirSync(remote());
    writeFileSync(
      path.join(directory, "backup.yaml"),
      JSON.stringify({ remote: remote(), recipients: [recipient] }),
    );
  });

  afterEach(() => {
    rmSync(directory, { recursive: true });
  });

  const put = (time: string, pathOf = objectPath, stack = "test"): void => {
    const name = { project: "hybrid", stack, time: new Date(time), checksum };
    const file = path.join(remote(), pathOf(name));
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, "sealed");
  };
  const findings = async (lastUpdate: string, resources = [deployed]) => {
    const stacks = [{ name: "organization/hybrid/test", lastUpdate }];
    const pulumi = pulumiProgram(stacks, () => ({ stdout: stateText(resources) }));
    const context = { ...checkContext({ origin: "http://127.0.0.1", pulumi }), directory };
    return runCheck(context, "state-backup");
  };
  const check = async (lastUpdate: string) => (await findings(lastUpdate))[0];
  /** The same folder, as a remote that may be on another machine. */
  const useRemote = (): void => {
    const settings = { remote: `:local:${remote()}`, recipients: [recipient] };
    writeFileSync(path.join(directory, "backup.yaml"), JSON.stringify(settings));
  };

  it.each([
    ["a folder", () => undefined],
    ["a remote", useRemote],
    [
      "no backup.yaml",
      () => {
        rmSync(path.join(directory, "backup.yaml"));
      },
    ],
  ])("expects no backup before the first deployment, with %s", async (_, prepare) => {
    prepare();
    expect(await findings("2026-11-21T09:59:00Z", [])).toMatchObject([
      { outcome: "ok", seen: "not deployed yet" },
    ]);
  });

  it("accepts a backup that is newer than the last update", async () => {
    useRemote();
    put("2026-11-20T10:00:00Z");
    put("2026-11-21T10:00:00Z");
    expect(await check("2026-11-21T09:59:00Z")).toMatchObject({ outcome: "ok" });
  });

  it("reports a current backup in a folder of this machine", async () => {
    put("2026-11-21T10:00:00Z");
    expect(await findings("2026-11-21T09:59:00Z")).toMatchObject([
      { outcome: "problem", seen: expect.stringContaining("only on this machine") as string },
    ]);
  });

  it("reports keys without a sheet, and with an outdated one", async () => {
    useRemote();
    put("2026-11-21T10:00:00Z");
    mkdirSync(path.join(directory, "keys"));
    writeFileSync(path.join(directory, "keys", "test.passphrase"), "passphrase");
    const stackFile = path.join(directory, "Pulumi.test.yaml");
    writeFileSync(stackFile, "encryptionsalt: v1:a\n");
    const ofKeys = async () => (await findings("2026-11-21T09:59:00Z"))[1]?.seen;
    expect(await ofKeys()).toContain("no sheet was printed");
    await recordSheet(fakeContext({ directory }), "0.3.9");
    expect(await ofKeys()).toContain("the sheet is outdated: it installs hybrid 0.3.9");
    await recordSheet(fakeContext({ directory }));
    expect(await ofKeys()).toBeUndefined();
    writeFileSync(stackFile, "encryptionsalt: v1:b\n");
    expect(await ofKeys()).toContain("has changed since the sheet");
  });

  it.each([
    ["a missing backup", () => undefined, "no backup at"],
    [
      "a backup that is older than the last update",
      () => {
        put("2026-11-21T09:00:00Z");
      },
      "after the backup of 2026-11-21T09:00:00.000Z",
    ],
    [
      "a newer backup that belongs to another stack, was not verified or is in the future",
      () => {
        put("2026-11-21T09:00:00Z");
        put("2026-11-21T11:00:00Z", objectPath, "other");
        put("2026-11-21T11:00:00Z", unverifiedPath);
        put("2999-01-01T00:00:00Z");
      },
      "after the backup of 2026-11-21T09:00:00.000Z",
    ],
  ])("reports %s", async (_, prepare, seen) => {
    prepare();
    const found = await check("2026-11-21T10:00:00Z");
    expect(found).toMatchObject({ outcome: "problem", fix: "hybrid state backup --stack test" });
    expect(found?.seen).toContain(seen);
  });

  it.each([
    ["a remote", { recipients: [recipient] }],
    ["recipients", { remote: "/srv/backups" }],
  ])("reports a problem if backup.yaml has no %s", async (_, settings) => {
    writeFileSync(path.join(directory, "backup.yaml"), JSON.stringify(settings));
    const found = await check("2026-11-21T10:00:00Z");
    expect(found).toMatchObject({ outcome: "problem" });
    expect(found?.fix).toContain("docs/operate/backups.md#backups-of-the-state");
  });

  it("reports unknown if the remote does not respond", async () => {
    writeFileSync(
      path.join(directory, "backup.yaml"),
      JSON.stringify({ remote: "nowhere:backups", recipients: [recipient] }),
    );
    const found = await check("2026-11-21T10:00:00Z");
    expect(found).toMatchObject({ outcome: "unknown" });
    expect(found?.seen).toContain("the remote 'nowhere:backups'");
  });
});
