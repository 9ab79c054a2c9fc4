import { z } from "zod";

const label = "[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?";

/** `<namespace>` or `<namespace>/<class>`. */
export const allowanceKeyForm = new RegExp(`^${label}(?:/${label}(?:\\.${label}){0,2})?$`);

export const largestAllowance = { count: 999, totalGiB: 1_000_000 } as const;

const allowance = z.strictObject({
  count: z
    .int()
    .min(0)
    .max(largestAllowance.count)
    .describe("The most claims that the namespace can have."),
  totalGiB: z
    .int()
    .min(0)
    .max(largestAllowance.totalGiB)
    .describe("The most that their sizes can add up to."),
});

export const hetznerVolumesSchema = z
  .record(
    z
      .string()
      .regex(allowanceKeyForm, "a namespace such as 'team', or with a class 'team/hcloud-xfs'"),
    allowance,
  )
  .optional()
  .describe(
    "The allowance of volumes at Hetzner for the claims of your own code, charts and Flux, by namespace, or by `<namespace>/<class>` for another class than `hcloud-volumes` (docs/operate/operations.md#allowances-of-volumes-at-hetzner). Applications, features and tenants bring their own, and an entry adds to it. Default: none.",
  );
