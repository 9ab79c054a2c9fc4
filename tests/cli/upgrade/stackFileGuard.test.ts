import { writeFileSync } from "node:fs";
import path from "node:path";
import { guardStackFile } from "../../../cli/commands/upgrade/stackFileGuard";
import { closeFakes, fakeProject } from "../../support/fakeCluster";

afterEach(closeFakes);

const file = "Pulumi.mine.yaml";
const text = "config:\n  hybrid:cluster:\n    kubernetesVersion: v1.35.4\n";

it("stops after a change of a setting, but not of a comment or the salt", () => {
  const root = fakeProject({ [file]: text });
  const check = guardStackFile(root, "mine");
  writeFileSync(path.join(root, file), `# comment\nencryptionsalt: new\n${text}`);
  expect(check).not.toThrow();
  writeFileSync(path.join(root, file), text.replace("35", "36"));
  expect(check).toThrow("Pulumi.mine.yaml has changed");
});

it("stops after a change of a file beside the stack file", () => {
  const root = fakeProject({ [file]: "config: {apps: [{files: {/a: {file: a}}}]}", a: "old" });
  const check = guardStackFile(root, "mine");
  expect(check).not.toThrow();
  writeFileSync(path.join(root, "a"), "new");
  expect(check).toThrow("a file that it names");
});
