import path from "node:path";
import { images } from "../../../../catalog/images";
import { isReady } from "../../../../components/shared/kubernetes/readiness";
import { FixableError } from "../../../../base/fixableError";
import { undoCopyCommand, unfinishedJob } from "../../../../platform/apps/deployed/copyMark";
import { objectAt } from "../../../../base/json";
import type { Pod } from "../../../../base/kubernetes/kinds/builtIn";
import { containerSecurity } from "../../../../base/kubernetes/containerSecurity";
import { ownersName, volumeName } from "../../../../platform/apps/model/names";
import { formatValue } from "../../../../config/problems/problem";
import { savedNameIn } from "../../../../config/model/storage/sharedVolume";
import { markedWorkload, refuseUnfinishedJob } from "../../../backups/data/unfinishedJob";
import { Workloads } from "../../../backups/data/workloads";
import { saveVolume } from "../../../backups/volumes/volumes";
import { UsageError } from "../../../base/command/exitCodes";
import { plural } from "../../../base/terminal/amounts";
import { printable } from "../../../base/terminal/printable";
import { isTransient, NotYet } from "../../../base/wait";
import { Application } from "../../../stack/cluster/application";
import { nameOf, phaseOf, uidOf } from "../../../stack/cluster/objects";
import type { StackContext } from "../../../stack/context";
import { containersIn, containerObstacle } from "../containers";
import {
  containersAndSteps,
  type DeployedApp,
  mountPathOf,
  pathOf,
  podSpecOf,
} from "../deployedApp";
import { CopyLock } from "./lock";
import { cleanScript, listScript, moveScript, unpackScript } from "./scripts";
import { emptySource } from "./source";
import {
  BrokenStreamError,
  type Chunks,
  confirmation,
  confirmedOutput,
  counted,
  execScript,
  kubectlProgram,
  type PipedProgram,
  pipeThrough,
} from "./streams";
import { notSaved, type UndoOptions, withStack } from "./undo";

