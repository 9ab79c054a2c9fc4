import type * as k8s from "@pulumi/kubernetes";
import { type AppContainer, helpersOf } from "../model/containers";
import type { App } from "../model/apps";
import { baseContainer } from "./container";
import { podVolume, volumeMounts } from "./mounts";

type Container = k8s.types.input.core.v1.Container;

/** Kubernetes replaces nothing in the result, so a secret never becomes a part of a script. */
const verbatim = (command: readonly string[]): string[] =>
  command.map((text) => text.replaceAll("$", () => "$$"));

const stepsOf = (app: App, when: AppContainer["role"]): readonly AppContainer[] =>
  helpersOf(app).filter(({ role }) => role === when);

/** The init containers of the steps with `beforeStart`. */
export const stepsBeforeStart = (app: App): Container[] =>
  stepsOf(app, "beforeStart").map((step) => ({
    ...baseContainer(app, step),
    ...(step.script !== undefined && { command: verbatim(["/bin/sh", "-ec", step.script]) }),
  }));

/** Has a file for each step that has succeeded. In memory, so that a restart of the node repeats the steps. */
const done = { name: podVolume("setup"), mountPath: "/hybrid-setup" } as const;

/** Arguments: the script, the file for its success, and the file to wait for. `wait` lets a signal end a pause. */
const repeatScript = `trap 'exit 0' TERM
pause() { sleep "$1" & wait $!; }
until [ -e "$3" ]; do pause 1; done
until /bin/sh -ec "$1"; do
  echo "The step failed. The application gets no requests until it succeeds; next attempt in 5 seconds." >&2
  pause 5
done
: >"$2"
while :; do pause 3600; done`;

/**
 * The steps with `beforeRoute`. A pod is not ready until each of its containers has passed its startup probe, so no
 * Service sends requests to it. Unlike a Job, this also protects an application that starts again with an empty volume.
 */
export function stepsBeforeRoute(app: App): {
  readonly containers: Container[];
  readonly volumes: k8s.types.input.core.v1.Volume[];
} {
  const steps = stepsOf(app, "beforeRoute");
  const fileOf = (step: AppContainer | undefined): string =>
    `${done.mountPath}/${step?.name ?? ""}`;
  const periodSeconds = 2;
  const containers = steps.map((step, index) => ({
    ...baseContainer(app, step),
    command: verbatim([
      "/bin/sh",
      "-c",
      repeatScript,
      step.name,
      step.script ?? "",
      fileOf(step),
      fileOf(steps[index - 1]),
    ]),
    startupProbe: {
      exec: { command: ["/bin/sh", "-c", `test -e ${fileOf(step)}`] },
      periodSeconds,
      timeoutSeconds: 5,
      // The step begins while the application starts.
      failureThreshold: Math.ceil((2 * app.startSeconds) / periodSeconds),
    },
    volumeMounts: [...volumeMounts(app, step), done],
  }));
  const volume = { name: done.name, emptyDir: { medium: "Memory", sizeLimit: "1Mi" } };
  return { containers, volumes: steps.length === 0 ? [] : [volume] };
}
