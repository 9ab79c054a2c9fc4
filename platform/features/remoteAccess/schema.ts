import { z } from "zod";
import { addressOrName } from "../../../config/sections/dns";
import { dnsLabel, ipv4, ipv4Cidr } from "../../../config/sections/values/formats";

export const namespace = "remote-access";
export const serverName = "wireguard";
export const defaults = { port: 51821, cidr: "10.213.0.0/24" } as const;

export const deviceSchema = z.strictObject({
  name: dnsLabel.describe("Name of the device."),
  person: z
    .string()
    .trim()
    .min(1)
    .optional()
    .describe("Its owner in `login.people`. Members of `login.adminGroup` get the role `admin`."),
  role: z
    .enum(["admin", "user"])
    .optional()
    .describe(
      "In place of `person`. `user` reaches the applications with `access: home`, and `admin` also Kubernetes and Talos.",
    ),
  address: ipv4.describe("Its address in `cidr`."),
  publicKey: z
    .string()
    .trim()
    .regex(/^[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=$/, "a public key of WireGuard, 44 characters")
    .describe("Its public key."),
});

export const remoteAccessSchema = z
  .strictObject({
    endpoint: addressOrName
      .optional()
      .describe(
        "Public name or address that devices connect to. Default: the address of the first VPS. Required without a VPS.",
      ),
    port: z
      .int()
      .min(1)
      .max(65535)
      .default(defaults.port)
      .describe("UDP port on the ingress nodes."),
    cidr: ipv4Cidr
      .default(defaults.cidr)
      .describe("A private /24 for the tunnel. The server has its first address."),
    proxmox: z
      .array(ipv4)
      .default([])
      .describe(
        "Addresses of the Proxmox hosts whose API the devices of administrators reach. A host name in `sites.home.proxmox.endpoint` resolves to the first.",
      ),
    nameservers: z
      .array(ipv4)
      .min(1)
      .max(3)
      .optional()
      .describe("Resolvers for all other names that devices ask for. Default: that of the node."),
    devices: z.array(deviceSchema).default([]).describe("`hybrid device add` writes them."),
  })
  .describe("WireGuard through the ingress nodes (docs/features/remote-access.md).");

export type RemoteAccess = z.infer<typeof remoteAccessSchema>;
export type Device = z.infer<typeof deviceSchema>;
