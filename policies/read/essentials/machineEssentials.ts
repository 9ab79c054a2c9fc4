import { isIPv4 } from "node:net";
import { contains, serviceAddress } from "../../../base/cidr";
import { parseQuantity } from "../../../base/quantity";
import { textOrEmpty, toStrings, valueAt } from "../../../base/values";
import { homeRegion } from "../../../config/model/nodes/labels";
import type { Machine } from "../machines";
import { faultIf, noNames, type Probe } from "./fault";

/** What a machine config does not tell about its node. */
export interface MachineContext {
  /** Undefined while it is unknown. */
  readonly address: string | undefined;
  /** Whether other nodes reach it only through KubeSpan. */
  readonly needsTunnel: boolean;
}

const apiPort = 50000;
const regionLabel = "topology.kubernetes.io/region";
/** `local-path` accepts a partition that is so much smaller than `localPathGiB`. */
const spareBytes = 2 ** 30;

function opensPort(rule: unknown, port: number): boolean {
  const ranges = toStrings(valueAt(rule, "portSelector", "ports")).map((text) => text.split("-"));
  return ranges.some(([first, last = first]) => Number(first) <= port && port <= Number(last));
}

const isInside = (address: string | undefined, network: string): boolean =>
  address === undefined
    ? network === "0.0.0.0/0"
    : isIPv4(network.split("/")[0] ?? "") && contains(network, address);

/** A patch that a preview does not know has only addresses, so the known ones decide. */
export function machineEssentials(
  { ofKind, knownSetting }: Machine,
  { address, needsTunnel }: MachineContext,
): readonly Probe[] {
  const at = (path: string): unknown => knownSetting(undefined, ...path.split("."));
  const differs = (path: string, ours: string, effect: string): Probe =>
    faultIf(() => (at(path) ?? ours) !== ours, path, ours, effect);
  const hasOtherResolver = (): boolean => {
    const [services] = toStrings(at("cluster.network.serviceSubnets"));
    const resolvers = toStrings(at("machine.kubelet.clusterDNS"));
    return (
      resolvers.length > 0 &&
      services !== undefined &&
      !resolvers.includes(serviceAddress(services, 10))
    );
  };
  const excluded = (): readonly string[] =>
    ofKind("KubeSpanConfig").flatMap((document) =>
      toStrings(valueAt(document, "filters", "excludeAdvertisedNetworks")),
    );
  const volumes = (kind: string, name: string) =>
    ofKind(kind).filter((document) => document["name"] === name);
  const deletesVolume = (name: string) => (): boolean =>
    volumes("UserVolumeConfig", name).at(-1)?.["$patch"] === "delete";
  // The program's own document is the first.
  const leavesHomeRegion = (): boolean => {
    const regions = ofKind(undefined).flatMap(
      (document) => valueAt(document, "machine", "nodeLabels", regionLabel) ?? [],
    );
    return regions[0] === homeRegion && regions.at(-1) !== homeRegion;
  };
  const displacesLocalPath = (): boolean => {
    const sizes = volumes("VolumeConfig", "EPHEMERAL")
      .map((document) => textOrEmpty(valueAt(document, "provisioning", "maxSize")))
      .filter((size) => size !== "")
      .map((size) => parseQuantity(size.replace(/B$/, "")) ?? Number.NaN);
    const isResized = volumes("UserVolumeConfig", "local-path").length > 1;
    const hasLocalPath = volumes("UserVolumeConfig", "local-path").length > 0;
    return hasLocalPath && !isResized && Number(sizes.at(-1)) > Number(sizes[0]) + spareBytes;
  };
  return [
    ...Object.entries({ "machine.ca": "Talos", "cluster.ca": "Kubernetes" }).map(([path, api]) =>
      faultIf(
        () => Boolean(at(`${path}.crt`)),
        path,
        "the authority that the program has generated",
        `the ${api} API would reject every deployment`,
      ),
    ),
    differs(
      "cluster.network.cni.name",
      "none",
      "Talos would install a second network beside Cilium",
    ),
    faultIf(
      () => needsTunnel && excluded().some((network) => isInside(address, network)),
      "KubeSpanConfig.filters.excludeAdvertisedNetworks",
      "no network with the address of a node",
      "the other nodes would not reach it through the tunnel",
    ),
    faultIf(
      () =>
        knownSetting("NetworkDefaultActionConfig", "ingress") === "block" &&
        !ofKind("NetworkRuleConfig").some((rule) => opensPort(rule, apiPort)),
      "NetworkDefaultActionConfig.ingress",
      `a NetworkRuleConfig for the port ${apiPort} beside it`,
      "no deployment could reach the node again",
    ),
    faultIf(
      () => at("cluster.coreDNS.disabled") === true,
      "cluster.coreDNS.disabled",
      "false",
      noNames,
    ),
    faultIf(hasOtherResolver, "machine.kubelet.clusterDNS", "the address of CoreDNS", noNames),
    differs(
      "cluster.network.dnsDomain",
      "cluster.local",
      "the platform would not find its own Services",
    ),
    faultIf(
      leavesHomeRegion,
      `machine.nodeLabels.${regionLabel}`,
      homeRegion,
      "no Proxmox volume would attach to the node",
    ),
    faultIf(
      displacesLocalPath,
      "VolumeConfig EPHEMERAL provisioning.maxSize",
      "at most what localPathGiB leaves of the system disk",
      "the disk would have no room for the volumes of local-path",
    ),
    ...["local-path", "volumes"].map((name) =>
      faultIf(
        deletesVolume(name),
        `UserVolumeConfig ${name}`,
        "no deletion",
        "the node's volumes would lose their disk",
      ),
    ),
  ];
}
