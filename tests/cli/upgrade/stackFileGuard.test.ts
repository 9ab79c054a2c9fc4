import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { guardStackFile } from "../../../cli/commands/upgrade/stackFileGuard";
import { readStackFile } from "../../../config/stackFile";

jest.mock("../../../config/stackFile");

const text = "config:\n  hybrid:cluster:\n    kubernetesVersion: v1.35.4\n";

it("stops after a change of a setting, but not of a comment or the salt", () => {
  const file = jest.mocked(readStackFile).mockReturnValue(text);
  const check = guardStackFile(".", "mine");
  file.mockReturnValue(`# comment\nencryptionsalt: new\n${text}`);
  expect(check).not.toThrow();
  file.mockReturnValue(text.replace("35", "36"));
  expect(check).toThrow("Pulumi.mine.yaml has changed");
});

it("stops after a change of a file beside the stack file", () => {
  const root = mkdtempSync(path.join(tmpdir(), "hybrid-guard-"));
  jest.mocked(readStackFile).mockReturnValue("config: {apps: [{files: {/a: {file: a}}}]}");
  writeFileSync(path.join(root, "a"), "old");
  const check = guardStackFile(root, "mine");
  expect(check).not.toThrow();
  writeFileSync(path.join(root, "a"), "new");
  expect(check).toThrow("a file that it names");
  rmSync(root, { recursive: true });
});
