import { z } from "zod";
import type { Exemption } from "../problems/exemption";
import { cleanForm } from "./values/cleanForm";
import { anyCidr, day } from "./values/formats";
import { serverTypes } from "./values/serverTypes";

const euros = z.number().min(0);

/** `25/tcp`, `5000-5010/udp`, or `22/tcp from 203.0.113.7/32`. */
const openPort = z.string().refine((text) => {
  const [, first, last = first, source] =
    /^(\d+)(?:-(\d+))?\/(?:tcp|udp)(?: from (\S+))?$/.exec(text) ?? [];
  const isRange = Number(first) >= 1 && Number(first) <= Number(last) && Number(last) <= 65535;
  return isRange && (source === undefined || anyCidr.safeParse(source).success);
}, "a port such as '25/tcp' or '22/tcp from 203.0.113.7/32'");

const exemption = z.strictObject({
  rule: z.string().min(1).describe("Name of the policy, or of the finding of a check."),
  resource: z
    .string()
    .min(1)
    .describe(
      "The subject as the message prints it. For a policy, that is the text before the first `: `.",
    ),
  reason: z.string().min(10).describe("Why the violation is accepted."),
  expires: day.describe("Last day on which the exemption is valid (UTC)."),
});

/** What the policy pack accepts in this stack, beyond what the other sections say. */
export const policySchema = z.strictObject({
  openPorts: z
    .array(openPort)
    .default([])
    .describe(
      "Ports that firewalls may open, besides `network.publishedPorts`: `25/tcp` for everyone, `22/tcp from 203.0.113.7/32` for one client.",
    ),
  serverTypes: z
    .array(z.enum(Object.keys(serverTypes) as [keyof typeof serverTypes]))
    .min(1)
    .optional()
    .describe("Hetzner server types that may be ordered. Default: all."),
  locations: z
    .array(z.string().min(1))
    .min(1)
    .optional()
    .describe("Hetzner locations in which servers may be ordered. Default: all."),
  budget: z
    .strictObject({
      totalEuros: euros.optional().describe("Limit for everything. Default: 155."),
      vpsEuros: euros.optional().describe("Limit for the Hetzner site. Default: 155."),
      homeEuros: euros.optional().describe("Limit for the home site. Default: 0."),
      storageEuros: euros.optional().describe("Limit for volumes and snapshots. Default: 2."),
    })
    .optional()
    .describe("Monthly cost limits in euros, net."),
  serverEuros: z
    .record(
      z.string().regex(/^[a-z]+\d+ in [a-z]+\d*$/, "a type and a location such as 'cpx51 in hil'"),
      euros,
    )
    .optional()
    .describe(
      "Monthly net price of a load balancer, or of a server without backups and address, by type and location such as `cpx51 in hil`. Default: the price table.",
    ),
  exemptions: z
    .array(exemption)
    .default([])
    .describe("Violations that are accepted until a day, each with its reason."),
  rules: z
    .record(
      z.string(),
      z.union(
        [z.enum(["mandatory", "advisory", "disabled"]), z.record(z.string(), z.unknown())],
        "mandatory, advisory, disabled, or settings of the policy",
      ),
    )
    .default({})
    .describe(
      "Enforcement level or settings by policy name. policies/README.md lists the policies.",
    ),
});

/** Undefined if the section has errors, which the program reports. */
export const policyIn = (section: unknown): z.output<typeof policySchema> | undefined =>
  policySchema.safeParse(cleanForm(policySchema, section)).data;

const withExemptions = z.object({ exemptions: policySchema.shape.exemptions });

/** None if that list has errors, which the program reports. */
export const exemptionsIn = (section: unknown): readonly Exemption[] =>
  withExemptions.safeParse(cleanForm(policySchema, section)).data?.exemptions ?? [];
