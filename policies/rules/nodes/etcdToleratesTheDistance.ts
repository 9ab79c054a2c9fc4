import {
  heartbeatsPerElection,
  maximumElectionMilliseconds,
} from "../../../config/sections/values/etcdTiming";
import { programMachines } from "../../read/programMachines";
import { programRule } from "../../engine/rule";
import { checkEach } from "../../engine/unknown";
import { formatJson } from "../../../base/values";

const etcdArgs = ["cluster", "etcd", "extraArgs"] as const;

/** With the default timing, etcd elects a new leader after every short delay between the sites. */
export const etcdToleratesTheDistance = programRule(
  {
    name: "etcd-tolerates-the-distance",
    description:
      "The heartbeat and the election timeout of etcd allow for round trips over the internet.",
    severity: "high",
    noAdmissionPolicy: "Machine configs are not Kubernetes objects.",
    remediationSteps:
      "set `heartbeatMilliseconds` and `electionMilliseconds` in `etcd` of `hybrid:cluster`.",
    thresholds: {
      minimumHeartbeatMilliseconds: {
        type: "integer",
        minimum: 1,
        default: 200,
        description:
          "Shortest heartbeat of etcd, in milliseconds. It is 100 with one control plane, or with all at home.",
      },
      minimumElectionHeartbeats: {
        type: "integer",
        minimum: 1,
        default: heartbeatsPerElection,
        description: "Fewest heartbeats that a leader may miss before another one is elected.",
      },
      maximumElectionMilliseconds: {
        type: "integer",
        minimum: 1,
        default: maximumElectionMilliseconds,
        description: "Longest election timeout that etcd takes, in milliseconds.",
      },
    },
  },
  (program, settings, report) => {
    const controlPlanes = programMachines(program).filter(({ role }) => role === "controlplane");
    let first: string | undefined;
    checkEach(controlPlanes, ({ subject, urn, setting }) => {
      const heartbeat = setting(undefined, ...etcdArgs, "heartbeat-interval");
      const election = setting(undefined, ...etcdArgs, "election-timeout");
      const timings = `heartbeat ${formatJson(heartbeat)}, election ${formatJson(election)}`;
      const { minimumHeartbeatMilliseconds: least, minimumElectionHeartbeats: beats } = settings;
      const isRight =
        Number(heartbeat) >= least &&
        Number(election) >= Number(heartbeat) * beats &&
        Number(election) <= settings.maximumElectionMilliseconds;
      if (!isRight) {
        const most = settings.maximumElectionMilliseconds;
        const expected = `${least} ms or more, and ${beats} heartbeats to ${most} ms`;
        report({ subject, actual: timings, expected, urn });
      }
      first ??= timings;
      if (timings === first) return;
      report({ subject, actual: timings, expected: `${first}, as the others`, urn });
    });
  },
);
