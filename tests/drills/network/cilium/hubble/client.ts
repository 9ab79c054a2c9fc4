import { type Json, type JsonObject, numberAt, objectsAt, textAt } from "../../../../../base/json";
import { namespace } from "../../../../../platform/features/hubble/certificates";
import { relayName } from "../../../../../platform/features/hubble/workloads";
import type { RunningPod } from "../../../grounds/cilium/kubelet";
import { type Sandbox, workDirectory } from "../../../grounds/cilium/sandbox";
import type { CiliumStage } from "../../../grounds/cilium/stage";
import { programOf } from "../../../grounds/daemons/prerequisites";
import { blocksOf } from "../../../harness/runbooks/page";

/** The words of the manual's command that starts with this text. */
export function documentedCommand(start: string): readonly string[] {
  const line = blocksOf("../features/monitoring.md#hubble")
    .flatMap(({ content }) => content.split("\n"))
    .find((text) => text.startsWith(start));
  if (line === undefined)
    throw new Error(`docs/features/monitoring.md#hubble: no command starts with '${start}'`);
  return line.replace(/ *#.*/, "").split(" ");
}

/** Runs the real client, without a configuration file. @throws Error with its message */
export const hubble = (host: Sandbox, ...args: readonly string[]): Promise<string> =>
  host.run(["env", "-i", `HOME=${workDirectory}`, programOf("hubble"), ...args]);

export function podOf({ kubelet }: CiliumStage, name: string): RunningPod {
  const pod = [...kubelet.pods.values()].find(
    ({ object }) => textAt(object, "metadata", "labels", "k8s-app") === name,
  );
  if (pod === undefined) throw new Error(`${name}: no pod runs`);
  return pod;
}

/** The result of the pod's gRPC readiness probe, which its node sends. */
export async function isRelayReady(stage: CiliumStage): Promise<boolean> {
  const { object, node, address } = podOf(stage, relayName);
  const [container] = objectsAt(object, "spec", "containers");
  const port = numberAt(container, "readinessProbe", "grpc", "port");
  const [emptyRequest, serving] = ["\0\0\0\0\0", "\0\0\0\0\x02\x08\x01"];
  const command = [
    ..."env -i curl --silent --show-error --max-time 3 --http2-prior-knowledge".split(" "),
    ..."--header content-type:application/grpc --data-binary @-".split(" "),
    `http://${address}:${port}/grpc.health.v1.Health/Check`,
  ];
  return (await node.sandbox.run(command, emptyRequest)) === serving;
}

const forwardSocket = `${workDirectory}/relay.sock`;

function documentedPorts(): { readonly local: number; readonly service: number } {
  const words = documentedCommand(`kubectl -n ${namespace} port-forward service/${relayName} `);
  const [local = 0, service = 0] = (words.at(-1) ?? "").split(":").map(Number);
  return { local, service };
}

/** The laptop's end of the manual's `kubectl port-forward`, which needs a real kubelet. */
export function listenOnLaptop({ world }: CiliumStage): void {
  const listener = `TCP4-LISTEN:${documentedPorts().local},bind=127.0.0.1,fork`;
  world.visitor.start(["socat", listener, `UNIX-CONNECT:${forwardSocket}`]);
}

/** The other end. As containerd does, it connects to the loopback address in the pod, and ends with the pod. */
export async function forwardToRelay(stage: CiliumStage): Promise<void> {
  const reference = { apiVersion: "v1", kind: "Service", namespace, name: relayName };
  const port = objectsAt(await stage.client.get(reference), "spec", "ports").find(
    (entry) => entry["port"] === documentedPorts().service,
  );
  podOf(stage, relayName).sandbox.start([
    "socat",
    `UNIX-LISTEN:${forwardSocket},fork,unlink-early`,
    `TCP4:127.0.0.1:${numberAt(port, "targetPort")}`,
  ]);
}

/** The flows that the laptop gets through the relay. */
export async function observe(
  { world }: CiliumStage,
  ...filters: readonly string[]
): Promise<readonly JsonObject[]> {
  const lines = (await hubble(world.visitor, "observe", "--output=jsonpb", ...filters)).split("\n");
  return objectsAt(lines.filter(Boolean).map((line) => JSON.parse(line) as Json));
}
