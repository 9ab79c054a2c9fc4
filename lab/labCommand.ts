import { existsSync } from "node:fs";
import { command } from "../cli/base/command/runMain";
import { run } from "../config/base/processes";
import { program, projectDirectory } from "../config/base/root";
import { defaultNetworks, Lab, LabError, labDirectory } from "./lab";
import { inLab } from "./operatorShell";
import { withHetznerApi } from "./hetznerApi";
import { readSource, readSourceRecord, writeSourceRecord } from "./stackFile/source";
import { setUpVendors } from "./stackFile/vendors";
import { exclusively } from "./supervisor/supervisorSocket";

/** Runs the file of an operator's command on the lab of `hybrid lab`, with this process's arguments. */
export function labCommand(target: string, file: string): void {
  command(async (interruption) => {
    if (!existsSync(labDirectory)) throw new LabError("there is no lab. Fix: hybrid lab");
    return exclusively(labDirectory, `hybrid ${target} --stack lab`, async () => {
      const place = {
        root: projectDirectory(),
        directory: labDirectory,
        networks: defaultNetworks,
      };
      const { file: source } = readSourceRecord(labDirectory);
      const { stackFile, settings, record } = readSource({ ...place, file: source });
      const lab = new Lab({ ...place, stackFile });
      writeSourceRecord(labDirectory, record);
      setUpVendors(lab.world, settings);
      await lab.start();
      const { cwd, env } = inLab(lab);
      return withHetznerApi(lab, async (HCLOUD_ENDPOINT) => {
        interruption.throwIfAborted();
        // In its own process group, the command receives Ctrl-C only once.
        const { code } = await run(process.execPath, [...program(file), ...process.argv.slice(2)], {
          cwd,
          env: { ...env, HCLOUD_ENDPOINT },
          stdio: "inherit",
          interrupts: "nobody",
          onStart: (child) => {
            interruption.addEventListener("abort", () => child.kill("SIGINT"));
          },
        });
        return code;
      });
    });
  });
}
