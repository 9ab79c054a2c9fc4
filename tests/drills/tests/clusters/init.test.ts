import { copyFileSync, rmSync, symlinkSync } from "node:fs";
import path from "node:path";
import { shapes } from "../../../../cli/deploy/interview/questions";
import { tokens, useWorld } from "../../../cli/init/vendors";
import { programLinks, root } from "../../../support/engine";
import { exampleText } from "../../../support/examples";
import { hybrid } from "../../harness/hybrid";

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
  async function printed(args: readonly string[]): Promise<string> {
    const { code, stdout, output } = await hybrid(args, { cwd, env });
    if (code !== 0) throw new Error(output);
    return stdout;
  }
  const example = exampleText(shape);
  await printed([
    ...`init --shape ${shape} --defaults --email me@mine.test --domain mine.test`.split(" "),
    ...(example.includes("site: home")
      ? ["--proxmox", proxmox, "--proxmox-fingerprint", world().proxmoxFingerprint]
      : []),
    ...(example.includes("hybrid:dns") ? ["--dns", "cluster"] : []),
  ]);
  expect(await printed(["preview", "--skip-types"])).toMatch(/(vps|home)-0/);
});
