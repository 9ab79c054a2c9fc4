import type { DeployedApp } from "../deployedApp";
import type { Progress } from "../../../base/terminal/progress";

export interface CopyContext {
  readonly app: DeployedApp;
  /** The value of KUBECONFIG. */
  readonly kubeconfig: string;
  readonly progress: Progress;
  readonly interruption: AbortSignal;
}
