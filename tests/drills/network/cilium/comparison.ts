import { CiliumPolicies, type Peer } from "../../../support/ciliumPolicies";
import type { Port } from "../../../support/workloads";
import { stranger } from "../../grounds/daemons/mesh/network";
import { isOnHostNetwork } from "../../grounds/cilium/kubelet";
import type { Node } from "../../grounds/cilium/nodes";
import type { Attempt } from "../../grounds/cilium/probes";
import type { CiliumStage } from "../../grounds/cilium/stage";
import { foreignPorts, lanOf } from "../../grounds/cilium/world";

/* Attempts that expect the verdict of the model, which the unit tests use. */

const passes = /^(open|closed)$/;
const isDropped = /^timeout$/;

const tcp = (port: number): Port => ({ port, protocol: "TCP" });
const outsidePorts = foreignPorts.map((one): Port => ({
  port: Number(one.slice(4)),
  protocol: one.startsWith("UDP") ? "UDP" : "TCP",
}));

/** A node, as a pod sees it. */
const entityOf = (node: Node, own: Node): Peer => ({
  entity: node === own ? "host" : "remote-node",
  hasApiServer: node.hasApiServer,
});

/** From each pod and node to each port of each workload, and from each pod to the nodes, the LAN, the internet and the resolver. */
export function modelledAttempts(stage: CiliumStage): readonly Attempt[] {
  const { example, nodes, flows } = stage;
  const model = new CiliumPolicies(example.objects);
  const pods = stage
    .podsOf(/./)
    .filter(({ workload }) => !isOnHostNetwork(workload.spec))
    .map((pod) => ({ ...pod, name: `${pod.workload.id} on ${pod.node.name}` }));
  const servers = [
    ...new Map(
      pods.map((pod) => [pod.workload, { ...pod, ports: stage.portsOf(pod.workload) }]),
    ).values(),
  ];
  const attempts = (
    client: Attempt["client"],
    from: Peer,
    to: Peer,
    { name, address }: Pick<Node, "name" | "address">,
    ports: readonly Port[],
  ): readonly Attempt[] =>
    ports.map(({ port, protocol }) => {
      const expected = model.connects(from, to, port, protocol) ? passes : isDropped;
      return { client, server: name, host: address, port, protocol, expected };
    });
  const names = [
    ...new Set(flows.filter(({ isForeign }) => isForeign).map(({ to }) => String(to))),
  ].filter((host) => /^(s3|auth|codeload)\./.test(host));
  const ofPods = pods.flatMap((pod) => {
    const { workload, node } = pod;
    const outside = [stranger.address, ...(node.site === "home" ? [lanOf(example).gateway] : [])];
    return [
      ...servers
        .filter(({ address }) => address !== pod.address)
        .flatMap((server) => attempts(pod, workload, server.workload, server, server.ports)),
      ...nodes.flatMap((one) =>
        attempts(pod, workload, entityOf(one, node), one, [443, 6443, 10250].map(tcp)),
      ),
      ...outside.flatMap((address) =>
        attempts(
          pod,
          workload,
          { entity: "world", address },
          { name: address, address },
          outsidePorts,
        ),
      ),
      ...names.flatMap((name) =>
        model.resolves(workload, name)
          ? attempts(
              pod,
              workload,
              { entity: "world", address: stranger.address, name },
              { name, address: `${name}.` },
              [443, 9000].map(tcp),
            )
          : [{ client: pod, server: name, host: `${name}.`, port: 0, expected: /^REFUSED$/ }],
      ),
    ];
  });
  const ofNodes = nodes.flatMap((node) =>
    servers.flatMap((server) =>
      attempts(node, entityOf(node, server.node), server.workload, server, server.ports),
    ),
  );
  return [...ofPods, ...ofNodes];
}
