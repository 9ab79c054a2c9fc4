import { z } from "zod";
import { dnsName } from "../../../config/sections/values/formats";

export const bucketsSchema = z
  .strictObject({
    hostname: dnsName
      .optional()
      .describe(
        "Host name of the S3 API, for pipelines and browsers. Default: only pods reach it.",
      ),
    sizeGiB: z
      .int()
      .min(10)
      .max(10_240)
      .optional()
      .describe("Size of the volume for all buckets. Default: 100 at home, 10 on a VPS."),
    memoryMiB: z
      .int()
      .min(128)
      .max(65_536)
      .default(192)
      .describe("Memory request of SeaweedFS. The limit is four times as high."),
    site: z
      .enum(["vps", "home"])
      .optional()
      .describe("Where it runs. Default: `home` if a home node runs workloads, else `vps`."),
  })
  .describe(
    "S3 buckets on SeaweedFS, for applications and tenants (docs/features/harbor.md#buckets).",
  );

export type Buckets = z.infer<typeof bucketsSchema>;

/** The key `bucket` of an application. */
export const appBucketSchema = z
  .boolean()
  .optional()
  .describe("`true` gives it an S3 bucket (docs/features/harbor.md#buckets).");

export interface BucketKey {
  readonly bucket?: z.infer<typeof appBucketSchema>;
}

const steps = "copy the buckets to another server and back (docs/features/harbor.md#copy-a-bucket)";

export const refusals = {
  site: { reason: "its volume does not move", steps },
  sizeGiB: { when: "a lower value", reason: "a volume cannot shrink", steps },
} as const;
