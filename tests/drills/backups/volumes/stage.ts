import { appendFileSync } from "node:fs";
import { contextOfKubeconfig } from "../../harness/commandContext";
import { Application } from "../../../../cli/stack/cluster/application";
import { runStep } from "../../../../cli/stack/cluster/job";
import { serverTemplate } from "../../../../cli/backups/server/jobs";
import { readMaintenance } from "../../../../cli/backups/server/maintenance";
import { judgeCronJob } from "../../../../cli/health/backupJudge";
import { appBackupFindings } from "../../../../cli/health/doctor/appBackups";
import { readBackupObjects } from "../../../../cli/health/doctor/judgedBackups";
import { Connection } from "../../../../components/shared/kubernetes/connection";
import {
  maintenanceName,
  repositoryUrl,
  serverPort,
} from "../../../../platform/backups/model/server";
import { backupNamespace } from "../../../../config/model/backups/volumeServers";
import { type JsonObject, objectsAt, textAt, valueAt } from "../../../../base/json";
import { shareCheckName } from "../../../../platform/apps/model/shareChecks";
import { messageOf } from "../../../../base/messageOf";
import { root } from "../../../../base/root";
import { settings } from "../../../support/settings";
import { startAlone } from "../../grounds/controlPlane/alone";
import { waitFor } from "../../grounds/daemons/command";
import { localHosts, podDirectory } from "../../grounds/daemons/container";
import type { DaemonStage } from "../../grounds/daemons/run";
import { markOf } from "../../harness/markOf";
import { ApiClient } from "../../../../lab/kubernetes/apiClient";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import {
  appBackups,
  bucketHost,
  bucketPort,
  startBucket,
} from "../../grounds/daemons/volumes/bucket";
import { converse, hybridOf, types } from "../../harness/hybrid";
import { type Finished } from "../../../../lab/lab";
import { recordApps } from "../../../support/recordApps";
import { password } from "../../grounds/secrets";
import { FaultyProxy } from "../../grounds/daemons/volumes/faultyProxy";
import { nodeName, startKubelet } from "../../grounds/daemons/volumes/kubelet";
import { idleCron } from "../../grounds/idleCron";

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
  { ...common, name: "report", volumes: { "/data": 1 }, schedule: idleCron },
  {
    ...common,
    name: "shop",
    volumes: { "/data": 1 },
    backupCopies: {
      "/data/index": 'test ! -e /data/broken; mkdir "$COPY"; echo copied >"$COPY/all"',
    },
  },
];

export const serverHost = new URL(repositoryUrl("", "home").replace("rest:", "")).hostname;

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

/** A real control plane with applications and the backup server as their components render them, and a bucket. */
export class VolumeStage implements DaemonStage {
  public readonly signal = new AbortController().signal;

  private constructor(
    private readonly api: Connection,
    private readonly kubeconfigFile: string,
    public readonly objects: readonly JsonObject[],
    /** Between the pods and the bucket. */
    public readonly proxy: FaultyProxy,
  ) {}

  /** @param wiki further settings of that application */
  public static async open(wiki: JsonObject = {}): Promise<VolumeStage> {
    const tls = await localHosts([bucketHost, nodeName, serverHost]);
    const proxy = new FaultyProxy(bucketPort + 1, bucketPort);
    await startBucket(tls, "127.0.0.1", proxy.port);
    // The recorded repositories have the key `password`. The program would derive another one from its seed.
    const objects = await recordApps(
      settings({
        apps: apps.map((app) => (app.name === "wiki" ? { ...app, ...wiki } : app)),
        sharedStorage,
        appBackups: { ...appBackups, cron: idleCron },
      }),
      password,
    );
    console.error("starting a control plane …");
    const { kubeconfig, adminKubeconfig } = await startAlone("/run/control-plane");
    const client = ApiClient.fromKubeconfig(kubeconfig);
    const inOrder = objects.toSorted(
      (a, b) => Number(b["kind"] === "Namespace") - Number(a["kind"] === "Namespace"),
    );
    for (const object of [storageClass, markOf("prod"), ...(inOrder as ApiObject[])]) {
      if (object.kind !== "CiliumNetworkPolicy") await client.apply(object, { manager: "drill" });
    }
    await startKubelet(kubeconfig, tls, objects);
    await waitFor(
      async () => (await fetch(`http://${serverHost}:${serverPort}/`)).status === 401,
      () => "the backup server does not start",
    );
    return new VolumeStage(Connection.fromKubeconfig(kubeconfig), adminKubeconfig, objects, proxy);
  }

  /** Runs `hybrid`; with `typing`, in a terminal. */
  public hybrid(args: readonly string[], typing?: Typing): Promise<Finished> {
    return this.#run([hybridOf(), ...args], typing);
  }

  async #run(words: readonly string[], typing?: Typing): Promise<Finished> {
    const { code, output } = await converse(words, {
      cwd: root,
      variables: { KUBECONFIG: this.kubeconfigFile },
      ...(typing && { isTerminal: true, at: { [typing.after]: types(typing.keys) } }),
    });
    appendFileSync(`${podDirectory}/commands.log`, `$ ${words.join(" ")}\n${output}\n`);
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
      .filter((name) => !name.startsWith("backup-") && name !== shareCheckName);
  }

  /** For the functions of the commands. It logs to `commands.log`. */
  public application(name: string): Application {
    const context = contextOfKubeconfig(this.kubeconfigFile, { interruption: this.signal });
    return new Application(context, name, (line) => {
      appendFileSync(`${podDirectory}/commands.log`, `${line}\n`);
    });
  }

  /** Runs the maintenance as its schedule would, or for one repository. @returns the doctor's findings afterwards */
  public async maintain(
    only = "",
    variables: Readonly<Record<string, string>> = {},
  ): Promise<readonly string[]> {
    const app = this.application(backupNamespace);
    const { job: before } = (await readMaintenance(this.api)) ?? {};
    await runStep(app, {
      title: "maintenance",
      fix: "",
      variables: { REPOSITORY: only, ...variables },
      template: await serverTemplate(app),
    }).catch((error: unknown) => {
      app.log(messageOf(error));
    });
    await waitFor(
      async () => (await readMaintenance(this.api))?.job !== before,
      () => "the Job of the maintenance does not end",
    );
    return this.findings();
  }

  public async findings(): Promise<readonly string[]> {
    const findings = await this.#findingsOf(backupNamespace, maintenanceName);
    return findings.flatMap((one) => (one.outcome === "ok" ? [] : [`${one.subject}: ${one.seen}`]));
  }

  public async doctor(app: string, daysLater = 0): Promise<string> {
    return (await this.#findingsOf(app, "backup", daysLater)).map(({ outcome }) => outcome).join();
  }

  /** What the doctor reports about a CronJob. */
  async #findingsOf(namespace: string, name: string, daysLater = 0) {
    const snapshot = await readBackupObjects(this.api);
    const secondsSince = snapshot.secondsSince.bind(snapshot);
    const cluster = Object.assign(snapshot, {
      secondsSince: (time: string) => secondsSince(time) + daysLater * 86_400,
    });
    return cluster
      .in(namespace, "cronJobs")
      .filter((cronJob) => textAt(cronJob, "metadata", "name") === name)
      .flatMap((cronJob) => judgeCronJob(cluster, cronJob))
      .flatMap((verdict) => appBackupFindings(cluster, verdict));
  }
}