interface VolumeOptions extends UndoOptions {
  readonly source: string;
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

/** A pod that a killed command has left ends after this time. */
const lifeSeconds = 7 * 86_400;
const startSeconds = 600;
const attempts = 3;

const readOnlyFix =
  "make the old directories writable for their owner, with chmod -R u+w. Nothing has changed";

const isShare = (claim: string): boolean => savedNameIn(claim) !== undefined;

/** @throws UsageError */
export function copyTargetOf(
  app: Pick<DeployedApp, "name" | "workload">,
  volume: string | undefined,
): Target {
  const spec = podSpecOf(app.workload);
  const claims = (spec.volumes ?? []).flatMap(({ name, persistentVolumeClaim }) =>
    name && persistentVolumeClaim?.claimName === name ? name : [],
  );
  const containers = containersAndSteps(spec).filter(({ name }) => name !== ownersName);
  const parts = path.posix.resolve("/", volume ?? "").split("/");
  const prefixes = parts.map((_, index) => parts.slice(0, index + 1).join("/"));
  const depth = prefixes.findLastIndex((at) => claims.includes(volumeName(at))) + 1;
  const own = claims.filter((name) => !isShare(name));
  const shared = containers
    .flatMap((container) => container.volumeMounts ?? [])
    .filter(({ name = "", readOnly }) => isShare(name) && readOnly !== true);
  const sharedDepth =
    prefixes.findLastIndex((at) => shared.some(({ mountPath }) => mountPath === at)) + 1;
  const mount = shared.find(
    ({ mountPath }) => sharedDepth > depth && mountPath === prefixes[sharedDepth - 1],
  );
  const wanted = mount?.name ?? volumeName(prefixes[depth - 1] ?? "");
  const takesOnlyClaim = volume === undefined && own.length === 1;
  const claim = takesOnlyClaim ? own[0] : claims.find((name) => name === wanted);
  if (claim === undefined) {
    const paths = [
      ...own.map((name) => mountPathOf(spec, name)),
      ...new Set(shared.map(({ mountPath = "" }) => mountPath)),
    ];
    const fix =
      paths.length === 0
        ? "add 'volumes' to its entry, and run 'hybrid up'"
        : `choose from ${paths.join(", ")}`;
    throw new UsageError(
      `--volume: expected a volume of ${app.name}, got ${formatValue(volume)}`,
      fix,
    );
  }
  const firstMounter = containers.find(({ volumeMounts }) =>
    volumeMounts?.some(({ name }) => name === claim),
  );
  const user =
    firstMounter && (firstMounter.securityContext?.runAsUser ?? spec.securityContext?.runAsUser);
  const below = volume === undefined ? [] : parts.slice(mount ? sharedDepth : depth);
  return {
    claim,
    directory: [".", mount?.subPath, ...below].filter(Boolean).join("/"),
    user: user ?? 0,
  };
}

/** A pod on the nodes of the application that mounts only this volume. It has no variable or secret of the application. */
function podOf(app: DeployedApp, podName: string, claim: string, user: number): Pod {
  const spec = podSpecOf(app.workload);
  const placement = ["affinity", "nodeSelector", "tolerations"];
  const ownGroup = spec.securityContext;
  const [apiVersion, kind] =
    app.kind === "job" ? ["batch/v1", "CronJob"] : ["apps/v1", "Deployment"];
  const uid = uidOf(app.workload ?? {});
  return {
    apiVersion: "v1",
    kind: "Pod",
    // After the removal of the application, the pod of a killed copy would keep its claim.
    metadata: { name: podName, ownerReferences: [{ apiVersion, kind, name: app.name, uid }] },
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
  body: Pod,
): Promise<void> {
  const pods = pathOf("v1", name, "pods");
  await cluster.create(pods, body);
  const fix = "'hybrid status' names the cause";
  const look = async (): Promise<NotYet | undefined> => {
    const pod: Pod = objectAt(
      await cluster.ask({ method: "GET", path: `${pods}/${nameOf(body)}` }),
    );
    if (isReady(pod)) return undefined;
    const obstacle = printable(containersIn(pod).map(containerObstacle).join(""));
    progress.status(obstacle);
    if (phaseOf(pod) !== "Failed") return new NotYet(obstacle);
    throw new FixableError(`${name}: the pod of the copy does not start: ${obstacle}`, fix);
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
  const { progress } = context;
  const application = new Application(context, app.name, progress.say);
  const { stack } = options;
  const lock = new CopyLock(application, stack);
  const { podName } = lock;
  const { claim, directory, user } = copyTargetOf(app, options.volume);
  const owner = options.owner ?? (user > 0 ? user : undefined);
  // Where root is allowed, it sets any owner. Elsewhere, the files belong to the user who writes them.
  const allowsRoot = podSpecOf(app.workload).securityContext?.runAsNonRoot !== true;
  if (owner === 0 && !allowsRoot) {
    throw new UsageError(
      `--owner: expected a user other than root for ${app.name}, got 0`,
      "omit it",
    );
  }
  const writer = allowsRoot ? 0 : (owner ?? user);
  const inPod = async (
    script: string,
    fix: string,
    more: { readonly input?: Chunks; readonly ignoresCtrlC?: true } = {},
  ): Promise<string> => {
    const { input, ignoresCtrlC = false } = more;
    const share = isShare(claim) ? `-${app.name}` : "";
    const exec = execScript(app.name, podName, `SHARE=${share}\n${script}\necho ${confirmation}`);
    const args = [...(input ? exec.toSpliced(1, 0, "-i") : exec), directory, String(owner ?? "")];
    const failure = (reason: string): Error =>
      new Error(
        `${app.name}: the copy failed: ${reason}\nFix: ${input && reason.includes("Permission denied") ? readOnlyFix : fix}`,
      );
    const program = await kubectlProgram(context, args, failure);
    return confirmedOutput(context, { ...program, ignoresCtrlC }, input);
  };
  const volume = claim + directory.slice(1);
  if ((await markedWorkload(application)).mark === undefined)
    await refuseUnfinishedJob(application);
  const former = await lock.acquire((incomplete) => ["", volume].includes(incomplete));
  let isIntact = former?.incomplete === undefined;
  let isChecked = options.replace;
  // The backup of an earlier copy has the files from before its damage.
  let undo = former?.undo;

  /** A new pod ends the processes that a broken connection has left. @returns the number of files */
  const copy = async (): Promise<string> => {
    await lock.removePods(podName);
    const body = podOf(app, podName, claim, writer);
    await progress.phase("mounting the volume", () => startPod(context, app.name, body));
    // A command that takes the mark from now on finds this pod.
    await lock.hold();
    const existing = isChecked ? "" : await inPod(listScript, "repeat the command");
    if (existing !== "") {
      const names = printable(existing.replaceAll(/^\.\//gm, "").replaceAll("\n", ", "));
      throw new FixableError(
        `${app.name}: expected an empty volume, got files such as ${names}`,
        "add --replace, which deletes them",
      );
    }
    isChecked = true;
    const input = counted(pipeThrough(context, archiver), progress);
    const fix = "if the volume is full, enlarge it in the stack file. Nothing has changed";
    await progress
      .phase("copying", async () => {
        if ((await inPod(unpackScript, fix, { input })) === "") throw emptySource(options.source);
      })
      .catch(async (error: unknown) => {
        // The next copy removes the files that stay.
        if (!isTransient(error))
          await inPod(cleanScript, "", { ignoresCtrlC: true }).catch(() => "");
        throw error;
      });
    await lock.hold({ incomplete: volume, undo });
    isIntact = false;
    const count = await inPod(moveScript, "repeat it with --replace", { ignoresCtrlC: true });
    isIntact = true;
    return count;
  };
  const repeated = (left: number): Promise<string> =>
    copy().catch(async (error: unknown) => {
      // Another command may have deleted the pod.
      if (!isTransient(error)) await lock.hold();
      if (!(error instanceof BrokenStreamError)) throw error;
      const cause = `${app.name}: the connection of the copy has broken: ${error.message}`;
      if (left === 0) throw new Error(`${cause}\nFix: repeat the command`);
      progress.say(`${cause}\nThe copy starts again.`);
      return repeated(left - 1);
    });
  const staysStopped = (): void => {
    const { next } = unfinishedJob(
      app.name,
      isIntact ? { stack } : { incomplete: volume, undo, stack },
    );
    const why = isIntact ? "its start has failed" : "the volume may be incomplete";
    progress.say(`${app.name} stays stopped, because ${why}. Fix: ${next}`);
  };
  try {
    if (isShare(claim) && isIntact && options.replace && !options.skipBackup) {
      throw new UsageError(
        "--replace: would delete files of a share, which this command does not save",
        "add --skip-backup. They are then gone for good, unless the share has a backup",
      );
    }
    await lock.removePods();
    await new Workloads(application).stop();
    if (options.replace && !options.skipBackup)
      undo ??= await saveVolume(application, claim).catch(notSaved(context));
    if (undo)
      progress.say(
        `To undo the copy: ${withStack(undoCopyCommand(app.name, volume, undo), options)}`,
      );
    const count = await repeated(attempts - 1);
    const owners = owner === undefined ? "with their old owners" : `for the user ${owner}`;
    progress.say(`${app.name}: copied ${plural(Number(count), "file")}, ${owners}`);
  } finally {
    await lock.release(isIntact).catch((error: unknown) => {
      staysStopped();
      throw error;
    });
    if (!isIntact) staysStopped();
    await lock.removePods(podName);
  }
}
