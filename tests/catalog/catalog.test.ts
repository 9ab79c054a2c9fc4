import { readFileSync } from "node:fs";
import path from "node:path";
import { type InstalledChart, charts, chartsByName } from "../../catalog";
import type { ChartWorkload } from "../../catalog/chart";
import { gatewayApi, gatewayApiVersion } from "../../catalog/gatewayApi";
import { sizeValues } from "../../catalog/values";
import { root } from "../../base/root";

const installed: readonly InstalledChart[] = [
  ...Object.values(charts),
  gatewayApi("./gateway-api"),
];

describe("an installed chart", () => {
  it.each(installed)("$name has the version that its entry describes", (chart) => {
    expect(chart.version).toMatch(/^v?\d+\.\d+\.\d+$/);
    expect(chart.source.replace(/^v/, "")).toMatch(`${chart.version.replace(/^v/, "")}, `);
  });

  it("has one source and a unique release name", () => {
    for (const { chart, repository } of installed) {
      const sources = [
        repository?.startsWith("https://"),
        chart.startsWith("oci:"),
        chart.startsWith("./"),
      ];
      expect(sources.filter(Boolean)).toHaveLength(1);
    }
    expect(new Set(installed.map(({ release }) => release)).size).toBe(installed.length);
  });

  it("is not atomic if it has CRDs or the pod network", () => {
    const names = ["cilium", "certManager", "mariaDbOperatorCrds", "externalSecrets"] as const;
    expect(names.map((name) => charts[name].atomic)).toEqual(names.map(() => false));
  });

  it("has no memory request above the limit", () => {
    const workloads = installed.flatMap((chart): readonly ChartWorkload[] => chart.workloads);
    const sizes = workloads.flatMap(({ containers }) =>
      containers.flatMap(({ size }) => size ?? []),
    );
    expect(sizes.length).toBeGreaterThan(30);
    for (const { requestMiB, limitMiB } of sizes) {
      expect(requestMiB).toBeGreaterThan(0);
      expect(limitMiB).toBeGreaterThanOrEqual(requestMiB);
    }
  });
});

it("has Cilium 1.20.2 or newer, whose Gateway publishes no home address", () => {
  const [major = 0, minor = 0, patch = 0] = charts.cilium.version.split(".").map(Number);
  expect(major * 10_000 + minor * 100 + patch).toBeGreaterThanOrEqual(12_002);
});

it("has the Gateway API version of the local chart", () => {
  const module = readFileSync(path.join(root, "tools/go/gateway-api/go.mod"), "utf8");
  expect(module).toMatch(`sigs.k8s.io/gateway-api v${gatewayApiVersion}\n`);
  expect(chartsByName.get("gateway-api-crds")?.source).toMatch(`v${gatewayApiVersion}`);
});

it("sizeValues returns sizes and replica counts at the paths of the chart", () => {
  const [controller, webhook] = charts.certManager.workloads;
  const [own, ofWebhook] = [controller.containers[0].size, webhook.containers[0].size];
  expect(sizeValues(charts.certManager)).toMatchObject({
    replicaCount: controller.replicas.count,
    resources: {
      requests: { cpu: `${own.requestMillicores}m`, memory: `${own.requestMiB}Mi` },
      limits: { memory: `${own.limitMiB}Mi` },
    },
    webhook: {
      replicaCount: webhook.replicas.count,
      resources: { limits: { memory: `${ofWebhook.limitMiB}Mi` } },
    },
  });
});
