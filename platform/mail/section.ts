import { z } from "zod";
import type { AppExtension } from "../../config/model/plans/plan";
import { dnsName, ipv4 } from "../../config/sections/values/formats";

export const smtpSchema = z.strictObject({
  host: z.union([ipv4, dnsName], "an IPv4 address or a host name").describe("The relay."),
  port: z
    .int()
    .min(1)
    .max(65535)
    .default(587)
    .describe("Its port. Hetzner blocks 25 and 465 for new accounts."),
  security: z
    .enum(["starttls", "tls", "none"])
    .optional()
    .describe("Encryption. Default: `tls` on port 465, otherwise `starttls`."),
  username: z
    .string()
    .trim()
    .min(1)
    .optional()
    .describe("User at the relay. Its password is the secret `hybrid:smtpPassword`."),
  from: z.email("an e-mail address").describe("Sender address."),
});

/** The schema of `hybrid:smtp`. */
export const smtpSection = smtpSchema
  .optional()
  .describe("The relay for the mail of the login, alerts and applications. Default: none.");

type SmtpSettings = z.infer<typeof smtpSchema>;

/** The relay. It has a password if it has a user. */
export type Smtp = SmtpSettings & { readonly security: "starttls" | "tls" | "none" };

/** Undefined without `hybrid:smtp`. */
export const smtpOf = ({ smtp }: { readonly smtp?: SmtpSettings | undefined }): Smtp | undefined =>
  smtp && { ...smtp, security: smtp.security ?? (smtp.port === 465 ? "tls" : "starttls") };

/** The Secret with the password, in the namespace of an application. */
export const smtpSecret = { name: "smtp-credentials", key: "password" } as const;

/** What `smtp: true` adds to an application. */
export const smtpExtension = ({ host, port, security, username, from }: Smtp): AppExtension => ({
  env: {
    SMTP_HOST: host,
    SMTP_PORT: String(port),
    SMTP_SECURITY: security,
    SMTP_FROM: from,
    SMTP_USERNAME: username ?? "",
    ...(username === undefined && { SMTP_PASSWORD: "" }),
  },
  secrets: username === undefined ? {} : { SMTP_PASSWORD: smtpSecret },
  hosts: [`${host}:${port}`],
});
