/** The message of a caught error, which may be any value. */
export const messageOf = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);
