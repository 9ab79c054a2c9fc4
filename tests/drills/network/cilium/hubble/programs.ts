import { chownSync, mkdirSync, renameSync, writeFileSync } from "node:fs";
import { type JsonObject, numberAt, objectAt, objectsAt, textAt } from "../../../../../base/json";
import { toStrings } from "../../../../../base/values";
import { relayName } from "../../../../../platform/features/hubble/workloads";
import type { ApiClient } from "../../../../../lab/kubernetes/apiClient";
import { uidOf } from "../../../../../lab/kubernetes/apiObject";
import { namespaceOf } from "../../../../support/workloads";
import { type Program, programFor } from "../../../grounds/cilium/programs";
import { workDirectory } from "../../../grounds/cilium/sandbox";
import { seconds } from "../../../grounds/daemons/command";
import { programOf } from "../../../grounds/daemons/prerequisites";

/** Writes the keys of a Secret as a kubelet does, with the volume's paths and mode, and the pod's group. */
async function writeVolume(
  directory: string,
  volume: JsonObject,
  pod: JsonObject,
  client: ApiClient,
): Promise<void> {
  const source = objectAt(objectsAt(volume, "projected", "sources")[0] ?? volume, "secret");
  const name = textAt(source, "name") || textAt(source, "secretName");
  const secrets = await client.list("v1", "Secret", { namespace: namespaceOf(pod) });
  const data = objectAt(
    secrets.find(({ metadata }) => metadata.name === name),
    "data",
  );
  const mode = numberAt(volume["projected"] ?? source, "defaultMode");
  for (const key of Object.keys(data)) {
    const item = objectsAt(source, "items").find((entry) => entry["key"] === key);
    if (item === undefined && "items" in source) continue;
    const next = `${directory}/.next`;
    writeFileSync(next, atob(textAt(data, key)), { mode });
    chownSync(next, 0, numberAt(pod, "spec", "securityContext", "fsGroup"));
    renameSync(next, `${directory}/${textAt(item, "path") || key}`);
  }
}

/** Mounts a volume of one Secret, and updates its files until the drill ends. */
async function withSecretVolume(
  { command, env = {} }: Program,
  volumeName: string,
  pod: JsonObject,
  client: ApiClient,
): Promise<Program> {
  const isNamed = ({ name }: JsonObject): boolean => name === volumeName;
  const volume = objectsAt(pod, "spec", "volumes").find(isNamed);
  const mount = objectsAt(objectsAt(pod, "spec", "containers")[0], "volumeMounts").find(isNamed);
  if (volume === undefined || mount === undefined) return { command, env };
  const directory = `${workDirectory}/volumes/${uidOf(pod)}`;
  mkdirSync(directory, { recursive: true });
  await writeVolume(directory, volume, pod, client);
  const update = async (): Promise<never> => {
    for (;;) {
      await seconds(1);
      await writeVolume(directory, volume, pod, client);
    }
  };
  void update();
  const target = textAt(mount, "mountPath");
  const script = `mkdir -p ${target}; mount --bind -o ro ${directory} ${target}; exec "$@"`;
  return { command: ["sh", "-ec", script, "sh", ...command], env };
}

/** The rendered command, as the pod's user and without capabilities. */
function relayProgram(pod: JsonObject): Program {
  const [container = {}] = objectsAt(pod, "spec", "containers");
  const [name = "", ...args] = toStrings(container["command"]).concat(toStrings(container["args"]));
  const security = objectAt(pod, "spec", "securityContext");
  const user = [
    `--reuid=${numberAt(security, "runAsUser")}`,
    `--regid=${numberAt(security, "runAsGroup")}`,
    `--groups=${numberAt(security, "fsGroup")}`,
  ];
  return { command: ["setpriv", "--bounding-set=-all", ...user, programOf(name), ...args] };
}

/** Adds the relay. It and the agents read the Secrets of cert-manager. */
export const programWithHubble: typeof programFor = async (pod, client) => {
  const label = textAt(pod, "metadata", "labels", "k8s-app");
  if (label === relayName) return withSecretVolume(relayProgram(pod), "tls", pod, client);
  const program = await programFor(pod, client);
  if (program === undefined || label !== "cilium") return program;
  return withSecretVolume(program, "hubble-tls", pod, client);
};
