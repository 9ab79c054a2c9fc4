import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { copiedServersOf } from "../../backups/model/databaseServers";
import { ciliumPolicy } from "../../../base/kubernetes/ciliumPolicy";
import { podsOf, tcp } from "../../../config/names/networkRules";
import { portsOf } from "../../../config/model/network/ports";
import type { App } from "../model/apps";
import { backupLabel } from "../../backups/components/names";
import { operatorObject } from "../../../components/shared/kubernetes/operatorObject";
import { labelsOf } from "./appNames";

/* How the pod of a backup reaches the running application, for its consistent copies. */

/** In a script of `backupCopies`, the host name of the application's pod. */
export const hostVariable = "HYBRID_POD";

/** No Service of the application itself has this name. */
export const copyService = ({ name }: App): string => `${name}-backup`;

/** The names in each `$NAME` and `${NAME}` of a script. */
export const variablesInScript = (script: string): readonly string[] =>
  script.match(/(?<=\$\{?)[A-Za-z_]\w*/g) ?? [];

function copyPorts(app: App): readonly number[] {
  const isAsked = Object.values(app.backupCopies ?? {})
    .flatMap(variablesInScript)
    .includes(hostVariable);
  const declared = [app, ...portsOf(app).filter(({ protocol }) => protocol === "tcp")];
  const owners = [...copiedServersOf(app), ...(isAsked ? [...declared, ...app.containers] : [])];
  return [...new Set(owners.flatMap(({ port }) => port ?? []))];
}

/** Creates a Service with the ports that the copies need, and opens them to the pods of the application's backups. */
export function copyAccess(name: string, app: App, opts: pulumi.CustomResourceOptions): void {
  const ports = copyPorts(app);
  if (ports.length === 0) return;
  const { name: namespace } = app;
  const [own, toPorts] = [labelsOf(namespace), ports.map(tcp)];
  const annotations = { "pulumi.com/skipAwait": "true" };
  const service = {
    metadata: { name: copyService(app), namespace, annotations },
    spec: {
      selector: own,
      ports: ports.map((port) => ({ name: `tcp-${port}`, port, protocol: "TCP" })),
      // A server also writes while another container of its pod is not ready.
      publishNotReadyAddresses: true,
    },
  };
  new k8s.core.v1.Service(`${name}-backup.copies`, service, opts);
  const specs = {
    "copies-from": {
      endpointSelector: { matchLabels: own },
      ingress: [{ fromEndpoints: [podsOf(namespace, backupLabel)], toPorts }],
    },
    "copies-to": {
      endpointSelector: { matchLabels: backupLabel },
      egress: [{ toEndpoints: [podsOf(namespace, own)], toPorts }],
    },
  };
  for (const [policy, spec] of Object.entries(specs)) {
    operatorObject(
      `${name}-backup.${policy}`,
      ciliumPolicy({ name: policy, namespace, spec }),
      opts,
    );
  }
}
