import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { objectsAt } from "../../../../base/json";
import { type ApiObject, referenceTo } from "../../../../lab/kubernetes/apiObject";
import type { Stage } from "./stage";

const [group, version] = ["metrics.k8s.io", "v1beta1"];
const apiVersion = `${group}/${version}`;
const resources = [{ name: "pods", kind: "PodMetrics", namespaced: true, verbs: ["get", "list"] }];

const metricsOf = (pod: ApiObject) => ({
  metadata: pod.metadata,
  // The autoscaler ignores a sample that began before the pod was ready.
  timestamp: new Date().toISOString(),
  window: "1s",
  containers: objectsAt(pod, "spec", "containers").map(({ name }) => ({
    name,
    usage: { cpu: "1" },
  })),
});

/** While `use` runs, a stand-in for metrics-server reports a busy core for each container of the pods. */
export async function withBusyPods(
  stage: Stage,
  pods: () => Promise<readonly ApiObject[]>,
  use: () => Promise<void>,
): Promise<void> {
  const { certificatePem: cert, privateKeyPem: key } = await stage.certificate("CN=metrics");
  const server = createServer({ cert, key }, ({ url = "" }, response) => {
    const send = (body: object) =>
      response.setHeader("Content-Type", "application/json").end(JSON.stringify(body));
    if (url.includes("/pods"))
      void pods().then((all) =>
        send({ apiVersion, kind: "PodMetricsList", items: all.map(metricsOf) }),
      );
    else if (url.startsWith(`/apis/${apiVersion}`))
      send({ apiVersion: "v1", kind: "APIResourceList", groupVersion: apiVersion, resources });
    else response.writeHead(404).end();
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const metadata = { name: "metrics-server", namespace: "kube-system" };
  const service = { ...metadata, port: (server.address() as AddressInfo).port };
  const registration = {
    apiVersion: "apiregistration.k8s.io/v1",
    kind: "APIService",
    metadata: { name: `${version}.${group}` },
    spec: {
      group,
      version,
      service,
      insecureSkipTLSVerify: true,
      groupPriorityMinimum: 100,
      versionPriority: 100,
    },
  };
  try {
    await stage.create([
      {
        apiVersion: "v1",
        kind: "Service",
        metadata,
        spec: { type: "ExternalName", externalName: "127.0.0.1" },
      },
      registration,
    ]);
    await use();
  } finally {
    server.close().closeAllConnections();
    await stage.admin.delete(referenceTo(registration));
  }
}
