import { once } from "node:events";
import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";
import { pipeline } from "node:stream/promises";
import { numberAt, objectAt, objectsAt, textAt, valueAt } from "../../../../base/json";
import { kourier, servingNamespace } from "../../../../platform/apps/model/scaleToZero";
import { seconds } from "../../grounds/daemons/command";
import type { ApiClient } from "../../../../lab/kubernetes/apiClient";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import { writeStatus } from "../../../../lab/kubernetes/statusConditions";
import { drillAddress } from "../../grounds/realNode/network";

/* Stands for Kourier: it serves the Ingress objects that Knative's real controller writes. */

const domainOf = (service: string): string => `${service}.${servingNamespace}.svc.cluster.local`;

const listIngresses = (client: ApiClient): Promise<readonly ApiObject[]> =>
  client.list("networking.internal.knative.dev/v1alpha1", "Ingress");

async function markReady(client: ApiClient): Promise<void> {
  const balancer = (service: string) => ({ ingress: [{ domainInternal: domainOf(service) }] });
  for (const ingress of await listIngresses(client)) {
    const kind = textAt(ingress, "metadata", "annotations", "networking.knative.dev/ingress.class");
    if (kind !== "kourier.ingress.networking.knative.dev") continue;
    await writeStatus(client, ingress, {
      observedGeneration: numberAt(ingress, "metadata", "generation"),
      conditions: ["LoadBalancerReady", "NetworkConfigured", "Ready"].map((type) => ({
        type,
        status: "True",
        lastTransitionTime: textAt(ingress, "metadata", "creationTimestamp"),
      })),
      publicLoadBalancer: balancer(kourier.external.service),
      privateLoadBalancer: balancer(kourier.internal.service),
    });
  }
}

/**
 * Where a request goes, with its new headers. As in Kourier, the internal port serves the rules of both
 * visibilities, and a rule serves `<host>` and `<host>:*`.
 */
async function upstreamOf(client: ApiClient, host: string, port: number) {
  const rule = (await listIngresses(client))
    .flatMap((ingress) => objectsAt(ingress, "spec", "rules"))
    .filter(({ visibility }) => port === kourier.internal.port || visibility === "ExternalIP")
    .find(({ hosts }) =>
      (hosts as readonly string[]).includes(host.toLowerCase().replace(/:.+/, "")),
    );
  const [path] = objectsAt(rule, "http", "paths");
  const [split] = objectsAt(path, "splits");
  if (split === undefined) return undefined;
  const find = (namespace: string, name: string) =>
    client.get({ apiVersion: "v1", kind: "Service", namespace, name });
  const named = await find(textAt(split, "serviceNamespace"), textAt(split, "serviceName"));
  const [name = "", namespace] = textAt(named, "spec", "externalName").split(".");
  const service = namespace === undefined ? named : await find(namespace, name);
  const added = { ...objectAt(path, "appendHeaders"), ...objectAt(split, "appendHeaders") };
  const headers = Object.keys(added).map((key) => [key.toLowerCase(), textAt(added, key)] as const);
  return {
    host: textAt(service, "spec", "clusterIP"),
    port: Number(valueAt(split, "servicePort")),
    headers: { ...Object.fromEntries(headers), host: textAt(path, "rewriteHost") || host },
  };
}

async function forward(
  client: ApiClient,
  incoming: IncomingMessage,
  outgoing: ServerResponse,
): Promise<void> {
  const { method, url: path, headers, socket } = incoming;
  const upstream = await upstreamOf(client, headers.host ?? "", socket.localPort ?? 0);
  if (upstream === undefined) {
    outgoing.writeHead(404).end();
    return;
  }
  const merged = { ...headers, ...upstream.headers };
  const forwarded = request({ ...upstream, method, path, headers: merged, agent: false });
  incoming.pipe(forwarded).on("error", () => outgoing.headersSent && outgoing.destroy());
  const [response] = (await once(forwarded, "response")) as [IncomingMessage];
  await pipeline(response, outgoing.writeHead(response.statusCode ?? 502, response.headers));
}

/** It ends with the process of the drill. */
export async function startKourier(client: ApiClient): Promise<void> {
  for (const { port } of [kourier.external, kourier.internal]) {
    const server = createServer((incoming, outgoing) => {
      const fail = () =>
        outgoing.headersSent ? outgoing.destroy() : outgoing.writeHead(503).end();
      if (incoming.headers.host === "internalkourier") outgoing.end();
      else forward(client, incoming, outgoing).catch(fail);
    });
    await once(server.listen(port, drillAddress), "listening");
  }
  void (async () => {
    for (;;) {
      // The kind does not exist until the operator has installed it.
      await markReady(client).catch(() => undefined);
      await seconds(1);
    }
  })();
}
