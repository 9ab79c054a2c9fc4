import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { images } from "../../../../catalog/images";
import { isReady } from "../../../../components/kubernetes/readiness";
import { fieldManager } from "../../../../config/fieldManager";
import {
  type Json,
  type JsonObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "../../../../config/json";
import { containerSecurity } from "../../../../config/kubernetes/containerSecurity";
import { ownersName, volumeName } from "../../../../config/planning/appNames";
import { formatValue } from "../../../../config/problem";
import { containersIn, obstacleOf } from "../containers";
import { type DeployedApp, pathOf } from "../deployedApp";
import { pollMilliseconds } from "../../../stack/cluster/application";
import { Workloads } from "../../../backups/data/workloads";
import { UsageError } from "../../../base/command/exitCodes";
import { readObject } from "../../../stack/cluster/apiObjects";
import { printable } from "../../../base/terminal/printable";
import type { CopyContext } from "./context";
import { cleanScript, listScript, moveScript, unpackScript } from "./scripts";
import { type Chunks, counted, outputOf, type Program, textOf } from "./streams";

export interface VolumeOptions {
  readonly volume: string | undefined;
  readonly owner: number | undefined;
  readonly replace: boolean;
}

export interface Target {
  readonly claim: string;
  /** Relative to the root of the volume. */
  readonly directory: string;
  /** That of the first container that mounts it. */
  readonly user: number;
}

const podName = "hybrid-copy";
/** A pod that a killed command has left ends after this time. */
const lifeSeconds = 7 * 86_400;
const startSeconds = 600;

const readOnlyFix =
  "make the old directories writable for their owner, with chmod -R u+w. Nothing has changed";

const podSpecOf = ({ workload, kind }: Pick<DeployedApp, "workload" | "kind">): JsonObject =>
  objectAt(
    kind === "job" ? valueAt(workload, "spec", "jobTemplate") : workload,
    "spec",
    "template",
    "spec",
  );

/** @throws UsageError */
export function targetOf(
  app: Pick<DeployedApp, "name" | "workload" | "kind">,
  volume: string | undefined,
): Target {
  const spec = podSpecOf(app);
  const claims = objectsAt(spec, "volumes")
    .filter((one) => textAt(one, "persistentVolumeClaim", "claimName") === one["name"])
    .map((one) => textAt(one, "name"));
  const containers = ["containers", "initContainers"]
    .flatMap((key) => objectsAt(spec, key))
    .filter(({ name }) => name !== ownersName);
  const mountsOf = (container: Json, claim: string): readonly JsonObject[] =>
    objectsAt(container, "volumeMounts").filter(({ name }) => name === claim);
  const parts = path.posix.resolve("/", volume ?? "").split("/");
  const depth =
    parts.findLastIndex((_, index) =>
      claims.includes(volumeName(parts.slice(0, index + 1).join("/"))),
    ) + 1;
  const claim =
    volume === undefined && claims.length === 1
      ? claims[0]
      : claims.find((one) => one === volumeName(parts.slice(0, depth).join("/")));
  if (claim === undefined) {
    const paths = claims.map(
      (name) =>
        containers
          .flatMap((one) => mountsOf(one, name))
          .map((mount) => textAt(mount, "mountPath"))
          .find((at) => volumeName(at) === name) ?? name,
    );
    const fix =
      paths.length === 0
        ? "add 'volumes' to its entry, and run 'hybrid up'"
        : `choose from ${paths.join(", ")}`;
    throw new UsageError(
      `--volume: expected a volume of ${app.name}, got ${formatValue(volume)}. Fix: ${fix}`,
    );
  }
  const users = containers
    .filter((one) => mountsOf(one, claim).length > 0)
    .map((one) =>
      numberAt(
        valueAt(one, "securityContext", "runAsUser") === undefined ? spec : one,
        "securityContext",
        "runAsUser",
      ),
    );
  const below = volume === undefined ? [] : parts.slice(depth);
  return { claim, directory: [".", ...below].join("/"), user: users[0] ?? 0 };
}

/** A pod on the nodes of the application that mounts only this volume. It has no variable or secret of the application. */
function podOf(app: DeployedApp, claim: string, user: number): JsonObject {
  const spec = podSpecOf(app);
  const placement = ["affinity", "nodeSelector", "tolerations"];
  const ownGroup = objectAt(spec, "securityContext");
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: podName },
    spec: {
      ...Object.fromEntries(Object.entries(spec).filter(([key]) => placement.includes(key))),
      restartPolicy: "Never",
      terminationGracePeriodSeconds: 1,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      securityContext: { ...ownGroup, runAsUser: user, runAsGroup: user, runAsNonRoot: user > 0 },
      volumes: [{ name: "volume", persistentVolumeClaim: { claimName: claim } }],
      containers: [
        {
          name: "copy",
          image: images.busybox,
          command: ["sleep", String(lifeSeconds)],
          workingDir: "/volume",
          volumeMounts: [{ name: "volume", mountPath: "/volume" }],
          resources: { requests: { cpu: "10m", memory: "32Mi" }, limits: { memory: "512Mi" } },
          securityContext: containerSecurity({ keepsCapabilities: user === 0 }),
        },
      ],
    },
  };
}

