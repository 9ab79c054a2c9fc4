import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer, type ServerOptions } from "node:https";
import { Connection } from "../../components/kubernetes/connection";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../config/json";
import { onSite } from "../../config/siteLabel";
import { timings } from "../controlPlane/timing";
import { podDirectory, startContainer } from "../daemons/container";
import { programOf } from "../daemons/prerequisites";
import { ApiClient } from "../kubernetes/apiClient";
import { type ApiObject, referenceTo } from "../kubernetes/apiObject";
import { runControllers } from "../kubernetes/controllers";
import { volumes } from "../kubernetes/volumes";
import { WatchedClient } from "../kubernetes/watchedClient";
import { Kubelets } from "../nodes/kubelets";
import { simulatedPods } from "../nodes/simulatedPods";

export const resticProgram = "../restic/bin/restic";
export const nodeName = "worker";

const node = {
  name: nodeName,
  labels: onSite("home"),
  taints: [],
  isAlive: true,
  addresses: { internal: "127.0.0.1" },
  kubeletVersion: "v1.36.3",
  capacity: { cpu: 8, memoryMiB: 16_384, pods: 110 },
};

const containerOf = (pod: JsonObject): JsonObject => objectsAt(pod, "spec", "containers")[0] ?? {};
const runsRestic = (pod: JsonObject): boolean => containerOf(pod)["name"] === "restic";
const logOf = (pod: string): string => `${podDirectory}/${pod}.log`;

/** Hides the pods that really run from the simulation of all others. */
class OtherPods extends WatchedClient {
  public override async list(...args: Parameters<WatchedClient["list"]>) {
    return (await super.list(...args)).filter((object) => !runsRestic(object));
  }
}

/** Runs one node at home, on which the pods of restic are real and serve their logs. */
export async function startKubelet(
  kubeconfig: string,
  tls: ServerOptions,
  objects: readonly JsonObject[],
): Promise<void> {
  const logs = createServer(tls, ({ url = "" }, response) => {
    const file = logOf(url.split("/")[3] ?? "");
    response.end(existsSync(file) ? readFileSync(file) : "");
  });
  await once(logs.listen(10_250, "127.0.0.1"), "listening");
  const client = ApiClient.fromKubeconfig(kubeconfig);
  const started = new Map<string, ChildProcess>();
  const report = (pod: ApiObject, phase: string): Promise<unknown> =>
    client.patch(referenceTo(pod), { status: { phase } }, "status").catch(() => undefined);
  const reconcile = async (watched: ApiClient): Promise<void> => {
    for (const pod of (await watched.list("v1", "Pod")).filter(runsRestic)) {
      const { name } = pod.metadata;
      if ("deletionTimestamp" in pod.metadata) {
        started.get(name)?.kill("SIGKILL");
        await client.delete(referenceTo(pod), { isForced: true });
      } else if (!started.has(name) && textAt(pod, "spec", "nodeName") !== "") {
        await report(pod, "Running");
        const child = startContainer({
          namespace: textAt(pod, "metadata", "namespace"),
          objects,
          logFile: logOf(name),
          pod: objectAt(pod, "spec"),
          container: containerOf(pod),
          programs: { restic: programOf(resticProgram) },
        });
        child.on("exit", (code) => void report(pod, code === 0 ? "Succeeded" : "Failed"));
        started.set(name, child);
      }
    }
  };
  const kubelets = new Kubelets(client, timings.fast);
  const lease = { name: "lease", reconcile: () => kubelets.reconcile([node]) };
  const options = { signal: new AbortController().signal, say: console.error };
  const others = new OtherPods(Connection.fromKubeconfig(kubeconfig));
  void runControllers(others, [lease, volumes(), simulatedPods()], options);
  void runControllers(
    WatchedClient.fromKubeconfig(kubeconfig),
    [{ name: "restic", reconcile }],
    options,
  );
}
