import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync } from "node:fs";
import { checkAppBackup } from "../../cli/doctor/checks/appBackups";
import { Connection } from "../../components/kubernetes/connection";
import { shellWord } from "../../cli/shared/shell";
import { objectsAt, textAt, valueAt } from "../../config/json";
import { program, root } from "../../config/root";
import { settings } from "../../tests/support/settings";
import { startAlone } from "../controlPlane/alone";
import { localHosts, podDirectory } from "../daemons/container";
import { renderApps } from "../daemons/renderedApp";
import type { DaemonStage } from "../daemons/run";
import { ApiClient } from "../kubernetes/apiClient";
import type { ApiObject } from "../kubernetes/apiObject";
import { appBackups, bucketHost, startBucket } from "./bucket";
import { nodeName, startKubelet } from "./kubelet";

/** Schedules must not start a Job during the drill. */
const cron = `0 ${(new Date().getUTCHours() + 12) % 24} * * *`;
const common = { image: "ghcr.io/me/app:1", site: "home", user: 1000 } as const;
const apps = [
  {
    ...common,
    name: "wiki",
    volumes: { "/data": 1, "/config": 1, "/cache": 1 },
    skipBackup: ["/cache"],
    // Not mounted, but the pod starts only if Kubernetes binds the claim.
    shared: { "/media": "media" },
  },
  { ...common, name: "report", volumes: { "/data": 1 }, schedule: cron },
];

const sharedStorage = { server: "127.0.0.1", path: "/shared" };
const storageClass = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: "proxmox" },
  provisioner: "drill",
  volumeBindingMode: "WaitForFirstConsumer",
};

/** What the owner types in a terminal once a text appears. */
export interface Typing {
  readonly after: string;
  readonly keys: string;
}

/** A real control plane with two applications as the program renders them, and a bucket. */
export class VolumeStage implements DaemonStage {
  public readonly signal = new AbortController().signal;

  private constructor(
    private readonly api: Connection,
    private readonly kubeconfigFile: string,
  ) {}

  public static async open(): Promise<VolumeStage> {
    const tls = await localHosts([bucketHost, nodeName]);
    await startBucket(tls);
    const objects = await renderApps(
      settings({ apps, sharedStorage, appBackups: { ...appBackups, cron } }),
    );
    console.error("starting a control plane …");
    const { kubeconfig, adminKubeconfig } = await startAlone("/run/control-plane");
    const client = ApiClient.fromKubeconfig(kubeconfig);
    for (const object of [storageClass, ...(objects as ApiObject[])]) {
      if (object.kind !== "CiliumNetworkPolicy") await client.apply(object, { manager: "drill" });
    }
    await startKubelet(kubeconfig, tls, objects);
    return new VolumeStage(Connection.fromKubeconfig(kubeconfig), adminKubeconfig);
  }

  /** Runs a command of the owner; with `typing`, in a terminal. */
  public async run(file: string, args: readonly string[], typing?: Typing) {
    const line = `exec ${[process.execPath, ...program(file), ...args].map(shellWord).join(" ")}`;
    const options = { cwd: root, env: { ...process.env, KUBECONFIG: this.kubeconfigFile } };
    const child = typing
      ? spawn("script", ["-qec", line, "/dev/null"], options)
      : spawn("sh", ["-c", `${line} 2>&1`], options);
    let output = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      const isDue =
        typing && !output.includes(typing.after) && (output + text).includes(typing.after);
      if (isDue) child.stdin.write(typing.keys);
      output += text;
    });
    const [code] = (await once(child, "close")) as [number];
    appendFileSync(`${podDirectory}/commands.log`, `$ ${file} ${args.join(" ")}\n${output}\n`);
    return { code, output };
  }

  /** The Deployments with replicas and the CronJobs that are not suspended, and Jobs of restores. */
  public async active(app: string): Promise<readonly string[]> {
    const list = async (group: string, resource: string) => {
      const path = `/apis/${group}/v1/namespaces/${app}/${resource}`;
      return objectsAt(await this.api.ask({ method: "GET", path }), "items");
    };
    return [
      ...(await list("batch", "cronjobs")),
      ...(await list("apps", "deployments")),
      ...(await list("batch", "jobs")),
    ]
      .filter(
        (one) => valueAt(one, "spec", "suspend") !== true && valueAt(one, "spec", "replicas") !== 0,
      )
      .map((one) => textAt(one, "metadata", "name"))
      .filter((name) => !name.startsWith("backup-"));
  }

  public async doctor(app: string, daysLater = 0): Promise<string> {
    const now = new Date(Date.now() + daysLater * 86_400_000);
    return (await checkAppBackup(this.api, app, now)).outcome;
  }
}
