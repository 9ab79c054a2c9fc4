import type { DeployedApp } from "../app/deployedApp";
import type { Progress } from "../shared/progress";

export interface CopyContext {
  readonly app: DeployedApp;
  /** The value of KUBECONFIG. */
  readonly kubeconfig: string;
  readonly progress: Progress;
  readonly interruption: AbortSignal;
}
