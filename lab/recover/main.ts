import { existsSync } from "node:fs";
import { command } from "../../cli/base/command/runMain";
import { recover } from "../../cli/commands/recover/recoverStack";
import { labStack } from "../../cli/stack/selectStack";
import { projectDirectory } from "../../base/root";
import { defaultNetworks, Lab, LabError, labDirectory } from "../lab";
import { readSource, readSourceRecord } from "../stackFile/source";
import { exclusively } from "../supervisor/supervisorSocket";
import { endEngines, unlockLab } from "./recoverLab";
import { simulatedHetzner } from "./simulatedHetzner";

/* `hybrid recover --stack lab` */

const say = (line: string): void => {
  process.stdout.write(`${line}\n`);
};

command(async () => {
  if (!existsSync(labDirectory)) throw new LabError("there is no lab. Fix: hybrid lab");
  return exclusively(labDirectory, "hybrid recover --stack lab", async () => {
    const place = { root: projectDirectory(), directory: labDirectory, networks: defaultNetworks };
    const { stackFile } = readSource({ ...place, file: readSourceRecord(labDirectory).file });
    const lab = new Lab({ ...place, stackFile });
    await lab.start();
    await endEngines(labDirectory, say);
    return recover(
      {
        directory: labDirectory,
        stack: labStack,
        pulumi: lab.cli,
        unlock: () => unlockLab(lab),
        findNumber: simulatedHetzner(lab.world),
        nextCommand: "hybrid lab",
      },
      say,
    );
  });
});
