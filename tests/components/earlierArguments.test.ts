/* oxlint-disable typescript/no-deprecated */
import * as pulumi from "@pulumi/pulumi";
import type { NodeRow } from "../../components/hybridCluster";
import { clusterMtu } from "../../config/model/network/mtuChain";
import { ClusterNetwork } from "../../components/platform/clusterNetwork";
import { seededSecret, serviceSecret } from "../../components/secrets/serviceSecret";
import { onSite, siteLabelKey } from "../../config/base/kubernetes/siteLabel";
import { failureImpactSummary as survivalSummary } from "../../config/model/cluster/failureImpact";
import { TalosNode } from "../../components/talosNode";
import { root } from "../../config/base/root";
import { settingsOf } from "../../config/stackSettings";
import { record } from "../support/record";
import { prodNodes, settings } from "../support/settings";
import { Earlier, named } from "./platform/recordings";

describe("a program written against 0.1.0", () => {
  it("finds the helpers at their paths", () => {
    const { nodes, sites } = settingsOf(root, "prod");
    const row: Pick<NodeRow, "site"> = { site: "vps" };
    expect(onSite(row.site)).toEqual({ [siteLabelKey]: "vps" });
    expect(clusterMtu(sites).kubeSpanMtuBytes).toBe(1_420);
    expect(survivalSummary(nodes)["every VPS"]).toContain("cluster DOWN");
  });

  it.each([
    ["configureAfter", "talos:machine/configurationApply:ConfigurationApply"],
    ["machineAfter", "hcloud:index/server:Server"],
  ] as const)("orders a TalosNode by %s", async (argument, type) => {
    const node = prodNodes.vpsCp0;
    const recording = await record(
      (opts) =>
        new TalosNode(
          "extra",
          {
            site: "vps",
            node,
            machine: {
              clusterName: "hybrid",
              location: "hil",
              image: "42",
              firewallId: 7,
              placementGroupId: 8,
            },
            machineConfiguration: pulumi.output(""),
            clientConfiguration: pulumi.output({
              caCertificate: "",
              clientCertificate: "",
              clientKey: "",
            }),
            documents: [],
            addressDocument: () => "",
            configureAfter: argument === "configureAfter" ? [new Earlier(opts)] : [],
            machineAfter: argument === "machineAfter" ? [new Earlier(opts)] : [],
          },
          opts,
        ),
    );
    const waiting = recording.filter(({ dependsOn }) => dependsOn.includes("earlier"));
    expect(waiting.map((resource) => resource.type)).toEqual([type]);
  });

  it("gets the shared Gateway from a ClusterNetwork with host names", async () => {
    const recording = await record(
      (opts) =>
        new ClusterNetwork(
          "network",
          {
            mtu: clusterMtu(settings().sites),
            gatewayApiChart: "./charts/gateway-api",
            hostnames: ["www.example.org"],
            environment: "production",
            publicAddresses: ["192.0.2.1", "192.0.2.2"],
            after: [],
          },
          opts,
        ),
    );
    const gateway = named(recording, "network-shared-gateway");
    expect(gateway.parent).toBe("network");
    expect(JSON.stringify(gateway.inputs)).toMatch(
      /letsencrypt-production.*"192\.0\.2\.1,192\.0\.2\.2".*"hostname":"www\.example\.org"/,
    );
    expect(named(recording, "network-gateway").opts.protect).toBe(true);
  });

  it("declares the secrets of a service", async () => {
    const { refresh } = settings().vault;
    const args = { service: "blog", namespace: "blog", secretClass: "other", refresh } as const;
    const recording = await record((opts) => [
      serviceSecret("plain", args, opts),
      seededSecret("seeded", { ...args, secretKey: "key" }, opts),
    ]);
    expect(recording.map(({ inputs }) => inputs["kind"])).toEqual([
      "ExternalSecret",
      "Password",
      "PushSecret",
      "ExternalSecret",
    ]);
  });
});
