import { existsSync } from "node:fs";
import { command } from "../cli/base/command/runMain";
import { run } from "../config/base/processes";
import { projectDirectory } from "../config/base/root";
import { defaultNetworks, Lab, LabError, labDirectory } from "./lab";
import { hybridProgram, inLab } from "./operatorShell";
import { withHetznerApi } from "./hetznerApi";
import { readSource, readSourceRecord, writeSourceRecord } from "./stackFile/source";
import { setUpVendors } from "./stackFile/vendors";
import { exclusively } from "./supervisor/supervisorSocket";

/* Runs a command on the lab of `hybrid lab`. The arguments are the words after `hybrid`. */

const words = process.argv.slice(2);
const [name = ""] = words;

command(async (interruption) => {
  if (!existsSync(labDirectory)) throw new LabError("there is no lab. Fix: hybrid lab");
  return exclusively(labDirectory, `hybrid ${name} --stack lab`, async () => {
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
      const { code } = await run(process.execPath, [...hybridProgram, ...words], {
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
