/** A deployment can succeed without these checks, such as while a Proxmox host is down. */
export const skippable = ["hetzner", "proxmox", "hosts", "machines", "clock", "bucket", "charts"];
