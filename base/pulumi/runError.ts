/**
 * An error that Pulumi prints without a stack trace. Its SDK recognizes one by the member below. The SDK's own class
 * loads gRPC, which the commands that only read a stack file would wait for.
 */
export class RunError extends Error {
  /** @internal */
  public readonly __pulumiRunError = true;

  public static isInstance(error: unknown): error is RunError {
    return (error as Partial<Record<string, unknown>> | undefined)?.["__pulumiRunError"] === true;
  }
}
