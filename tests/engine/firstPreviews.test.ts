import { readFileSync } from "node:fs";
import path from "node:path";
import { program } from "../../base/root";
import { shellWord } from "../../base/shell";
import { EngineProject, root } from "../support/engine";

it("passes two first previews of a project at once", async () => {
  const project = EngineProject.ofSources({
    "index.ts": 'import { hybridStack } from "./api";\nexport = hybridStack();\n',
  });
  try {
    const example = path.join(root, "examples", "Pulumi.one-vps.yaml");
    project.writeStackFile("main", readFileSync(example, "utf8"));
    await project.shell(`ln -s ${shellWord(root)}/policies .`);
    const hybrid = [process.execPath, ...program("cli/main.ts")].map(shellWord).join(" ");
    const preview = () => project.shell(`${hybrid} preview --stack main --skip-types`);
    for (const { code, stdout, stderr } of await Promise.all([preview(), preview()]))
      expect([code, stdout + stderr]).toEqual([0, expect.stringContaining("EUR")]);
  } finally {
    project.dispose();
  }
});
