import { FixableError } from "../../../base/fixableError";
import type { Progress } from "../terminal/progress";

/** What every step of an installation needs. */
export interface Installation {
  /** The project's `.tools`. */
  readonly directory: string;
  readonly env: NodeJS.ProcessEnv;
  readonly interruption: AbortSignal;
  readonly progress: Progress;
}

/** The release of a tool cannot be downloaded, and this machine has no other way to it. */
export class UnavailableToolError extends FixableError {}
