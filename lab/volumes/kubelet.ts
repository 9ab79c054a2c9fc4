import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, type ServerOptions } from "node:https";
import { images } from "../../catalog/images";
import { Connection } from "../../components/kubernetes/connection";
import { type Json, type JsonObject, objectAt, objectsAt, textAt } from "../../config/json";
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
/** A program of the project's tools takes the place of Debian's. */
export const rcloneProgram = existsSync(programOf("rclone"))
  ? programOf("rclone")
  : "/usr/bin/rclone";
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

/** The files of the programs of each image that really runs. The applications' image has only BusyBox. */
export const programsOf = (image: string): Readonly<Record<string, string>> =>
  ({
    [images.restic]: { restic: programOf(resticProgram), jq: "/usr/bin/jq" },
    [images.rclone]: { rclone: rcloneProgram },
    [images.python]: { python3: "/usr/bin/python3" },
  })[image] ?? {};

const isReal = (pod: JsonObject): boolean =>
  objectsAt(pod, "spec", "containers").some(({ name }) => name === "restic" || name === "rclone");
const logOf = (pod: string): string => `${podDirectory}/${pod}.log`;

/** Hides the pods that really run from the simulation of all others. */
class OtherPods extends WatchedClient {
  public override async list(...args: Parameters<WatchedClient["list"]>) {
    return (await super.list(...args)).filter((object) => !isReal(object));
  }
}

/** Writes the keys of a Secret or ConfigMap as files. */
export function project(directory: string, object: Json | undefined): string {
  mkdirSync(directory, { recursive: true });
  const data = { ...objectAt(object, "data"), ...objectAt(object, "stringData") };
  for (const key of Object.keys(data)) writeFileSync(`${directory}/${key}`, textAt(data, key));
  return directory;
}

export const configMapDirectory = (name: string): string => `${podDirectory}/configmap-${name}`;

/** Runs the containers of a pod one after the other, until one fails. @returns the status of the last one */
async function runPod(
  pod: ApiObject,
  all: readonly JsonObject[],
  onStart: (child: ChildProcess) => void,
): Promise<JsonObject> {
  const { name } = pod.metadata;
  const namespace = textAt(pod, "metadata", "namespace");
  const objects = all.filter((one) => textAt(one, "metadata", "namespace") === namespace);
  const spec = objectAt(pod, "spec");
  const directoryOf = (volume: JsonObject): readonly [string, string][] => {
    const own = `${podDirectory}/${name}-${textAt(volume, "name")}`;
    const configMap = textAt(volume, "configMap", "name");
    const secret = objects.find(
      (one) =>
        one["kind"] === "Secret" &&
        textAt(one, "metadata", "name") === textAt(volume, "secret", "secretName"),
    );
    if ("persistentVolumeClaim" in volume) return [];
    if ("emptyDir" in volume) chmodSync(project(own, {}), 0o777);
    return [
      [textAt(volume, "name"), project(configMap ? configMapDirectory(configMap) : own, secret)],
    ];
  };
  const mounted = Object.fromEntries(objectsAt(spec, "volumes").flatMap(directoryOf));
  let status = {};
  for (const container of ["initContainers", "containers"].flatMap((key) => objectsAt(spec, key))) {
    const image = textAt(container, "image");
    const command = [container["command"], container["args"] ?? []].flat() as string[];
    const child = startContainer({
      namespace,
      objects,
      logFile: logOf(name),
      pod: spec,
      container: { ...container, command },
      programs: programsOf(image),
      volumes: mounted,
    });
    onStart(child);
    const [code] = (await once(child, "exit")) as [number | null];
    const file = textAt(container, "terminationMessagePath").replace(
      /^\/tmp\//,
      `${mounted["tmp"]}/`,
    );
    const message =
      file.startsWith(podDirectory) && existsSync(file) ? readFileSync(file, "utf8") : "";
    const state = { terminated: { exitCode: code ?? 137, message } };
    const containerStatuses = [
      { name: "restic", image, imageID: "", ready: false, restartCount: 0, state },
    ];
    status = { phase: code === 0 ? "Succeeded" : "Failed", containerStatuses };
    if (code !== 0) break;
  }
  return status;
}

/** Runs one node at home, on which the pods of restic and of the backup server are real and serve their logs. */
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
  const report = (pod: ApiObject, status: JsonObject): Promise<unknown> =>
    client.patch(referenceTo(pod), { status }, "status").catch(() => undefined);
  const reconcile = async (watched: ApiClient): Promise<void> => {
    for (const pod of (await watched.list("v1", "Pod")).filter(isReal)) {
      const { name } = pod.metadata;
      if ("deletionTimestamp" in pod.metadata) {
        started.get(name)?.kill("SIGKILL");
        await client.delete(referenceTo(pod), { isForced: true });
      } else if (!started.has(name) && textAt(pod, "spec", "nodeName") !== "") {
        await report(pod, { phase: "Running" });
        void runPod(pod, objects, (child) => started.set(name, child)).then((status) =>
          report(pod, status),
        );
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
