import { messageOf } from "../../../base/messageOf";
import { type Finding, problem, unknown } from "../checks/check";

/** The likely cause of a failure, and the next step. */
export interface Diagnosis {
  readonly cause: string;
  readonly fix: string;
}

export const failed = (subject: string, seen: string, { cause, fix }: Diagnosis): Finding =>
  problem(subject, seen, `Likely cause: ${cause}. Fix: ${fix}`);

export const notChecked = (subject: string, seen: string, fix: string): Finding =>
  unknown(subject, seen, `Fix: ${fix}`);

export const restartCilium = "kubectl --namespace kube-system rollout restart daemonset cilium";

export const noSocketPrograms: Diagnosis = {
  cause: "Cilium's socket programs are not attached (cilium#48420)",
  fix: restartCilium,
};

export const notJoined = (node: string): Finding =>
  notChecked(node, "has not joined the cluster", "'hybrid verify --only pods' names the cause");

export const useProduction =
  "set hybrid:certificates.environment to production, and run 'hybrid up'";

/** Such as `ECONNREFUSED`. */
export const codeOf = (error: unknown): string =>
  (error as NodeJS.ErrnoException).code ?? messageOf(error);
