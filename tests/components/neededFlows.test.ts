import { isIP } from "node:net";
import { hybridStack } from "../../api";
import { type JsonObject, objectsAt } from "../../base/json";
import { CiliumPolicies } from "../support/ciliumPolicies";
import { completeNames, completeText } from "../support/examples";
import { renderStack } from "../support/renderStack";
import {
  type Address,
  containerPortsOf,
  isBackendOf,
  serversOf,
  targetOf,
  type Workload,
  workloadsIn,
} from "../support/workloads";

describe.each(completeNames)("the complete example %s", (name) => {
  let objects: readonly JsonObject[];
  let workloads: readonly Workload[];
  let network: CiliumPolicies;

  beforeAll(async () => {
    jest.spyOn(console, "warn").mockImplementation(() => undefined);
    const rendered = await renderStack(completeText(name), hybridStack);
    objects = rendered.map(({ inputs }) => inputs).filter((one) => "kind" in one);
    workloads = workloadsIn(objects).filter(({ spec }) => spec["hostNetwork"] !== true);
    network = new CiliumPolicies(objects);
  });

  function reaches(client: Workload, { host, port, service }: Address): boolean {
    if (isIP(host) !== 0) return network.connects(client, { entity: "world", address: host }, port);
    if (service === undefined && !host.includes(".svc")) {
      const server = { entity: "world", address: "203.0.113.200", name: host } as const;
      return network.resolves(client, host) && network.connects(client, server, port);
    }
    // The drill `cilium` also has the Services of charts and operators.
    const servicePort = objectsAt(service, "spec", "ports").find((one) => one["port"] === port);
    return workloads
      .filter((one) => isBackendOf(service ?? {}, one))
      .every(
        (one) =>
          servicePort !== undefined &&
          network.connects(client, one, targetOf(servicePort, one).port),
      );
  }

  it("lets each pod, also of a job, resolve and reach each server in its configuration", () => {
    const flows = workloads.flatMap((client) =>
      serversOf(client, objects).map((server) => ({
        flow: `${client.id} → ${server.host}:${server.port}`,
        passes: reaches(client, server),
      })),
    );
    for (const flow of [
      /^qbittorrent\/restore → server-home\./,
      /^hybrid-backup\/server-home → s3\./,
    ]) {
      expect(flows.map((one) => one.flow)).toContainEqual(expect.stringMatching(flow));
    }
    expect(flows.filter(({ passes }) => !passes)).toEqual([]);
  });

  it("has no host port, whose replies to other nodes bypass KubeSpan", () => {
    const withHostPort = workloads.filter(({ spec }) =>
      containerPortsOf(spec).some((port) => "hostPort" in port),
    );
    expect(withHostPort.map(({ id }) => id)).toEqual([]);
  });

  it("limits the queries and UDP ports of qBittorrent itself", () => {
    const verdicts = workloads
      .filter(({ id }) => id === "qbittorrent/qbittorrent")
      .flatMap((pod) => [
        network.resolves(pod, "sonarr.sonarr.svc.cluster.local"),
        network.resolves(pod, "tracker.example.net"),
        ...[51820, 6881].map((port) =>
          network.connects(pod, { entity: "world", address: "203.0.113.200" }, port, "UDP"),
        ),
      ]);
    // At home, it may call only its proxy.
    expect(verdicts).toEqual(
      name === "hybrid" ? [true, false, true, false] : [true, true, false, false],
    );
  });
});
