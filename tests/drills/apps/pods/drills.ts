import type { Needs } from "../../grounds/daemons/prerequisites";
import { container, jobs, probes, stop } from "./apps";
import { backups } from "./backups";
import { commands } from "./commands";
import { databases } from "./databases";
import { externalPods } from "./externalPods";
import { nameServers } from "./nameServers";
import type { PodDrill } from "../../grounds/realNode/pods/podDrill";
import { qbittorrent } from "./qbittorrent";
import { helpers, privileges, queue, references, setup } from "./services";
import { vault } from "./vault";

export const podNeeds = {
  commands: { dig: "bind9-dnsutils", script: "bsdutils" },
  programs: ["gofakes3", "bao"],
} as const satisfies Needs;

export const drills: readonly PodDrill[] = [
  container,
  probes,
  stop,
  jobs,
  references,
  externalPods,
  helpers,
  queue,
  setup,
  privileges,
  qbittorrent,
  commands,
  backups,
  databases,
  nameServers,
  vault,
];
