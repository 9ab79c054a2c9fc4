import { z } from "zod";
import { httpsUrl } from "./values/formats";

const acme = z.strictObject({
  directory: httpsUrl.describe(
    "URL of its ACME directory, such as `https://ca.example.org/acme/acme/directory`.",
  ),
  caFile: z
    .string()
    .min(1)
    .optional()
    .describe(
      "File beside the stack file with its root certificates in PEM, such as `root_ca.crt`. Default: `ca`.",
    ),
  ca: z
    .string()
    .optional()
    .describe("Its root certificates in PEM, in place of `caFile`. Default: the public roots."),
});

export const certificatesSchema = z.strictObject({
  email: z.email("an e-mail address").describe("Contact address at the certificate authority."),
  environment: z
    .enum(["staging", "production"])
    .default("production")
    .describe(
      "Environment of Let's Encrypt: `production` issues trusted certificates. `staging` issues untrusted ones with higher rate limits, for rehearsals.",
    ),
  acme: acme
    .optional()
    .describe(
      "Your own certificate authority, such as step-ca (docs/applications/host-names.md#dns-and-certificates). Default: Let's Encrypt.",
    ),
});
