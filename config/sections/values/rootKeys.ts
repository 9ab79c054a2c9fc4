import { z } from "zod";

/** The keys of a server whose certificate has a private root. */
export const rootKeys = {
  caFile: z
    .string()
    .min(1)
    .optional()
    .describe(
      "File beside the stack file with the roots of its certificate in PEM. Default: `ca`.",
    ),
  ca: z
    .string()
    .optional()
    .describe(
      "The roots of its certificate in PEM, in place of `caFile`. Default: the public roots.",
    ),
};
