import { readFileSync, writeFileSync } from "node:fs";
import { tcpError } from "../../../../cli/base/tcp";
import { program } from "../../../../base/root";
import { Authority } from "../../../../simulation/certificates";
import { newSecrets } from "../../grounds/controlPlane/newSecrets";
import { run } from "../../grounds/daemons/command";
import { Daemon } from "../../grounds/daemons/segment";
import { givenProgram } from "../../harness/givenProgram";
import { type Context, eventually } from "../talosCluster/checks";
import { workDirectory } from "../talosCluster/node";
import { discoveryHost } from "../talosCluster/project";
import { publicNetwork } from "./network";

const at = (name: string): string => `${workDirectory}/discovery-${name}`;
export const authorityFile = at("ca.crt");
const address = publicNetwork.discovery;

/** Gives the service its name and its certificate. @returns the patches with which the nodes know both */
export async function nameDiscovery(): Promise<readonly object[]> {
  const authority = new Authority((await newSecrets()).k8s);
  const signed = await authority.sign({ subject: `CN=${discoveryHost}`, names: [discoveryHost] });
  writeFileSync(authorityFile, authority.certificatePem);
  writeFileSync(at("tls.crt"), signed.certificatePem);
  writeFileSync(at("tls.key"), signed.privateKeyPem);
  writeFileSync(
    at("hosts"),
    `${readFileSync("/etc/hosts", "utf8")}\n${address} ${discoveryHost}\n`,
  );
  // In the drill's own mount namespace.
  await run("mount", ["--bind", at("hosts"), "/etc/hosts"]);
  return [
    { kind: "TrustedRootsConfig", name: "discovery", certificates: authority.certificatePem },
    { kind: "StaticHostConfig", name: address, hostnames: [discoveryHost] },
  ].map((patch) => ({ apiVersion: "v1alpha1", ...patch }));
}

let service: Daemon | undefined;

/** Starts the service without entries. No registry has the real one, so the default is a model. */
export async function startDiscovery(context: Context): Promise<void> {
  const isGiven = process.env["DISCOVERY_SERVICE"] !== undefined;
  const command = isGiven
    ? [givenProgram("DISCOVERY_SERVICE", "discovery-service", "1.1.0", false).program]
    : [process.execPath, ...program("tests/drills/nodes/twoSites/discoveryModel.ts")];
  context.measure("discovery service", isGiven ? "that of DISCOVERY_SERVICE" : "a model");
  const options = `--addr ${address}:443 --certificate-path ${at("tls.crt")} --key-path ${at("tls.key")} --snapshots-enabled=false --landing-addr= --metrics-addr=`;
  const log = `${context.stage.lab.directory}/log/discovery.log`;
  service = Daemon.start({ name: "discovery" }, [...command, ...options.split(" ")], log);
  await eventually(context, "it listens", undefined, () => tcpError(address, 443, 3_000));
}

export async function stopDiscovery(): Promise<void> {
  await service?.end("SIGKILL");
}
