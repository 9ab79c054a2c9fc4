import { settingFix } from "../../problems/fix";
import type { Problem } from "../../problems/problem";
import { heartbeatsPerElection } from "../../sections/values/etcdTiming";
import type { Check } from "../common/check";

/** Checks timeouts that depend on each other. */
export const timeouts: Check = ({ cluster }) => {
  const { heartbeatMilliseconds, electionMilliseconds } = cluster?.etcd ?? {};
  const { timeoutSeconds, pollSeconds } = cluster?.gate ?? {};
  const problems: Problem[] = [];

  if (heartbeatMilliseconds !== undefined && electionMilliseconds !== undefined) {
    const minimum = heartbeatMilliseconds * heartbeatsPerElection;
    if (electionMilliseconds < minimum) {
      const path = "cluster.etcd.electionMilliseconds";
      const message = `expected at least ${minimum} (ten heartbeats of ${heartbeatMilliseconds}), got ${electionMilliseconds}`;
      problems.push({ path, message, ...settingFix(path, minimum) });
    }
  }
  if (timeoutSeconds !== undefined && pollSeconds !== undefined && pollSeconds >= timeoutSeconds) {
    const message = `expected less than timeoutSeconds (${timeoutSeconds}), got ${pollSeconds}`;
    const fix = settingFix("cluster.gate.timeoutSeconds", 600);
    problems.push({ path: "cluster.gate.pollSeconds", message, ...fix });
  }
  return problems;
};
