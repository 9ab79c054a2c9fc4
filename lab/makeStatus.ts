import { existsSync } from "node:fs";
import path from "node:path";
import { exitCodeOf } from "../cli/base/command/exitCodes";
import { labStack } from "../cli/stack/selectStack";
import { runMain } from "../cli/base/command/runMain";
import { printStatus } from "../cli/health/status/printStatus";
import { Terminal } from "../cli/base/terminal/terminal";
import { Connection } from "../components/kubernetes/connection";
import { projectDirectory } from "../config/base/root";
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
  const cluster = Connection.fromKubeconfigFiles(kubeconfig);
  const terminal = new Terminal(process, new AbortController().signal);
  const json = process.argv.includes("--json");
  return printStatus({ cluster, terminal }, { stack: labStack, settings }, json).finally(() => {
    cluster.close();
  });
}, exitCodeOf);
