import { size } from "../../../catalog/chart";
import { resourcesOf } from "../../../catalog/values";
import { containerSecurity, nonRootPod } from "../../../base/kubernetes/containerSecurity";
import { terminatesTls } from "../../../config/model/network/gatewayListeners";
import { topologyOf } from "../../../config/model/nodes/topology";
import type { CoreSettings } from "../../../config/sections/settings";
import { onSite } from "../../../config/names/siteLabel";
import { type Scan, severities } from "./schema";
import { prepareScript, scanScript } from "./scripts";

/** It has no templates. `tools/go/nuclei` has an older version for the drill. */
export const nucleiImage = "docker.io/projectdiscovery/nuclei:v3.12.0";
// renovate: datasource=github-releases depName=projectdiscovery/nuclei-templates
export const templatesVersion = "v10.5.7";
export const templatesHost = "codeload.github.com";

/** The ConfigMap with the host names, and its key. */
export const targetsName = "targets";
export const requestsPerSecond = 20;
const home = "/work";

/** How a client talks to the Gateway. */
export const gatewayListener = ({ gateway }: CoreSettings) =>
  terminatesTls(gateway) ? { scheme: "https", port: 443 } : { scheme: "http", port: 80 };

export const nucleiFlags = ({ severity, ignore }: Scan): readonly string[] => [
  "-disable-unsigned-templates",
  "-type=http,ssl",
  "-exclude-tags=dos,fuzz,intrusive,bruteforce",
  `-severity=${severities.slice(severities.indexOf(severity)).join()}`,
  ...(ignore.length > 0 ? [`-exclude-id=${ignore.join()}`] : []),
  `-rate-limit=${requestsPerSecond}`,
  "-concurrency=10",
];

function podSpec(own: Scan, core: CoreSettings) {
  const { entry } = topologyOf(core);
  const { scheme, port } = gatewayListener(core);
  const release = own.templates ?? templatesVersion;
  const mounts = [
    { name: "work", mountPath: home },
    { name: "work", mountPath: "/tmp", subPath: "tmp" },
    { name: targetsName, mountPath: "/etc/scan", readOnly: true },
  ];
  const variables = (values: Readonly<Record<string, string>>) =>
    Object.entries({ HOME: home, TARGETS: `/etc/scan/${targetsName}`, ...values }).map(
      ([name, value]) => ({ name, value }),
    );
  const container = {
    image: nucleiImage,
    workingDir: home,
    resources: resourcesOf(size(50, 256, 1_536)),
    securityContext: containerSecurity(),
  };
  const gateway =
    entry.address === undefined
      ? { valueFrom: { fieldRef: { fieldPath: "status.hostIP" } } }
      : { value: entry.address };
  const url = `https://${templatesHost}/projectdiscovery/nuclei-templates/tar.gz/refs/tags/${release}`;
  return {
    restartPolicy: "Never",
    // The Gateway listens on each node of this site that runs workloads.
    nodeSelector: onSite(entry.site),
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    // The network policy refuses the names of the search list, and musl stops at a refusal.
    dnsConfig: { options: [{ name: "ndots", value: "1" }] },
    securityContext: nonRootPod(65_534, { runAsGroup: 65_534, fsGroup: 65_534 }),
    initContainers: [
      {
        ...container,
        name: "prepare",
        command: ["/bin/sh", "-c", prepareScript],
        env: [...variables({ TEMPLATES_URL: url }), { name: "GATEWAY", ...gateway }],
        volumeMounts: mounts,
      },
    ],
    containers: [
      {
        ...container,
        name: "nuclei",
        command: ["/bin/sh", "-c", scanScript, "scan"],
        args: nucleiFlags(own),
        env: variables({
          SCHEME: scheme,
          PORT: String(port),
          NUCLEI_CONFIG_DIR: `${home}/config`,
          GOMEMLIMIT: "1GiB",
        }),
        volumeMounts: [...mounts, { name: "work", mountPath: "/etc/hosts", subPath: "hosts" }],
      },
    ],
    volumes: [
      { name: "work", emptyDir: { sizeLimit: "2Gi" } },
      { name: targetsName, configMap: { name: targetsName } },
    ],
  };
}

export const cronJobSpec = (own: Scan, core: CoreSettings) => ({
  schedule: own.schedule,
  suspend: false,
  timeZone: "Etc/UTC",
  concurrencyPolicy: "Forbid",
  // The alert compares the newest job of each kind.
  successfulJobsHistoryLimit: 1,
  failedJobsHistoryLimit: 1,
  jobTemplate: {
    spec: {
      // A second attempt would have the same findings.
      backoffLimit: 0,
      activeDeadlineSeconds: 24 * 3_600,
      template: { spec: podSpec(own, core) },
    },
  },
});
