import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "mesh",
  description: "real WireGuard tunnels and etcd between the nodes: packet sizes, NAT, closed ports",
  tools: ["wireguard-go", "wan", "etcd", "etcdctl"],
  programs: ["tests/drills/network/mesh/main.ts"],
});
