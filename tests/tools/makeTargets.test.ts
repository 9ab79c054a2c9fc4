import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import path from "node:path";
import { root } from "../../base/root";

const makefile = readFileSync(path.join(root, "Makefile"), "utf8");
const targets = [...makefile.matchAll(/^([a-z-]+):.*## /gm)].map(([, target = ""]) => target);

it("finds the targets of make help", () => {
  expect(targets).toEqual(expect.arrayContaining(["build", "drill", "test"]));
});

it.each(targets)("make %s has a rule for each prerequisite", (target) => {
  const { status, stderr } = spawnSync("make", ["-n", target], {
    cwd: root,
    encoding: "utf8",
    // Bash reads its startup files if its input is a socket.
    stdio: ["ignore", "ignore", "pipe"],
  });
  expect([status, stderr]).toEqual([0, ""]);
});
