import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { type JsonObject, objectAt, objectsAt, templateText, textAt } from "../../../../base/json";
import { shellQuote } from "../../../../base/shell";
import { homeNamespace } from "../../../../config/model/network/appAccess";
import { toStrings } from "../../../../base/values";
import { coreDnsProgram } from "../../grounds/cilium/clusterDns";
import { programFor } from "../../grounds/cilium/programs";
import { programOf, searchPath } from "../../grounds/daemons/prerequisites";
import type { ApiClient } from "../../../../lab/kubernetes/apiClient";
import { namespaceOf } from "../../../support/workloads";
import { namespace } from "../../../../platform/features/remoteAccess/schema";

export const streamModule = "/usr/lib/nginx/modules/ngx_stream_module.so";

const directory = "/run/commands";
export const commandPath = `${directory}:${searchPath}`;

const commands = {
  // Not every kernel has WireGuard.
  ip: `case "$*" in "link add "*" type wireguard")
  shift $(($# - 3)); exec ${programOf("wireguard-go")} "$1" >/dev/null 2>&1;;
esac
exec ip "$@"`,
  // The image has the module built in.
  nginx: `exec nginx -g 'load_module ${streamModule};' "$@"`,
  resolvconf: '[ "$1" != -a ] || cat >/etc/resolv.conf',
};

export function installCommands(): void {
  for (const one of [directory, "/run/wireguard"]) mkdirSync(one, { recursive: true });
  // It prefers the commands in its own directory.
  copyFileSync("/usr/bin/wg-quick", `${directory}/wg-quick`);
  for (const [name, script] of Object.entries(commands))
    writeFileSync(`${directory}/${name}`, `#!/bin/sh\nPATH='${searchPath}'\n${script}\n`, {
      mode: 0o755,
    });
}

/** With only the capabilities of the container. */
function commandOf(container: JsonObject): string {
  const security = objectAt(container, "securityContext");
  const added = toStrings(objectAt(security, "capabilities")["add"]).map(
    (one) => `,+${one.toLowerCase()}`,
  );
  // As root, nginx would change the user of its workers.
  const user = textAt(container, "image").includes("nginx") ? ["--reuid=65532"] : [];
  return [
    ...(security["privileged"] === true
      ? []
      : ["setpriv", `--bounding-set=-all${added.join("")}`, ...user]),
    "env",
    ...objectsAt(container, "env").map((one) => `${textAt(one, "name")}=${textAt(one, "value")}`),
    ...toStrings(container["command"] ?? [coreDnsProgram]),
    ...toStrings(container["args"]),
  ]
    .map(shellQuote)
    .join(" ");
}

async function filesOf(
  volume: JsonObject | undefined,
  pod: JsonObject,
  client: ApiClient,
): Promise<readonly (readonly [string, string])[]> {
  const secret = textAt(volume, "secret", "secretName");
  const name = secret || textAt(volume, "configMap", "name");
  if (name === "") return [];
  const found = await client.get({
    apiVersion: "v1",
    kind: secret ? "Secret" : "ConfigMap",
    namespace: namespaceOf(pod),
    name,
  });
  return Object.entries(objectAt(found, "data")).map(([key, value]) => [
    key,
    secret ? atob(templateText(value)) : templateText(value),
  ]);
}

/** The pods of the tunnel and of home access run the rendered commands of their containers. */
export const renderedProgram: typeof programFor = async (pod, client) => {
  if (![namespace, homeNamespace].includes(namespaceOf(pod))) return programFor(pod, client);
  const containers = ["initContainers", "containers"].flatMap((key) => objectsAt(pod, "spec", key));
  const files: Record<string, string> = {};
  const empty = ["/run/wireguard"];
  for (const mount of containers.flatMap((one) => objectsAt(one, "volumeMounts"))) {
    const volume = objectsAt(pod, "spec", "volumes").find(({ name }) => name === mount["name"]);
    const target = textAt(mount, "mountPath");
    if (volume?.["emptyDir"] !== undefined) empty.push(target);
    for (const [key, text] of await filesOf(volume, pod, client)) files[`${target}/${key}`] = text;
  }
  const script = [
    // A pod must not depend on what it inherits from this machine.
    "echo 0 >/proc/sys/net/ipv4/ip_forward",
    ...empty.map((one) => `mkdir -p ${one}; mount -t tmpfs tmpfs ${one}`),
    ...objectsAt(pod, "spec", "initContainers").map(commandOf),
    objectsAt(pod, "spec", "containers")
      .map((one) => `exec ${commandOf(one)}`)
      .join(" & "),
  ];
  return { command: ["sh", "-ec", script.join("\n")], env: { PATH: commandPath }, files };
};
