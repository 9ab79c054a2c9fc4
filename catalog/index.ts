import { authentik } from "./authentik";
import { certManager } from "./certManager";
import type { Chart } from "./chart";
import { cilium } from "./cilium";
import { externalDns, providerExternalDns } from "./externalDns";
import { externalSecrets } from "./externalSecrets";
import { fluxInstance, fluxOperator } from "./flux";
import { gatewayApi } from "./gatewayApi";
import { gitea } from "./gitea";
import { gpuOperator } from "./gpuOperator";
import { grafana } from "./grafana";
import { harbor } from "./harbor";
import { hcloudCsi } from "./hcloudCsi";
import { localPath } from "./localPath";
import { loki } from "./loki";
import { mariaDbOperator, mariaDbOperatorCrds } from "./mariaDbOperator";
import { nvidiaDevicePlugin } from "./nvidiaDevicePlugin";
import { pdnsWebhook } from "./pdnsWebhook";
import { powerDnsOperator } from "./powerDnsOperator";
import { proxmoxCsi } from "./proxmoxCsi";
import { reloader } from "./reloader";
import { sealedSecrets } from "./sealedSecrets";
import { secretsStoreCsi } from "./secretsStoreCsi";
import { openbao, vault } from "./vault";

export type { Chart, ChartContainer, ChartWorkload, InstalledChart, Placement } from "./chart";

/** Charts that the program installs, some of them depending on the stack file. */
export const charts = {
  cilium,
  hcloudCsi,
  proxmoxCsi,
  localPath,
  certManager,
  mariaDbOperatorCrds,
  mariaDbOperator,
  powerDnsOperator,
  providerExternalDns,
  externalDns,
  pdnsWebhook,
  externalSecrets,
  sealedSecrets,
  reloader,
  openbao,
  vault,
  secretsStoreCsi,
  nvidiaDevicePlugin,
  gpuOperator,
} as const;

/** Charts that an owner can install. The policy pack checks their placement. */
const optionalCharts = [
  gatewayApi(""),
  fluxOperator,
  fluxInstance,
  authentik,
  gitea,
  grafana,
  harbor,
  loki,
];

/** All charts by name. */
export const chartsByName: ReadonlyMap<string, Chart> = new Map(
  [...Object.values(charts), ...optionalCharts].map((chart) => [chart.name, chart]),
);

/** The name of a chart in a reference such as `oci://registry/charts/cilium` or `cilium-1.20.2.tgz`. */
export function chartNameOf(reference: string): string {
  const withoutQuery = reference.replace(/\/*(\?.*)?$/s, "");
  const fileName = withoutQuery.split("/").at(-1) ?? "";
  return fileName.replace(/-v?\d[^/]*\.tgz$|@sha256:.*/, "");
}
