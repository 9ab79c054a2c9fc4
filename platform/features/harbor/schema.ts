import { z } from "zod";
import { dnsName } from "../../../config/sections/values/formats";

export const harborSchema = z
  .strictObject({
    hostname: dnsName.describe("Host name of the web interface and of the images."),
    sizeGiB: z
      .int()
      .min(10)
      .max(10_240)
      .optional()
      .describe("Size of the volume for images and caches. Default: 100 at home, 10 on a VPS."),
    scanner: z
      .boolean()
      .default(false)
      .describe("`true` adds Trivy, which finds vulnerabilities in images."),
    site: z
      .enum(["vps", "home"])
      .optional()
      .describe("Where it runs. Default: `home` if a home node runs workloads, else `vps`."),
  })
  .describe(
    "Harbor, a registry with a web interface, and a cache for the nodes (docs/features/harbor.md#harbor).",
  );

export type Harbor = z.infer<typeof harborSchema>;

const steps = "replicate the images to another registry and back (docs/features/harbor.md#move-it)";

export const refusals = {
  site: { reason: "its volumes and its database do not move", steps },
  sizeGiB: { when: "a lower value", reason: "a volume cannot shrink", steps },
} as const;
