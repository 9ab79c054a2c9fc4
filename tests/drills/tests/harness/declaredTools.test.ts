import { existsSync } from "node:fs";
import path from "node:path";
import { run } from "../../../../base/processes";
import { program, root } from "../../../../base/root";
import { mountNamespaceCommand } from "../../harness/declaredTools";
import { missingForProgram } from "../../harness/missing";

const files = ["bin/pulumi", "bin/pulumi-language-nodejs", "bin/talos-config", "restic/bin/restic"];
const namespace = mountNamespaceCommand();
const hasTools = files.every((file) => existsSync(path.join(root, ".tools", file)));

const probe = `
require("./tools/loader/typescript.js");
const { withDeclaredTools } = require("./tests/drills/harness/declaredTools.ts");
const found = async () => ${JSON.stringify(files)}.filter((file) => fs.existsSync(".tools/" + file));
const seenWith = (tool) => withDeclaredTools({ name: "test", tools: [tool] }, found);
(async () => console.log(JSON.stringify([await seenWith("pulumi"), await seenWith("restic"), await found()])))();`;

(namespace.length > 0 && hasTools ? it : it.skip)(
  "shows each drill of a lab only its own tools, and all of them afterwards",
  async () => {
    const [command, ...args] = [...namespace, process.execPath, "--eval", probe];
    const { stdout, stderr } = await run(command, args, { cwd: root });
    expect(stderr).toBe("");
    expect(JSON.parse(stdout)).toEqual([
      ["bin/pulumi", "bin/pulumi-language-nodejs"],
      ["bin/pulumi-language-nodejs", "restic/bin/restic"],
      files,
    ]);
  },
);

it("reports a missing system program before make starts", async () => {
  // Without a PATH, make cannot start, and only the programs of /usr/sbin are found.
  const { code, stderr } = await run(
    process.execPath,
    [...program("tests/drills/harness/main.ts"), "galera"],
    { cwd: root, env: { PATH: "/nonexistent" } },
  );
  expect([code, stderr]).toEqual([3, expect.stringMatching(/socat.*: missing; apt-get install/)]);
});

it.each(["tests/drills/network/gateway/main.ts", "tests/drills/nodes/talosCluster/main.ts"])(
  "does not report what make builds for %s",
  (file) => {
    expect(missingForProgram(file).filter((line) => line.includes(".tools"))).toEqual([]);
  },
);
