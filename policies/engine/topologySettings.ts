import { topologyOf, type TopologySettings } from "../../config/model/nodes/topology";

/** etcd's default heartbeat, which fits a LAN. */
const lanHeartbeatMilliseconds = 100;

/** Settings of the rules that follow from the shape of the cluster. The defaults are those of a hybrid cluster. */
export function topologySettings(
  settings: TopologySettings,
): Readonly<Record<string, Readonly<Record<string, unknown>>>> {
  const { core, entry, bulkSite, quorum } = topologyOf(settings);
  const controlPlanes = (settings.nodes ?? []).filter((node) => node?.role === "controlplane");
  const isSingle = controlPlanes.length === 1;
  const isInLan = controlPlanes.every((node) => node?.site === "home");
  const upToTwo = ({ length }: readonly unknown[]): number => (length > 1 ? 2 : 1);
  return {
    ...(isSingle && { "control-planes-are-split-over-sites": { minimumControlPlanes: 1 } }),
    ...(quorum.length === 1 && { "quorum-members-are-odd": { minimumMembers: 1 } }),
    ...((isSingle || isInLan) && {
      "etcd-tolerates-the-distance": { minimumHeartbeatMilliseconds: lanHeartbeatMilliseconds },
    }),
    "losing-home-leaves-quorum": { coreSite: core },
    "quorum-members-are-split-over-sites": { coreSite: core },
    "kubeconfig-leads-to-vps": { coreSite: core },
    "critical-services-stay-on-vps": { coreSite: core, entrySite: entry.site },
    "heavy-services-stay-at-home": { bulkSite },
    "gateway-listens-on-vps-only": { entrySite: entry.site, isAnnounced: entry.mode === "l2" },
    "losing-one-vps-keeps-services": {
      entrySite: entry.site,
      minimumNodes: upToTwo(entry.nodes),
      // A name server reads the Galera node beside it.
      minimumNameServers: upToTwo(quorum.filter(({ site }) => site === entry.site)),
    },
  };
}
