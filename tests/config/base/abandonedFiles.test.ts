import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { root } from "../../../base/root";
import { createTemporaryFolder } from "../../../base/temporaryFolder";

let parent: string;
beforeEach(() => {
  parent = mkdtempSync(path.join(tmpdir(), "abandoned-"));
});
afterEach(() => {
  rmSync(parent, { recursive: true });
});

it("removes the folder of a killed process, and none of a running one or of another machine", () => {
  const running = path.basename(createTemporaryFolder("run", parent));
  const script = `require("./tools/loader/typescript.js");
    const folder = require("./base/temporaryFolder.ts").createTemporaryFolder("credentials", process.argv[1]);
    require("node:fs").writeFileSync(folder + "/kubeconfig", "key");
    process.kill(process.pid, "SIGKILL");`;
  const { pid, signal } = spawnSync(process.execPath, ["-e", script, parent], { cwd: root });
  expect([signal, readdirSync(parent).length]).toEqual(["SIGKILL", 2]);
  const foreign = `hybrid-run-000000.${pid}-abcdef`;
  mkdirSync(path.join(parent, foreign));
  writeFileSync(path.join(parent, "other"), "");
  const next = path.basename(createTemporaryFolder("run", parent));
  expect(readdirSync(parent).toSorted()).toEqual([running, foreign, next, "other"].toSorted());
});
