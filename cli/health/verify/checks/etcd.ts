import { listEtcdMembers } from "../../../../components/talosNode/gate/etcdMembers";
import { type Finding, ok } from "../../checks/check";
import type { ClusterCheck } from "../check";
import { failed } from "../diagnosis";
import { noTalosApi, onTalosNodes } from "../talosNodes";

const isControlPlane = ({ role }: { readonly role: string }): boolean => role === "controlplane";

export const etcd: ClusterCheck = {
  title: "asking etcd on each control plane",
  lacking: ({ nodes }) =>
    nodes.filter(isControlPlane).length > 1
      ? undefined
      : ["nodes", "the stack has one control plane"],
  run: (context) =>
    onTalosNodes(
      context,
      (controlPlanes, client) => {
        const namesOf = (list: readonly { readonly name: string }[]): string =>
          list
            .map(({ name }) => name)
            .toSorted()
            .join(", ");
        const stated = context.settings.nodes.filter(isControlPlane);
        const expected = namesOf(stated);
        return Promise.all(
          controlPlanes.map(async ({ name, address: node }, index): Promise<Finding> => {
            // From outside the LAN, only another control plane reaches one at home.
            const results = await Promise.all(
              controlPlanes.map(({ address }) =>
                listEtcdMembers({ endpoint: address, node }, client),
              ),
            );
            // A failure through another control plane can be that of the tunnel.
            const result = results.find(({ kind }) => kind === "members") ?? results[index];
            if (result?.kind === "members") {
              const members = namesOf(result.members);
              if (members === expected) return ok(name, "votes in etcd, which has a quorum");
              const removed = result.members.find(
                (member) => !stated.some((own) => own.name === member.name),
              );
              return failed(name, `expected the etcd members ${expected}, got ${members}`, {
                cause: removed
                  ? `${removed.name} is not in the stack file, but has not left etcd`
                  : "a control plane is not deployed yet, or has not joined",
                fix: removed ? "docs/runbooks/nodes.md#remove-a-node" : "hybrid up",
              });
            }
            if (result?.kind !== "etcd unavailable") return noTalosApi(name, result?.detail ?? "");
            return failed(name, `lists no etcd members: ${result.detail}`, {
              cause: "its etcd does not run, or does not reach a majority",
              fix: "docs/runbooks/etcd.md",
            });
          }),
        );
      },
      isControlPlane,
    ),
};
