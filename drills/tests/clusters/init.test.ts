import { copyFileSync, rmSync, symlinkSync } from "node:fs";
import path from "node:path";
import { shapes } from "../../../cli/deploy/interview/questions";
import { program } from "../../../config/root";
import { tokens, useWorld } from "../../../tests/cli/init/vendors";
import { finished, programLinks, root } from "../../../tests/support/engine";
import { exampleText } from "../../../tests/support/examples";

const world = useWorld();

/** Gives a project the program of this clone. */
function linkProgram(directory: string): void {
  rmSync(path.join(directory, "package.json"));
  copyFileSync(path.join(root, "Pulumi.yaml"), path.join(directory, "Pulumi.yaml"));
  for (const name of new Set([...programLinks, "index.ts", "start.js", "policies"])) {
    symlinkSync(path.join(root, name), path.join(directory, name));
  }
}

it.each(Object.keys(shapes))("hybrid preview accepts what init writes for %s", async (shape) => {
  const { directory: cwd, proxmox } = world();
  const env = {
    ...world().env,
    HCLOUD_TOKEN: tokens.hetzner,
    PROXMOX_VE_API_TOKEN: tokens.proxmox,
  };
  linkProgram(cwd);
  async function hybrid(args: readonly string[]): Promise<string> {
    const words = [...program("cli/main.ts"), ...args];
    const { code, stdout, stderr } = await finished(process.execPath, words, { cwd, env });
    if (code !== 0) throw new Error(stdout + stderr);
    return stdout;
  }
  const example = exampleText(shape);
  await hybrid([
    ...`init --shape ${shape} --defaults --email me@mine.test --domain mine.test`.split(" "),
    ...(example.includes("site: home") ? ["--proxmox", proxmox] : []),
    ...(example.includes("hybrid:dns") ? ["--dns", "cluster"] : []),
  ]);
  expect(await hybrid(["preview", "--skip-types"])).toMatch(/(vps|home)-0/);
});
