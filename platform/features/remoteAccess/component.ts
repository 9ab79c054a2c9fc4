import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { allDeclared } from "../../../components/shared/routing/declarations";
import { withAppsInCode } from "../../apps/components/appsInCode";
import type { FeatureComponent } from "../../plans/components/context";
import { configHashKey, openDigest } from "../../../components/shared/workloads/configHash";
import { publishedPorts } from "../../../components/shared/gateway/publishedPorts";
import { publicKeyOf } from "./keys";
import { namespace, type RemoteAccess, serverName } from "./schema";
import { ports, serverFiles } from "./serverFiles";
import { serverKey } from "./tunnel";
import { labelsOf } from "./workload";

/** Creates the server's key, and what needs the addresses of the entry. */
const component: FeatureComponent<RemoteAccess> = ({ name, own, settings, keys, opts }) => {
  const privateKey = keys
    .hex(...serverKey)
    .apply((hex) => Buffer.from(hex, "hex").toString("base64"));
  const publicKey = pulumi.unsecret(privateKey.apply(publicKeyOf));
  const externalIPs = pulumi.output(allDeclared(settings).then(({ addresses }) => [...addresses]));
  const data = externalIPs.apply((addresses) =>
    serverFiles(own, withAppsInCode(settings), { addresses, ports: publishedPorts(settings) }),
  );
  const metadata = { name: serverName, namespace };
  const service = {
    // Pulumi waits for ready pods at the Deployment.
    metadata: { ...metadata, annotations: { "pulumi.com/skipAwait": "true" } },
    spec: {
      selector: labelsOf(serverName),
      ports: [{ name: serverName, protocol: "UDP", port: own.port, targetPort: ports.wireGuard }],
      externalIPs,
    },
  };
  return {
    dependencies: [
      new k8s.core.v1.Secret(
        `${name}-key`,
        { metadata, stringData: { private: privateKey } },
        opts,
      ),
      new k8s.core.v1.ConfigMap(`${name}-files`, { metadata, data }, opts),
      new k8s.core.v1.Service(`${name}-entry`, service, opts),
    ],
    // A new pod has no connection of a removed device, and Pulumi waits for it.
    podAnnotations: {
      [serverName]: { [configHashKey]: openDigest(pulumi.jsonStringify([publicKey, data])) },
    },
    outputs: { publicKey },
  };
};

export default component;
