import type { EtcdMembersResult } from "../../components/talosNode/gate/etcdMembers";
import { leavingMemberProblems } from "../../components/hybridCluster/guards/leavingMembers";

const node = (name: string) => ({ name, address: `address-of-${name}` });
const members = (...names: readonly string[]): EtcdMembersResult => ({
  kind: "members",
  members: names.map((name) => ({ ...node(name), id: `id-of-${name}` })),
});
const down: EtcdMembersResult = { kind: "unreachable", detail: "timeout" };

/** Removes `c`. The control plane `a` is down. */
const problemsWith = (ofB: EtcdMembersResult) =>
  leavingMemberProblems([node("c")], [node("a"), node("b")], (address) =>
    Promise.resolve(address === "address-of-b" ? ofB : down),
  );

it("refuses the removal of an etcd member, with a command for a control plane that responds", async () => {
  const [problem] = await problemsWith(members("a", "b", "c"));
  expect(problem?.fix).toContain("-n address-of-b etcd remove-member id-of-c");
});

it("accepts the removal of a control plane that has left etcd", async () => {
  expect(await problemsWith(members("a", "b"))).toEqual([]);
});

it("refuses a removal while the members are unknown", async () => {
  const [problem] = await problemsWith(down);
  expect(problem?.message).toContain("no member list (a: timeout; b: timeout)");
});
