import type { ContainerTermination } from "../../../base/kubernetes/kinds/builtIn";
import { nameOf } from "../../stack/cluster/objects";
import type { PodContainer } from "./containers";
import { type DeployedApp, pathOf } from "./deployedApp";

/** One start of a container. The node keeps the logs of the last two. */
export interface ContainerRun {
  readonly id: string;
  readonly isPrevious: boolean;
  /** Its state `terminated`; undefined while it runs. */
  readonly end: ContainerTermination | undefined;
}

export interface LogLine {
  /** In UTC with nine decimals, so that texts compare as times. */
  readonly time: string;
  readonly text: string;
}

/** The oldest first. */
export function runsOf({ status }: PodContainer): readonly ContainerRun[] {
  const last = status?.lastState?.terminated;
  const previous = { id: last?.containerID ?? "", isPrevious: true, end: last };
  const end = status?.state?.terminated;
  const hasStarted = (end ?? status?.state?.running) !== undefined;
  const currentId = hasStarted ? status?.containerID : undefined;
  const current = { id: currentId ?? "", isPrevious: false, end };
  return (previous.id === current.id ? [current] : [previous, current]).filter(({ id }) => id);
}

/** How a run has failed; undefined for any other. */
export function failureOf({ end }: ContainerRun): string | undefined {
  if (!end?.exitCode) return undefined;
  const reason = end.reason ?? "";
  // For any other reason, the message can be a part of the log.
  const message = reason === "StartError" ? `: ${end.message ?? ""}` : "";
  const cause = reason === "OOMKilled" ? "out of memory" : reason + message;
  return `ended with exit code ${end.exitCode} (${cause})`;
}

export const logTimeOf = (
  date: Date,
  fraction = String(date.getUTCMilliseconds()).padStart(3, "0"),
) => `${date.toISOString().slice(0, 19)}.${fraction.padEnd(9, "0")}Z`;

/** @returns undefined for a text without a time */
export function parseLine(line: string): LogLine | undefined {
  const form = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)(?: |$)/;
  const [stamp, seconds = "", fraction = "", zone = ""] = form.exec(line) ?? [];
  const date = new Date(seconds + zone);
  if (stamp === undefined || Number.isNaN(date.getTime())) return undefined;
  return { time: logTimeOf(date, fraction), text: line.slice(stamp.length) };
}

/** The request for the log of a run. @param since a time as in `LogLine`, or empty */
export const logCall = (
  app: DeployedApp,
  { pod, name }: PodContainer,
  { isPrevious }: ContainerRun,
  since: string,
) => ({
  path: pathOf("v1", app.name, `pods/${nameOf(pod)}/log`),
  query: {
    container: name,
    timestamps: "true",
    previous: String(isPrevious),
    // The API ignores fractions of a second.
    ...(since !== "" && { sinceTime: `${since.slice(0, 19)}Z` }),
  },
});
