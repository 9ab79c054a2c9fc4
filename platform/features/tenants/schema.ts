import { z } from "zod";
import { dnsName } from "../../../config/sections/values/formats";
import { gitopsSchema } from "../gitops/schema";
import { groupName } from "../login/schema";

const { url, branch, path, hostKey } = gitopsSchema.shape;

const tenantSchema = z.strictObject({
  name: z
    .string()
    .regex(
      /^[a-z]([a-z0-9-]{0,28}[a-z0-9])?$/,
      "1 to 30 lower-case letters, digits and '-', a letter first",
    )
    .describe("The namespace is `tenant-<name>`."),
  memoryGiB: z
    .number()
    .min(0.25)
    .max(1_024)
    .describe(
      "The sum of the memory requests of its containers. Their limits can be twice as high.",
    ),
  cpuCores: z
    .number()
    .min(0.1)
    .max(256)
    .default(1)
    .describe("The sum of the CPU requests of its containers."),
  pods: z.int().min(1).max(500).default(20).describe("How many pods it can have."),
  storageGiB: z
    .int()
    .min(0)
    .max(10_240)
    .default(20)
    .describe("The sum of the sizes of its volumes."),
  metricsServer: z
    .boolean()
    .optional()
    .describe(
      "Installs metrics-server for the autoscalers of all tenants. Not needed with the whole `hybrid:monitoring`, or with one of your own.",
    ),
  domain: dnsName
    .optional()
    .describe("It gets all host names directly below this one. Needs a zone of `hybrid:dns`."),
  hostnames: z
    .array(dnsName)
    .default([])
    .describe("Single host names that it gets, such as the domain itself. They need no zone."),
  sharesCookies: z
    .boolean()
    .optional()
    .describe(
      "Confirms host names in a domain of yours. Its pages can then act with your sessions.",
    ),
  group: groupName
    .optional()
    .describe("The group of `hybrid:login` whose members can use kubectl. Default: the name."),
  site: z
    .enum(["vps", "home"])
    .optional()
    .describe("Where its pods run. Default: `home` if a home node runs workloads, else `vps`."),
  // `check.ts` checks the form: a message of the schema would print a password in it.
  gitlab: z
    .string()
    .trim()
    .optional()
    .describe(
      "The GitLab group whose pipelines deploy: its URL, or `peers/alice` on gitlab.com. Installs an agent.",
    ),
  gitlabAgentServer: z
    .string()
    .trim()
    .regex(
      /^(wss|grpcs):\/\/[a-z0-9]([a-z0-9.-]*[a-z])?(:\d{1,4})?(\/[\w./-]*)?$/,
      "an address such as 'wss://kas.example.org'",
    )
    .optional()
    .describe(
      "The address that GitLab shows for a new agent. Default: that of gitlab.com, or of GitLab's Linux package.",
    ),
  git: z
    .strictObject({ url, branch, path, hostKey })
    .optional()
    .describe("A repository that Flux applies with the rights of the tenant."),
});

export const tenantsSchema = z
  .array(tenantSchema)
  .describe(
    "Other people on the cluster, each in an isolated namespace (docs/features/tenants.md).",
  );

export type TenantSettings = z.infer<typeof tenantSchema>;
export type Tenants = readonly TenantSettings[];

/** Never by default: a cluster can have only one, and the program cannot see one that Flux or Helm has installed. */
export const wantsMetrics = (own: Tenants): boolean =>
  own.some(({ metricsServer }) => metricsServer === true);
