import { type Json, numberAt, textAt, valueAt } from "../../../config/base/json";
import { nameOf } from "../../stack/cluster/objects";
import type { PodContainer } from "./containers";
import { type DeployedApp, pathOf } from "./deployedApp";

/** One start of a container. The node keeps the logs of the last two. */
export interface ContainerRun {
  readonly id: string;
  readonly isPrevious: boolean;
  /** Its state `terminated`; undefined while it runs. */
  readonly end: Json | undefined;
}

export interface LogLine {
  /** In UTC with nine decimals, so that texts compare as times. */
  readonly time: string;
  readonly text: string;
}

/** The oldest first. */
export function runsOf({ status }: PodContainer): readonly ContainerRun[] {
  const last = valueAt(status, "lastState", "terminated");
  const previous = { id: textAt(last, "containerID"), isPrevious: true, end: last };
  const end = valueAt(status, "state", "terminated");
  const hasStarted = (end ?? valueAt(status, "state", "running")) !== undefined;
  const current = { id: hasStarted ? textAt(status, "containerID") : "", isPrevious: false, end };
  return (previous.id === current.id ? [current] : [previous, current]).filter(({ id }) => id);
}

/** How a run has failed; undefined for any other. */
export function failureOf({ end }: ContainerRun): string | undefined {
  if (end === undefined || numberAt(end, "exitCode") === 0) return undefined;
  const reason = textAt(end, "reason");
  // For any other reason, the message can be a part of the log.
  const message = reason === "StartError" ? `: ${textAt(end, "message")}` : "";
  const cause = reason === "OOMKilled" ? "out of memory" : reason + message;
  return `ended with exit code ${numberAt(end, "exitCode")} (${cause})`;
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
