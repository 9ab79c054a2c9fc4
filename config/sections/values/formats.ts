import { z } from "zod";
import { defaultVersions } from "../../../catalog/images";
import { expectedCron } from "../../../base/cron";
import { addresses, hostNames, spelt, texts, words } from "./spellings";

/* Formats of values in the stack file. Each error text completes the sentence "expected …, got …". */

/** A DNS label that is valid as the name of a Kubernetes node, a Hetzner server and a Proxmox VM. */
export const dnsLabel = z
  .string()
  .regex(
    /^[a-z]([a-z0-9-]{0,61}[a-z0-9])?$/,
    "1 to 63 lower-case letters, digits and '-', a letter first",
  );

/** A host name of at least two labels, or a wildcard. `checks/dns/gatewayHostnames.ts` limits wildcards. */
export const hostname = spelt(
  z
    .string()
    .max(253)
    .regex(
      /^(\*\.)?([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z][a-z0-9-]{0,61}[a-z0-9]$/,
      "a DNS name such as 'www.example.org'",
    ),
  hostNames,
);

/** Pulumi appends this to a date that is written without quotation marks. */
const midnight = " 00:00:00 +0000 UTC";

/** A date, ISO 8601. */
export const day = z
  .string()
  .refine(
    (text) => z.iso.date().safeParse(text.replace(midnight, "")).success,
    "a date such as '2026-01-03'",
  )
  .transform((text) => text.slice(0, 10));

/** A host name without a wildcard or a trailing dot. */
export const dnsName = spelt(
  z
    .string()
    .max(253)
    .regex(
      /^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z][a-z0-9-]{0,61}[a-z0-9]$/,
      "a DNS name such as 'ns1.example.org'",
    ),
  hostNames,
);

export const ipv4 = z.ipv4("an IPv4 address");

/** `checks/network/networks.ts` rejects host bits, because its message contains the correct network. */
export const ipv4Cidr = z.cidrv4("an IPv4 network in CIDR notation");

export const anyCidr = z.union(
  [z.cidrv4(), z.cidrv6()],
  "an IPv4 or IPv6 network in CIDR notation",
);

/** A network, or the address of one host. */
export const hostOrNetwork = spelt(anyCidr.clone(), addresses);
export const ipv4HostOrNetwork = spelt(ipv4Cidr.clone(), addresses);

const withPort = /^([a-z0-9.-]+):([1-9]\d{0,4})(?:\/(tcp|udp))?$/;

function isHostWithPort(text: string): boolean {
  const [, host, port] = withPort.exec(text) ?? [];
  return Number(port) <= 65535 && [ipv4, dnsName].some((format) => format.safeParse(host).success);
}

const expectedPort = "a host with a port from 1 to 65535, such as 'nas.example.org:445'";

/** `nas.example.org:445`, `192.168.1.5:161/udp`. */
export const hostWithPort = spelt(
  z
    .string()
    .regex(withPort, { error: expectedPort, abort: true })
    .refine(isHostWithPort, expectedPort),
  texts(/^[A-Za-z0-9.-]+:\d+(\/[A-Za-z]+)?$/, (text) => text.toLowerCase()),
);

/** An HTTPS URL. Plain HTTP is rejected because credentials are sent to these servers. */
export const httpsUrl = z.url({ protocol: /^https$/, error: "an https:// URL" });

const release = (example: string): z.ZodString =>
  spelt(
    z.string().regex(/^v(0|[1-9]\d*)(\.(0|[1-9]\d*)){2}$/, `a release such as '${example}'`),
    texts(/^V?\d+\.\d+\.\d+$/, (text) => text.replace(/^V?/, "v")),
  );

/** A release of Talos: `v1.13.9`. Pre-releases are rejected. */
export const releaseVersion = release(defaultVersions.talos);
export const kubernetesRelease = release(defaultVersions.kubernetes);

/** The release in the tag of an image, such as the example. */
export const imageRelease = (example: string): z.ZodString =>
  spelt(
    z.string().regex(/^(0|[1-9]\d*)(\.(0|[1-9]\d*)){2}$/, `a release such as '${example}'`),
    texts(/^[vV]\d+\.\d+\.\d+$/, (text) => text.slice(1)),
  );

export const imageVersion = imageRelease(defaultVersions.powerDns);

/* The grammar of github.com/distribution/reference, which containerd uses, with host names in lower case. */
const hostPart = String.raw`[a-z0-9]([a-z0-9-]*[a-z0-9])?`;
const pathPart = String.raw`[a-z0-9]+(([._]|__|-+)[a-z0-9]+)*`;
const imageName = String.raw`(${hostPart}(\.${hostPart})*(:\d+)?/)?${pathPart}(/${pathPart})*`;
const imageTag = String.raw`:\w[\w.-]{0,127}`;
const imageEnd = String.raw`((?!:latest$)${imageTag}|(${imageTag})?@sha256:[0-9a-f]{64})`;

/** An image with a tag or a digest. Its name has at most 255 characters. */
export const imageReference = z
  .string()
  .regex(
    new RegExp(`^(?!.{500}|.*[^:@]{256})${imageName}${imageEnd}$`),
    "an image with a tag other than 'latest', such as 'ghcr.io/me/blog:1.4.2'",
  );

/** A Talos system extension as the Image Factory lists it: `siderolabs/qemu-guest-agent`. */
export const extension = z
  .string()
  .regex(/^[a-z0-9-]+\/[a-z0-9-]+$/, "an extension such as 'siderolabs/qemu-guest-agent'");

/** The name of a Proxmox node, which is its host name. */
export const proxmoxNode = z
  .string()
  .regex(/^[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?$/, "the name of a Proxmox node");

/** A Proxmox storage id. */
export const datastore = z
  .string()
  .regex(/^[A-Za-z][A-Za-z0-9._-]*[A-Za-z0-9]$/, "a Proxmox storage id such as 'local-zfs'");

/** A registry as an image reference names it: `docker.io`, `registry.example.org:5000`. */
export const registryHost = spelt(
  z
    .string()
    .regex(/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?(:\d{1,5})?$/, "a registry host such as 'docker.io'"),
  texts(/^[A-Za-z0-9.:-]+$/, (text) => text.toLowerCase()),
);

const cronMacros = words({
  "@hourly": "0 * * * *",
  "@daily": "0 0 * * *",
  "@midnight": "0 0 * * *",
  "@weekly": "0 0 * * 0",
  "@monthly": "0 0 1 * *",
  "@yearly": "0 0 1 1 *",
  "@annually": "0 0 1 1 *",
});

/** The schedule of a Kubernetes CronJob. */
export const cronSchedule = spelt(
  z
    .string()
    .overwrite((line) => line.trim().replace(/\s+/g, " "))
    .superRefine((line, context) => {
      const expected = expectedCron(line);
      if (expected !== undefined) context.addIssue({ code: "custom", message: expected });
    }),
  cronMacros,
);

/** An age recipient (X25519), which `age-keygen` prints as the public key. */
export const ageRecipient = z
  .string()
  .regex(/^age1[02-9ac-hj-np-z]{58}$/, "an age public key such as 'age1…', 62 characters");
