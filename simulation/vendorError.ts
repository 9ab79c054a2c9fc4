/** An error response of a vendor. `code` is the vendor's error code, such as `uniqueness_error`. */
export class VendorError extends Error {
  public constructor(
    message: string,
    public readonly code?: string,
  ) {
    super(message);
  }
}

/** The result of a request, or the vendor's refusal. */
export function orRefusal<T>(request: () => T): T | VendorError {
  try {
    return request();
  } catch (error) {
    if (error instanceof VendorError) return error;
    throw error;
  }
}
