import { z } from "zod";

export const selfServiceSchema = z
  .strictObject({
    database: z.boolean().default(true).describe("Whether tenants can create a `Database`."),
    bucket: z.boolean().default(true).describe("Whether tenants can create a `Bucket`."),
    bucketGiB: z
      .number()
      .min(0.01)
      .max(10_240)
      .default(2)
      .describe("The size of all buckets of one tenant. Above it, they are read-only."),
    loginClient: z
      .boolean()
      .default(false)
      .describe("Whether tenants can create a `LoginClient`. Needs Keycloak as `login.provider`."),
  })
  .describe(
    "Databases, buckets and login clients that tenants create (docs/features/tenants.md#self-service).",
  );

export type SelfService = z.infer<typeof selfServiceSchema>;

export const keycloakSecretKey = "selfServiceKeycloakSecret";
