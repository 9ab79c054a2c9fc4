import path from "node:path";
import { images } from "../../../../catalog/images";
import { isReady } from "../../../../components/kubernetes/readiness";
import {
  type Json,
  type JsonObject,
  mergeJson,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "../../../../config/json";
import { containerSecurity } from "../../../../config/kubernetes/containerSecurity";
import { ownersName, volumeName } from "../../../../config/planning/appNames";
import { formatValue } from "../../../../config/problem";
import { Workloads } from "../../../backups/data/workloads";
import { UsageError } from "../../../base/command/exitCodes";
import { printable } from "../../../base/terminal/printable";
import { isTransient, NotYet } from "../../../base/wait";
import { Application } from "../../../stack/cluster/application";
import type { StackContext } from "../../../stack/context";
import { containersIn, containerObstacle } from "../containers";
import { type DeployedApp, pathOf } from "../deployedApp";
import { cleanScript, listScript, moveScript, unpackScript } from "./scripts";
import {
  BrokenStreamError,
  type Chunks,
  confirmation,
  confirmedOutput,
  counted,
  kubectlProgram,
  type PipedProgram,
  pipeThrough,
} from "./streams";

interface VolumeOptions {
  readonly volume: string | undefined;
  readonly owner: number | undefined;
  readonly replace: boolean;
}

interface Target {
  readonly claim: string;
  /** Relative to the root of the volume. */
  readonly directory: string;
  /** The user of the first container that mounts the volume. */
  readonly user: number;
}

const podName = "hybrid-copy";
/** A pod that a killed command has left ends after this time. */
const lifeSeconds = 7 * 86_400;
const startSeconds = 600;
/** On the pod, from the first deletion in the volume until a copy is complete. */
const incompleteMark = "hybrid.cluster/incomplete";
const attempts = 3;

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
export function copyTargetOf(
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

async function startPod(
  { cluster, progress, wait }: StackContext,
  name: string,
  body: Json,
): Promise<void> {
  const pods = pathOf("v1", name, "pods");
  await cluster.create(pods, body);
  const fix = "'hybrid status' names the cause";
  const look = async (): Promise<NotYet | undefined> => {
    const pod = objectAt(await cluster.ask({ method: "GET", path: `${pods}/${podName}` }));
    if (isReady(pod)) return undefined;
    const obstacle = printable(containersIn(pod).map(containerObstacle).join(""));
    progress.status(obstacle);
    if (textAt(pod, "status", "phase") !== "Failed") return new NotYet(obstacle);
    throw new Error(`${name}: the pod of the copy does not start: ${obstacle}. Fix: ${fix}`);
  };
  await wait.until(look, {
    what: `the pod of the copy into ${name}`,
    seconds: startSeconds,
    fix,
    isSilent: true,
  });
}

/** Copies the archive of a directory into a volume. After a broken connection, it starts over. */
export async function copyIntoVolume(
  context: StackContext,
  app: DeployedApp,
  archiver: PipedProgram,
  options: VolumeOptions,
): Promise<void> {
  const { cluster, progress } = context;
  const { claim, directory, user } = copyTargetOf(app, options.volume);
  const owner = options.owner ?? (user > 0 ? user : undefined);
  // Where root is allowed, it sets any owner. Elsewhere, the files belong to the user who writes them.
  const allowsRoot = valueAt(podSpecOf(app), "securityContext", "runAsNonRoot") !== true;
  if (owner === 0 && !allowsRoot) {
    throw new UsageError(
      `--owner: expected a user other than root for ${app.name}, got 0. Fix: omit it`,
    );
  }
  const writer = allowsRoot ? 0 : (owner ?? user);
  const inPod = async (
    script: string,
    fix: string,
    more: { readonly input?: Chunks; readonly ignoresCtrlC?: true } = {},
  ): Promise<string> => {
    const { input, ignoresCtrlC = false } = more;
    const exec = ["exec", ...(input ? ["-i"] : []), `--namespace=${app.name}`, podName, "--"];
    const command = [
      "sh",
      "-ec",
      `${script}\necho ${confirmation}`,
      "sh",
      directory,
      String(owner ?? ""),
    ];
    const failure = (reason: string): Error =>
      new Error(
        `${app.name}: the copy failed: ${reason}\nFix: ${input && reason.includes("Permission denied") ? readOnlyFix : fix}`,
      );
    const program = await kubectlProgram(context, [...exec, ...command], failure);
    return confirmedOutput(context, { ...program, ignoresCtrlC }, input);
  };
  const pod = pathOf("v1", app.name, `pods/${podName}`);
  const workloads = new Workloads(new Application(context, app.name, progress.say));
  // A copy that was killed has left its pod, and the same mark as a restore.
  const leftover = await cluster.find(pod);
  const wasRunning = await workloads.isRunning();
  if (leftover === undefined && !wasRunning) {
    throw new Error(
      `${app.name}: its restore is running or was interrupted. Fix: hybrid app restore ${app.name}`,
    );
  }
  const mark = { metadata: { annotations: { [incompleteMark]: "true" } } };
  let isIntact = wasRunning || textAt(leftover, "metadata", "annotations", incompleteMark) === "";
  let isChecked = options.replace;

  const deletePod = async (): Promise<void> => {
    await context.cluster.remove(pod);
    const options = { what: "the end of the pod of the copy", seconds: 60, signal: null };
    await context.wait.until(async () => (await cluster.find(pod)) && new NotYet(), {
      ...options,
      fix: "'hybrid status' shows a node that is down",
    });
  };
  /** A new pod ends the processes that a broken connection has left. @returns the number of files */
  const copy = async (): Promise<string> => {
    await deletePod();
    const body = mergeJson(podOf(app, claim, writer), isIntact ? {} : mark);
    await progress.phase("mounting the volume", () => startPod(context, app.name, body));
    const existing = isChecked ? "" : await inPod(listScript, "repeat the command");
    if (existing !== "") {
      const names = printable(existing.replaceAll(/^\.\//gm, "").replaceAll("\n", ", "));
      throw new Error(
        `${app.name}: expected an empty volume, got files such as ${names}. Fix: add --replace, which deletes them`,
      );
    }
    isChecked = true;
    const input = counted(pipeThrough(context, archiver), progress);
    const fix = "if the volume is full, enlarge it in the stack file. Nothing has changed";
    await progress
      .phase("copying", () => inPod(unpackScript, fix, { input }))
      .catch(async (error: unknown) => {
        // The next copy removes the files that stay.
        if (!isTransient(error))
          await inPod(cleanScript, "", { ignoresCtrlC: true }).catch(() => "");
        throw error;
      });
    await cluster.patch(pod, mark);
    isIntact = false;
    const count = await inPod(moveScript, "repeat it with --replace", { ignoresCtrlC: true });
    isIntact = true;
    return count;
  };
  const repeated = (left: number): Promise<string> =>
    copy().catch((error: unknown) => {
      if (!(error instanceof BrokenStreamError)) throw error;
      const cause = `${app.name}: the connection of the copy has broken: ${error.message}`;
      if (left === 0) throw new Error(`${cause}\nFix: repeat the command`);
      progress.say(`${cause}\nThe copy starts again.`);
      return repeated(left - 1);
    });
  const staysStopped = (why: string, option = ""): void => {
    progress.say(`${app.name} stays stopped, because ${why}. Fix: repeat the command${option}`);
  };
  try {
    await workloads.stop();
    const count = await repeated(attempts - 1);
    const owners = owner === undefined ? "with their old owners" : `for the user ${owner}`;
    progress.say(`${app.name}: copied ${count} files, ${owners}`);
  } finally {
    if (isIntact) {
      // The pod goes last: the next copy knows by it that no restore has stopped the application.
      await workloads.start().catch((error: unknown) => {
        staysStopped("its start has failed");
        throw error;
      });
      await deletePod();
    } else staysStopped("the volume may be incomplete", " with --replace");
  }
}
