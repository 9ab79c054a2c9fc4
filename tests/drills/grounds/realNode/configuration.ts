import { dnsAddress, nodeAddress, podCidr, podSubnet } from "./network";

export const pauseImage = "lab.hybrid.cluster/pause:1";

const containerd = `version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "${pauseImage}"
disable_apparmor = true
disable_hugetlb_controller = true
restrict_oom_score_adj = true
[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "/usr/lib/cni"
`;

export const cni = (index: number, mtu: number): object => ({
  cniVersion: "1.0.0",
  name: "pods",
  plugins: [
    {
      type: "bridge",
      bridge: "pods",
      isDefaultGateway: true,
      hairpinMode: true,
      mtu,
      ipam: { type: "host-local", subnet: podSubnet(index), dataDir: "/run/cni-addresses" },
    },
    { type: "portmap", capabilities: { portMappings: true } },
  ],
});

const kubelet = {
  apiVersion: "kubelet.config.k8s.io/v1beta1",
  kind: "KubeletConfiguration",
  // It ignores the kernel settings that only the real root may write.
  featureGates: { KubeletInUserNamespace: true },
  authentication: { x509: { clientCAFile: "/etc/kubernetes/ca.crt" } },
  cgroupDriver: "cgroupfs",
  failCgroupV1: false,
  failSwapOn: false,
  enforceNodeAllocatable: [],
  makeIPTablesUtilChains: false,
  // A deleted image could not be pulled again.
  imageGCHighThresholdPercent: 100,
  evictionHard: { "memory.available": "100Mi" },
  clusterDNS: [dnsAddress],
  clusterDomain: "cluster.local",
  resolvConf: "",
  volumePluginDir: "/var/lib/kubelet/volume-plugins",
  // As in Talos.
  seccompDefault: true,
};

const proxy = (name: string, index: number) => ({
  apiVersion: "kubeproxy.config.k8s.io/v1alpha1",
  kind: "KubeProxyConfiguration",
  clientConnection: { kubeconfig: "/etc/kubernetes/kube-proxy.kubeconfig" },
  hostnameOverride: name,
  bindAddress: nodeAddress(index),
  clusterCIDR: podCidr,
  mode: "nftables",
  // Other values need the real root.
  oomScoreAdj: 0,
  conntrack: { maxPerCore: 0, tcpEstablishedTimeout: "0s", tcpCloseWaitTimeout: "0s" },
});

/** The configuration of a node's programs, by path. */
export const configurationFiles = (
  name: string,
  index: number,
  podMtuBytes = 1_500,
): Record<string, string> => ({
  "/etc/containerd/config.toml": containerd,
  "/etc/cni/net.d/pods.conflist": JSON.stringify(cni(index, podMtuBytes)),
  "/etc/kubernetes/kubelet.json": JSON.stringify(kubelet),
  "/etc/kubernetes/kube-proxy.json": JSON.stringify(proxy(name, index)),
  "/etc/hosts": `127.0.0.1 localhost\n${nodeAddress(index)} ${name}\n`,
  "/etc/resolv.conf": "",
  "/etc/machine-id": `${String(index + 1).padStart(32, "0")}\n`,
  "/etc/passwd": "root:x:0:0::/root:/bin/sh\n",
  "/etc/group": "root:x:0:\n",
});
