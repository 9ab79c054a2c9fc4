import { existsSync } from "node:fs";
import path from "node:path";
import { exitCodeOf } from "../cli/base/command/exitCodes";
import { labStack } from "../cli/stack/selectStack";
import { runMain } from "../cli/base/command/runMain";
import { printStatus } from "../cli/health/status/printStatus";
import { projectDirectory } from "../config/root";
import { defaultNetworks, LabError, labDirectory } from "./lab";
import { readSource, readSourceRecord } from "./stackFile/source";

/* `hybrid status --stack lab`. The argument is `--json`. It only reads, so it also runs during a deployment. */

runMain(() => {
  const kubeconfig = path.join(labDirectory, "kubeconfig");
  if (!existsSync(kubeconfig)) throw new LabError("there is no lab. Fix: hybrid lab");
  const { settings } = readSource({
    root: projectDirectory(),
    directory: labDirectory,
    networks: defaultNetworks,
    file: readSourceRecord(labDirectory).file,
  });
  return printStatus({ stack: labStack, settings }, kubeconfig, process.argv.includes("--json"));
}, exitCodeOf);
