import { previewRecorded } from "../support/recordedState";

const preview = async (numbers: object, prefix?: string): Promise<[number | null, string]> => {
  const lines = `  hybrid:keyNumbers: ${JSON.stringify(numbers)}\n  hybrid:backup:\n${prefix ? `    prefix: ${prefix}\n` : ""}`;
  const { code, stdout, stderr } = await previewRecorded("2984b9e6", (text) =>
    text.replace("  hybrid:backup:\n", lines),
  );
  return [code, stdout + stderr];
};

it("refuses another key for the repositories of a folder", async () => {
  const [code, output] = await preview({ "backup/repositories": 2 });
  expect(output).toContain("key backup/repositories: expected the number 1 in hybrid-backups/");
  expect(output).toContain("also set hybrid:backup.prefix to a new folder");
  expect(code).not.toBe(0);
});

it("accepts it with a new prefix, and warns of each name that no key has", async () => {
  const known = {
    "backup/repositories": 2,
    "backups/age": 1,
    "login/token": 1,
    "login/signing-key": 2,
    "login/clients": 2,
    "remoteAccess/server": 1,
    "monitoring/admin": 1,
  };
  const [code, output] = await preview({ ...known, "apps/api/KEY": 2, nonsense: 2 }, "second");
  expect([...new Set(output.match(/hybrid:keyNumbers: .*/g))].toSorted()).toEqual([
    expect.stringContaining(
      '"apps/api/KEY", so this number rotates nothing. Fix: rename it to app/api/KEY',
    ),
    expect.stringContaining(
      '"nonsense", so this number rotates nothing. Fix: take a name from docs/',
    ),
  ]);
  expect(code).toBe(0);
});
