import { existsSync } from "node:fs";
import { programNames } from "../../../../lab/controlPlane/programs";
import { missingPrerequisites, type Needs } from "../daemons/prerequisites";
import { sqliteSchema } from "../daemons/rfc2136/nameServer";
import { coreDnsProgram } from "./clusterDns";
import { unifiedCgroup } from "./machine";

export const ciliumNeeds = {
  commands: {
    // The version in Cilium's image.
    "clang-19": "clang-19",
    nft: "nftables",
    iptables: "iptables",
    ipset: "ipset",
    bpftool: "bpftool",
    socat: "socat",
    curl: "curl",
    openssl: "openssl",
    dnsmasq: "dnsmasq-base",
    pdns_server: "pdns-server",
  },
  files: { [sqliteSchema]: "pdns-backend-sqlite3" },
  programs: [
    ...programNames,
    ..."talos-config cilium-agent cilium-operator cilium-cni cilium-dbg hubble hubble-relay cert-manager envoy-stand-in peer pebble helm kubectl wireguard-go".split(
      " ",
    ),
  ],
  devices: ["/dev/net/tun", "/sys/kernel/btf/vmlinux"],
} satisfies Needs;

/** What this machine lacks, each with its fix. */
export function missingForCilium(): string[] {
  const missing = missingPrerequisites(ciliumNeeds);
  if (process.platform !== "linux") return missing;
  if (unifiedCgroup() === "") missing.push("cgroup v2: not mounted; use a machine that has it");
  if (!existsSync(coreDnsProgram))
    missing.push(".tools/coredns: missing; install micromamba, then make setup");
  if (process.getuid?.() !== 0) missing.push("BPF programs: only root can load them; run as root");
  return missing;
}
