import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { objectPath, unverifiedPath } from "../../../cli/backup/objectName";
import { checkContext, runCheck } from "./checkContext";

const checksum = "0".repeat(64);
const recipient = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p";

describe("the check of the state backups", () => {
  let directory: string;
  const remote = (): string => path.join(directory, "remote");

  beforeEach(() => {
    directory = mkdtempSync(path.join(tmpdir(), "hybrid-doctor-state-"));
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
  const check = async (lastUpdate?: string) => {
    const stacks = JSON.stringify([{ name: "organization/hybrid/test", lastUpdate }]);
    const pulumi = () => ({ stdout: stacks });
    const context = { ...checkContext({ origin: "http://127.0.0.1", pulumi }), directory };
    const [only] = await runCheck(context, "state-backup");
    return only;
  };

  it("expects no backup before the first deployment", async () => {
    expect(await check()).toMatchObject({ outcome: "ok", seen: "not deployed yet" });
  });

  it("accepts a backup that is newer than the last update", async () => {
    put("2026-11-20T10:00:00Z");
    put("2026-11-21T10:00:00Z");
    expect(await check("2026-11-21T09:59:00Z")).toMatchObject({ outcome: "ok" });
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
      "a newer backup that belongs to another stack or was not verified",
      () => {
        put("2026-11-21T09:00:00Z");
        put("2026-11-21T11:00:00Z", objectPath, "other");
        put("2026-11-21T11:00:00Z", unverifiedPath);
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
    expect(found?.fix).toContain("docs/state-backup.md");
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
