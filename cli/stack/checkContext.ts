import type { PulumiCli } from "../../config/pulumi/cli";
import type { Settings } from "../../config/schema";

/** Data that a check needs is not available. The check then reports "unknown" with the fix. */
export class UnavailableError extends Error {
  public constructor(
    message: string,
    public readonly fix: string,
  ) {
    super(message);
  }
}

/** Runs a program to its end. @throws UnavailableError if it is not installed */
export type RunProgram = (
  command: string,
  args: readonly string[],
  environment?: Readonly<Record<string, string>>,
) => Promise<{ readonly code: number; readonly stdout: string; readonly stderr: string }>;

/** The stack and the machine that the checks inspect. */
export interface CheckContext {
  /** Directory of Pulumi.yaml. */
  readonly directory: string;
  readonly project: string;
  readonly stack: string;
  readonly now: Date;
  readonly settings: Settings;
  /** Decrypted secrets of the stack by key, without namespace. @throws UnavailableError */
  readonly secrets: () => Promise<Readonly<Record<string, string>>>;
  /** Stack outputs; empty before the first deployment. @throws UnavailableError */
  readonly outputs: () => Promise<Readonly<Record<string, unknown>>>;
  readonly run: RunProgram;
  /** Its methods throw UnavailableError. */
  readonly pulumi: PulumiCli;
  /** Base URLs of the vendor APIs. */
  readonly endpoints: { readonly hetzner: string };
}
