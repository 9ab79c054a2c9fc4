import { Network } from "../../simulation/network/network";
import { Etcd } from "../../simulation/talos/etcd";
import type { Cluster } from "../../simulation/talos/records";

it("removes a member whose id has a leading zero, which the Talos API does not send", () => {
  const members = ["0a00000000000001", "fa00000000000001"].map((id) => ({
    id,
    machineId: id,
    name: id,
    address: "192.0.2.1",
    isAlive: false,
  }));
  const cluster: Partial<Cluster> = { members, group: [], margin: 0, leastMargin: 0 };
  const etcd = new Etcd(
    cluster as Cluster,
    [],
    new Network({ vendors: [], outages: [], homeAddress: "203.0.113.7" }),
  );
  etcd.remove("a00000000000001", "removed");
  expect(etcd.cluster.members).toEqual(members.slice(1));
});
