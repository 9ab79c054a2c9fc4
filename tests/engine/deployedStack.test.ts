import { previewRecorded } from "../support/recordedState";

describe("a preview of a running cluster", () => {
  it("rejects all settings that differ from the output of the last update, without a stack trace", async () => {
    const fixedSettings = { "dns.databaseGiB": 4, "vault.storage.sizeGiB": 8 };
    const { code, stdout } = await previewRecorded("576cf37", undefined, { fixedSettings });
    expect(stdout.match(/fix: .*/g)).toEqual([
      "fix: pulumi config set --stack prod --path hybrid:vault.storage.sizeGiB 8",
      "fix: pulumi config set --stack prod --path hybrid:dns.databaseGiB 4",
    ]);
    expect(stdout).not.toMatch(/\n\s+at /);
    expect(code).not.toBe(0);
  });
});