async function deletePod({ cluster, name }: DeployedApp): Promise<void> {
  const pod = pathOf("v1", name, `pods/${podName}`);
  if ((await readObject(cluster, pod)) === null) return;
  await cluster.ask({ method: "DELETE", path: pod });
  for (let count = 0; count < 60 && (await readObject(cluster, pod)) !== null; count += 1)
    await sleep(pollMilliseconds);
}

async function startPod(
  { app, progress, interruption: signal }: CopyContext,
  body: JsonObject,
): Promise<void> {
  const pods = pathOf("v1", app.name, "pods");
  await app.cluster.ask({ method: "POST", path: pods, query: { fieldManager }, body });
  for (const start = Date.now(); ;) {
    await sleep(pollMilliseconds, undefined, { signal });
    const pod = objectAt(await app.cluster.ask({ method: "GET", path: `${pods}/${podName}` }));
    if (isReady(pod)) return;
    const obstacle = printable(containersIn(pod).map(obstacleOf).join(""));
    progress.status(obstacle);
    if (Date.now() - start > 1_000 * startSeconds || textAt(pod, "status", "phase") === "Failed") {
      throw new Error(
        `${app.name}: the pod of the copy does not start: ${obstacle}. Fix: 'hybrid status' names the cause`,
      );
    }
  }
}

/** Copies the archive of a directory into a volume. */
export async function copyIntoVolume(
  context: CopyContext,
  archiver: Program,
  options: VolumeOptions,
): Promise<void> {
  const { app, kubeconfig, progress, interruption } = context;
  const { claim, directory, user } = targetOf(app, options.volume);
  const owner = options.owner ?? (user > 0 ? user : undefined);
  // Where root is allowed, it sets any owner. Elsewhere, the files belong to the user who writes them.
  const allowsRoot = valueAt(podSpecOf(app), "securityContext", "runAsNonRoot") !== true;
  if (owner === 0 && !allowsRoot) {
    throw new UsageError(
      `--owner: expected a user other than root for ${app.name}, got 0. Fix: omit it`,
    );
  }
  const writer = allowsRoot ? 0 : (owner ?? user);
  const uninterrupted = new AbortController().signal;
  const inPod = (
    script: string,
    fix: string,
    signal: AbortSignal,
    input?: Chunks,
  ): Promise<string> => {
    const exec = ["exec", ...(input ? ["-i"] : []), `--namespace=${app.name}`, podName, "--"];
    const command = [
      "kubectl",
      ...exec,
      "sh",
      "-ec",
      script,
      "sh",
      directory,
      String(owner ?? ""),
    ] as const;
    const failure = (reason: string): Error =>
      new Error(
        `${app.name}: the copy failed: ${reason}\nFix: ${input && reason.includes("Permission denied") ? readOnlyFix : fix}`,
      );
    return textOf(
      { command, env: { KUBECONFIG: kubeconfig }, failure, ignoresCtrlC: signal === uninterrupted },
      signal,
      input,
    );
  };

  const unpack = async (): Promise<void> => {
    const existing = options.replace
      ? ""
      : await inPod(listScript, "repeat the command", interruption);
    if (existing !== "") {
      const names = printable(existing.replaceAll(/^\.\//gm, "").replaceAll("\n", ", "));
      throw new Error(
        `${app.name}: expected an empty volume, got files such as ${names}. Fix: add --replace, which deletes them`,
      );
    }
    await progress
      .phase("copying", () => {
        const fix = "if the volume is full, enlarge it in the stack file. Nothing has changed";
        return inPod(
          unpackScript,
          fix,
          interruption,
          counted(outputOf(archiver, interruption), progress),
        );
      })
      .catch(async (error: unknown) => {
        // The next copy removes what stays.
        await inPod(cleanScript, "", uninterrupted).catch(() => "");
        throw error;
      });
  };
  const workloads = new Workloads(
    { cluster: app.cluster, interruption },
    { namespace: app.name },
    (line) => {
      progress.say(line);
    },
  );
  // A copy that was killed has left its pod, and the same mark as a restore.
  const leftover = await readObject(app.cluster, pathOf("v1", app.name, `pods/${podName}`));
  if (leftover === null && !(await workloads.isRunning())) {
    throw new Error(
      `${app.name}: its restore is running or was interrupted. Fix: hybrid app restore ${app.name}`,
    );
  }
  let isIntact = true;
  try {
    await workloads.stop();
    await deletePod(app);
    await progress.phase("mounting the volume", () => startPod(context, podOf(app, claim, writer)));
    await unpack();
    isIntact = false;
    const fix =
      "repeat it with --replace. The application stays stopped, because the volume may be incomplete";
    const count = await inPod(moveScript, fix, uninterrupted);
    isIntact = true;
    const owners = owner === undefined ? "with their old owners" : `for the user ${owner}`;
    progress.say(`${app.name}: copied ${count} files, ${owners}`);
  } finally {
    if (isIntact) {
      await deletePod(app);
      await workloads.start();
    }
  }
}
