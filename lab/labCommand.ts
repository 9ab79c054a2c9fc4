import { existsSync, writeFileSync } from "node:fs";
import path from "node:path";
import { command } from "../cli/base/command/runMain";
import { run } from "../base/processes";
import { projectDirectory } from "../base/root";
import { hasVendor } from "../config/model/nodes/topology";
import { selfSigned } from "../simulation/certificates";
import type { ProxmoxPlace } from "../simulation/http/serveVendors";
import { defaultNetworks, Lab, LabError, labDirectory } from "./lab";
import { hybridProgram, inLab } from "./operatorShell";
import { withHetznerApi } from "./hetznerApi";
import { readSource, readSourceRecord, writeSourceRecord } from "./stackFile/source";
import { setUpVendors } from "../simulation/setUpVendors";
import { exclusively } from "./supervisor/supervisorSocket";

/* Runs a command on the lab of `hybrid lab`. The arguments are the words after `hybrid`. */

const words = process.argv.slice(2);
const [name = ""] = words;

const certificateFile = path.join(labDirectory, "proxmox.crt");

/** The endpoint of a lab is an address of this machine. */
async function proxmoxPlace(url: string): Promise<ProxmoxPlace> {
  const endpoint = new URL(url);
  const signed = await selfSigned({ subject: "CN=pve", names: [endpoint.hostname] });
  writeFileSync(certificateFile, signed.certificatePem);
  return { endpoint, cert: signed.certificatePem, key: signed.privateKeyPem };
}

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
    // An upgrade can restart a VM.
    const needsProxmox = name === "upgrade" && hasVendor(settings, "proxmox");
    const proxmox = needsProxmox
      ? await proxmoxPlace(settings.sites.home.proxmox.endpoint)
      : undefined;
    const trust = proxmox && { NODE_EXTRA_CA_CERTS: certificateFile };
    const runInLab = async (HCLOUD_ENDPOINT: string): Promise<number> => {
      interruption.throwIfAborted();
      // In its own process group, the command receives Ctrl-C only once.
      const { code } = await run(process.execPath, [...hybridProgram, ...words], {
        cwd,
        env: { ...env, ...trust, HCLOUD_ENDPOINT },
        stdio: "inherit",
        interrupts: "nobody",
        onStart: (child) => {
          interruption.addEventListener("abort", () => child.kill("SIGINT"));
        },
      });
      return code;
    };
    return withHetznerApi(lab, runInLab, proxmox);
  });
});
