import { existsSync } from "node:fs";
import path from "node:path";
import { exitCodeOf } from "../cli/base/command/exitCodes";
import { labStack } from "../cli/stack/selectStack";
import { runMain } from "../cli/base/command/runMain";
import { printStatus } from "../cli/health/status/printStatus";
import { Terminal } from "../cli/base/terminal/terminal";
import type { ClientCredentials } from "../components/shared/certificates/clientCertificate";
import { readBootState } from "../components/talosNode/gate/bootState";
import { Connection } from "../components/shared/kubernetes/connection";
import { projectDirectory } from "../base/root";
import { Authority } from "../simulation/certificates";
import { Store } from "../simulation/store";
import { recordsOf } from "../simulation/talos/records";
import { defaultNetworks, LabError, labDirectory } from "./lab";
import { readSource, readSourceRecord } from "./stackFile/source";

/* `hybrid status --stack lab`. The argument is `--json`. It only reads, so it also runs during a deployment. */

/** A lab writes no talosconfig. */
async function talosCredentials(): Promise<ClientCredentials | undefined> {
  const world = new Store(labDirectory);
  const [[, cluster] = []] = recordsOf(world).clusters.entries();
  world.close();
  if (cluster === undefined) return undefined;
  const authority = new Authority(cluster.keys.talos);
  const client = await authority.sign({ subject: "O=os:admin" });
  return { ...client, authorityPem: authority.certificatePem };
}

runMain(async () => {
  const kubeconfig = path.join(labDirectory, "kubeconfig");
  if (!existsSync(kubeconfig)) throw new LabError("there is no lab. Fix: hybrid lab");
  const { settings } = readSource({
    root: projectDirectory(),
    directory: labDirectory,
    networks: defaultNetworks,
    file: readSourceRecord(labDirectory).file,
  });
  const talos = { readBootState, credentials: await talosCredentials() };
  const cluster = Connection.fromKubeconfigFiles(kubeconfig);
  const terminal = new Terminal(process, new AbortController().signal);
  const json = process.argv.includes("--json");
  return printStatus({ cluster, terminal }, { stack: labStack, settings }, json, talos).finally(
    () => {
      cluster.close();
    },
  );
}, exitCodeOf);
