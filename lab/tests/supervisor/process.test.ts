import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { root } from "../../../base/root";
import { descendants, stillRunning } from "../../../tests/support/processes";
import { programNames } from "../../controlPlane/programs";
import { until } from "../../../tests/drills/grounds/daemons/command";
import { killControlPlane } from "../../supervisor/control";
import { describeWithControlPlane } from "./testLab";

const script = `
  require("./tools/loader/typescript.js");
  require("./tests/drills/grounds/controlPlane/alone.ts").startAlone(process.argv[1]).then(() => console.log("ready"));
`;

describeWithControlPlane("a control plane", () => {
  it("ends with the process that has started it", async () => {
    const directory = mkdtempSync(path.join(tmpdir(), "lab-"));
    const parent = spawn(process.execPath, ["-e", script, directory], {
      cwd: root,
      stdio: ["ignore", "pipe", "inherit"],
    });
    try {
      await once(parent.stdout, "readable");
      const started = descendants(parent.pid ?? 0);
      expect(started).toHaveLength(programNames.length);
      parent.kill("SIGKILL");
      await until(() => Promise.resolve(stillRunning(started).length === 0), 30);
      expect(stillRunning(started)).toEqual([]);
    } finally {
      parent.kill("SIGKILL");
      await killControlPlane(directory);
      rmSync(directory, { recursive: true, force: true });
    }
  });
});
