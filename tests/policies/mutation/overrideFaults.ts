import { patch } from "./machineFaults";
import { all, machineSetting, type Mutation, ofChart, property } from "./mutants";

const values =
  (chart: string) =>
  (path: string, value: unknown): Mutation =>
    property(ofChart(chart), ["values", ...path.split(".")], value);

const [cilium, certManager] = [values("cilium"), values("cert-manager")];
const localPath = values("local-path-provisioner");

/** Values of the platform's charts and of the machine configs without which the cluster cannot work. */
export const overrideFaults: Readonly<Record<string, Mutation>> = {
  "overrides-keep-the-cluster-working": all(
    ...["agent", "operator.enabled", "ipv4.enabled", "enableIPv4Masquerade", "l7Proxy"].map(
      (path) => cilium(path, false),
    ),
    cilium("nodeSelector", { "hybrid.cluster/site": "vps" }),
    cilium("ipv6.enabled", true),
    cilium("ipam.mode", "cluster-pool"),
    cilium("k8sServiceHost", "192.0.2.50"),
    cilium("k8sServicePort", 6443),
    cilium("securityContext.capabilities.ciliumAgent", ["NET_ADMIN", "NET_RAW", "SYS_MODULE"]),
    cilium("securityContext.capabilities.cleanCiliumState", undefined),
    cilium("loadBalancer.mode", "dsr"),
    cilium("bpf.datapathMode", "netkit"),
    cilium("bpf", { masquerade: true, hostLegacyRouting: false }),
    cilium("bandwidthManager", { enabled: true, bbr: true }),
    cilium("enableIPv4BIGTCP", true),
    cilium("policyEnforcementMode", "always"),
    cilium("gatewayAPI.enabled", false),
    cilium("envoy.enabled", false),
    cilium("envoy.securityContext.capabilities.envoy", ["NET_ADMIN", "PERFMON", "BPF"]),
    cilium("envoy.securityContext.capabilities.keepCapNetBindService", false),
    certManager("crds.enabled", false),
    certManager("installCRDs", true),
    certManager("config.gatewayAPI.enabled", false),
    certManager("webhook.replicaCount", 0),
    values("hcloud-csi")("storageClasses", [{ name: "fast" }]),
    values("proxmox-csi-plugin")("storageClass", []),
    localPath("storageClass.name", "local"),
    localPath("nodePathMap", [{ node: "a", paths: ["/opt/local-path-provisioner"] }]),
    machineSetting(undefined, ["cluster", "network", "cni", "name"], "flannel"),
    patch("cluster: { coreDNS: { disabled: true } }"),
    patch("cluster: { network: { dnsDomain: lab.local } }"),
    patch("machine: { kubelet: { clusterDNS: [169.254.20.10] } }"),
    patch("apiVersion: v1alpha1\nkind: NetworkDefaultActionConfig\ningress: block"),
    patch("apiVersion: v1alpha1\nkind: UserVolumeConfig\nname: local-path\n$patch: delete"),
  ),
};
