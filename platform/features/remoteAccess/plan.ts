import { size } from "../../../catalog/chart";
import { images } from "../../../catalog/images";
import { resourcesOf } from "../../../catalog/values";
import type { EnabledSection } from "../../plans/feature";
import type { Plan } from "../../../config/model/plans/plan";
import { keyNumberOf } from "../../../config/sections/keyNumbers";
import { ciliumPolicy } from "../../../base/kubernetes/ciliumPolicy";
import { containerSecurity } from "../../../base/kubernetes/containerSecurity";
import type { PlannedObject, PodSpec } from "../../../base/kubernetes/object";
import { dns, portRule } from "../../../config/names/networkRules";
import { placementOf } from "../../../config/model/nodes/placement";
import type { CoreSettings } from "../../../config/sections/settings";
import { nginxContainer, stateMount, stateVolume } from "./nginx";
import { relayObjects, toProxmox } from "./proxmoxRelay";
import { namespace, type RemoteAccess, serverName } from "./schema";
import { directories, ports } from "./serverFiles";
import { type Admission, admissionKey, isAdmin, serverKey } from "./tunnel";
import { deployment, labelsOf } from "./workload";

/** For its `wg`, `nft` and `ip`. Its own scripts do not run. */
const toolsImage = "ghcr.io/linuxserver/wireguard:1.0.20250521-r1-ls110";

const resources = resourcesOf(size(10, 32, 96));
const mount = (name: keyof typeof directories) => ({
  name,
  mountPath: directories[name],
  readOnly: true,
});

/** The kernel is the server. Only init containers have privileges or the key. */
const serverPod: PodSpec = {
  priorityClassName: "system-cluster-critical",
  // Devices must not resolve the names of Services.
  dnsPolicy: "Default",
  initContainers: [
    {
      name: "forwarding",
      image: images.busybox,
      // The setting belongs to the pod's own network, but the kubelet does not allow it in `sysctls`.
      command: ["/bin/sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward"],
      resources,
      securityContext: { privileged: true, runAsUser: 0 },
    },
    {
      name: "tunnel",
      image: toolsImage,
      command: ["/bin/sh", "-e", `${directories.configuration}/setup.sh`],
      resources,
      securityContext: { ...containerSecurity({ capabilities: ["NET_ADMIN"] }), runAsUser: 0 },
      volumeMounts: [mount("configuration"), mount("key")],
    },
  ],
  containers: [
    {
      name: "ports",
      ...nginxContainer,
      command: ["nginx", "-e", "stderr", "-c", `${directories.configuration}/nginx.conf`],
      volumeMounts: [mount("configuration"), stateMount],
    },
    {
      name: "resolver",
      image: images.coreDns,
      args: ["-conf", `${directories.configuration}/Corefile`],
      ports: [{ name: serverName, containerPort: ports.wireGuard, protocol: "UDP" }],
      readinessProbe: { httpGet: { path: "/ready", port: ports.ready }, timeoutSeconds: 5 },
      resources,
      // The binary has this file capability. Without it in the bounding set, `exec` fails.
      securityContext: containerSecurity({ capabilities: ["NET_BIND_SERVICE"] }),
      volumeMounts: [mount("configuration")],
    },
  ],
  volumes: [
    stateVolume,
    { name: "configuration", configMap: { name: serverName } },
    { name: "key", secret: { secretName: serverName, defaultMode: 0o400 } },
  ],
};

const serverPolicy = (own: RemoteAccess, core: CoreSettings): PlannedObject =>
  ciliumPolicy({
    metadata: { name: serverName, namespace },
    spec: {
      endpointSelector: { matchLabels: labelsOf(serverName) },
      // Not `world`: a packet that another node forwards has the address of that node.
      ingress: [
        { fromEntities: ["all"], toPorts: [portRule({ protocol: "udp", port: ports.wireGuard })] },
      ],
      egress: [
        // The Gateway on the pod's own node applies this rule to the backend of each route (cilium#47768).
        { toEntities: ["cluster"] },
        { toEntities: ["world"], toPorts: dns.toPorts },
        ...toProxmox(own, core),
      ],
    },
  });

export function planRemoteAccess(
  own: RemoteAccess,
  core: CoreSettings,
  _requests: unknown,
  enabled?: readonly EnabledSection[],
): Plan {
  const admission: Admission = {
    port: own.port,
    keyNumber: keyNumberOf(core.keyNumbers, ...serverKey),
    proxmox: own.proxmox,
    devices: own.devices
      .map((device) => ({
        name: device.name,
        address: device.address,
        publicKey: device.publicKey,
        isAdmin: isAdmin(device, enabled),
      }))
      .toSorted((first, second) => (first.name < second.name ? -1 : 1)),
  };
  return {
    namespaces: [namespace],
    namespaceLabels: { [namespace]: { "pod-security.kubernetes.io/enforce": "privileged" } },
    homeTunnel: { namespace, labels: labelsOf(serverName) },
    objects: [
      ...relayObjects(own, core),
      serverPolicy(own, core),
      deployment(serverName, placementOf(core).entrySite, serverPod, {
        [admissionKey]: JSON.stringify(admission),
      }),
    ],
  };
}
