import path from "node:path";
import { type JsonObject, objectAt, objectsAt, templateText, textAt } from "../../../../base/json";
import { toStrings } from "../../../../base/values";
import { selfSigned } from "../../../../simulation/certificates";
import { namespaceOf } from "../../../support/workloads";
import { programOf } from "../daemons/prerequisites";
import type { ApiClient } from "../../../../lab/kubernetes/apiClient";
import { coreDnsProgram } from "./clusterDns";
import { workDirectory } from "./sandbox";
import { zoneDirectory } from "./world";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";

/** What runs in a pod. */
export interface Program {
  readonly command: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly files?: Readonly<Record<string, string>>;
}

function variablesOf(pod: JsonObject, container: JsonObject): Readonly<Record<string, string>> {
  const entries = objectsAt(container, "env").map((one) => {
    const field = textAt(one, "valueFrom", "fieldRef", "fieldPath").split(".");
    return [textAt(one, "name"), textAt(one, "value") || textAt(pod, ...field)] as const;
  });
  return Object.fromEntries(entries.filter(([, value]) => value !== ""));
}

/** The name servers share a file of SQLite in place of Galera, and have an older release. */
const withSqlite = (configuration: string): string =>
  `${configuration.replaceAll(/^(launch|gmysql-|include-dir|dnsupdate-require).*\n/gm, "")}launch=gsqlite3
gsqlite3-database=${zoneDirectory}/zones.db
`;

/** The operator exits if it renews its lease late, as on a busy machine. */
const longLease = ["--leader-election-lease-duration=10m", "--leader-election-renew-deadline=5m"];

/** For the examples in which the relay does not run. */
async function hubbleFiles(): Promise<Readonly<Record<string, string>>> {
  const { certificatePem, privateKeyPem } = await selfSigned({ subject: "CN=hubble" });
  const files = {
    "server.crt": certificatePem,
    "server.key": privateKeyPem,
    "client-ca.crt": certificatePem,
  };
  return Object.fromEntries(
    Object.entries(files).map(([name, pem]) => [`/var/lib/cilium/tls/hubble/${name}`, pem]),
  );
}

/** The real program of a pod, with its rendered configuration. Undefined if `peer` takes its place. */
export async function programFor(pod: JsonObject, client: ApiClient): Promise<Program | undefined> {
  const [container = {}] = objectsAt(pod, "spec", "containers");
  const env = variablesOf(pod, container);
  const args = toStrings(container["args"]).map((one) =>
    one.replace(/\$\((\w+)\)/, (_, name: string) => env[name] ?? ""),
  );
  const directory = path.join(workDirectory, "config", textAt(pod, "metadata", "name"));
  const write = async (name: string, edit = (text: string) => text): Promise<void> => {
    const found = await client.get({
      apiVersion: "v1",
      kind: "ConfigMap",
      namespace: namespaceOf(pod),
      name,
    });
    // An earlier pod of this name can have had other keys.
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory, { recursive: true });
    for (const [key, text] of Object.entries(objectAt(found, "data"))) {
      writeFileSync(path.join(directory, key), edit(templateText(text)));
    }
  };
  const configured = `--config-dir=${directory}`;
  switch (textAt(container, "name")) {
    case "cilium-agent": {
      await write("cilium-config");
      const capabilities = toStrings(objectAt(container, "securityContext", "capabilities")["add"]);
      const limited = ["setpriv", `--bounding-set=-all,+${capabilities.join(",+").toLowerCase()}`];
      const changes = [
        "--procfs=/proc",
        "--write-cni-conf-when-ready=/run/cilium/cni/cilium.conflist",
        "--enable-endpoint-health-checking=false",
      ];
      return {
        command: [...limited, programOf("cilium-agent"), configured, ...changes],
        env,
        files: await hubbleFiles(),
      };
    }
    case "cilium-operator":
      await write("cilium-config");
      return { command: [programOf("cilium-operator"), configured, ...longLease], env };
    case "cilium-envoy":
      return { command: [programOf("envoy-stand-in")] };
    case "coredns":
      await write("coredns");
      return { command: [coreDnsProgram, "-conf", `${directory}/Corefile`] };
    case "cert-manager-controller":
      await write("cert-manager");
      return { command: [programOf("cert-manager"), ...args, `--config=${directory}/config.yaml`] };
    case "acmesolver":
      return { command: [programOf("cert-manager"), ...args] };
    case "pdns":
      await write(textAt(objectsAt(pod, "spec", "volumes")[0], "configMap", "name"), withSqlite);
      return { command: ["pdns_server", configured, `--socket-dir=${directory}`, "--api=no"] };
    default:
      return undefined;
  }
}
