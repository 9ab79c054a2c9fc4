import type { Feature } from "../../plans/feature";
import { ciliumPolicy } from "../../../base/kubernetes/ciliumPolicy";
import { kubernetesObject, type PlannedObject } from "../../../base/kubernetes/object";
import { dns, tcp } from "../../../config/names/networkRules";
import type { CoreSettings } from "../../../config/sections/settings";
import { type Alert, monitored } from "../monitoring/requests";
import { cronJobSpec, gatewayListener, requestsPerSecond, templatesHost } from "./job";
import { namespace, type Scan } from "./schema";

const metadata = { name: namespace, namespace };

/** The job reaches the Gateway and the source of its templates. It can resolve no other name. */
const policy = (core: CoreSettings): PlannedObject =>
  ciliumPolicy({
    metadata,
    spec: {
      endpointSelector: {},
      // An empty rule allows nothing.
      ingress: [{}],
      egress: [
        {
          toEndpoints: dns.toEndpoints,
          toPorts: [
            {
              ports: ["UDP", "TCP"].map((protocol) => ({ port: "53", protocol })),
              rules: { dns: [{ matchName: templatesHost }] },
            },
          ],
        },
        { toFQDNs: [{ matchName: templatesHost }], toPorts: [tcp(443)] },
        { toEntities: ["host", "remote-node"], toPorts: [tcp(gatewayListener(core).port)] },
      ],
    },
  });

const jobs = `namespace="${namespace}"`;

const scanFailed: Alert = {
  name: "ScanFailed",
  // Only a job that has succeeded has a completion time.
  expr: `max(kube_job_created{${jobs}} and on (job_name) kube_job_failed{${jobs},condition="true"} == 1)
    > (max(kube_job_status_completion_time{${jobs}}) or vector(0))`,
  minutes: 5,
  severity: "warning",
  summary: "The last scan of the host names has findings, or could not run.",
};

export const planScan: Feature<Scan>["plan"] = (own, core, _, enabled) => ({
  namespaces: [namespace],
  namespaceLabels: { [namespace]: { "pod-security.kubernetes.io/enforce": "restricted" } },
  prerequisites: [policy(core)],
  objects: [
    kubernetesObject({
      apiVersion: "batch/v1",
      kind: "CronJob",
      metadata,
      spec: cronJobSpec(own, core),
    }),
  ],
  asks: monitored({ alerts: [scanFailed] }, enabled),
  summary: [
    `scans the routes of the Gateway at '${own.schedule}', with ${requestsPerSecond} requests a second`,
    ...(enabled?.some(({ key }) => key === "monitoring")
      ? []
      : ["nothing reports findings: add hybrid:monitoring, or run 'kubectl -n scan get jobs'"]),
  ],
});
