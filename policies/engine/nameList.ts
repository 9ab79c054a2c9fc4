/** A setting with a list of names. */
export const nameList = (description: string, ...standard: readonly string[]) =>
  ({ type: "array", items: { type: "string" }, default: standard, description }) as const;
