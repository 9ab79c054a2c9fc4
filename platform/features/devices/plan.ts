import { createHash } from "node:crypto";
import { appsIn } from "../../apps/model/resolved";
import type { AppExtension, Plan } from "../../../config/model/plans/plan";
import { ciliumPolicy } from "../../../base/kubernetes/ciliumPolicy";
import { strictContainer } from "../../../base/kubernetes/containerSecurity";
import { kubernetesObject, type PlannedObject } from "../../../base/kubernetes/object";
import { deviceDomain } from "../../../config/model/nodes/labels";
import { isUntainted } from "../../../config/model/nodes/topology";
import type { CoreSettings } from "../../../config/sections/settings";
import { onSite } from "../../../config/names/siteLabel";
import { admissionPolicy, cel } from "../../../base/kubernetes/admissionPolicy";
import { containersOf } from "../admission/workloads";
import { type DeviceKeys, type Devices, namespace } from "./schema";

export const image = "ghcr.io/squat/generic-device-plugin:0.2.0";

interface Device {
  /** The plugin's socket has it in its path, so it can have 24 characters at most. */
  readonly name: string;
  readonly path: string;
  /** How many pods can have it at a time. */
  readonly count: number;
}

const devicesOf = ({ graphics, usb = [] }: DeviceKeys): readonly Device[] => [
  ...(graphics === true ? [{ name: "graphics", path: "/dev/dri/renderD128", count: 100 }] : []),
  ...usb.map((path) => {
    const name = `usb-${createHash("sha256").update(path).digest("hex").slice(0, 8)}`;
    return { name, path, count: 1 };
  }),
];

const resourcesOf = (app: DeviceKeys): readonly string[] =>
  devicesOf(app).map(({ name }) => `${deviceDomain}/${name}`);

export const extendApp = (app: DeviceKeys): AppExtension | undefined =>
  devicesOf(app).length === 0 ? undefined : { devices: resourcesOf(app) };

/**
 * A container's device has the mode of the node's. The cgroup of any other container still denies it. Talos adds
 * these rules to the owner's, whereas a second file with settings of containerd would fail the boot.
 */
const rules = [
  'SUBSYSTEM=="drm", KERNEL=="renderD*", MODE="0666"',
  'SUBSYSTEM=="tty", SUBSYSTEMS=="usb", MODE="0666"',
];

const metadata = { name: namespace, namespace };
const labels = { "app.kubernetes.io/name": namespace };
const sockets = "/var/lib/kubelet/device-plugins";

/** It only lists the devices, so it needs no capability. Its socket needs root. */
function daemonSet(devices: readonly Device[], nodes: string[]): PlannedObject {
  const specs = devices.map(({ name, path, count }) =>
    JSON.stringify({ name, groups: [{ count, paths: [{ path, permissions: "rw" }] }] }),
  );
  const nodeSelectorTerms = [
    { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: nodes }] },
  ];
  const container = {
    name: namespace,
    image,
    args: [
      `--domain=${deviceDomain}`,
      "--listen=127.0.0.1:8080",
      ...[...new Set(specs)].toSorted().map((spec) => `--device=${spec}`),
    ],
    resources: { requests: { cpu: "10m", memory: "16Mi" }, limits: { memory: "64Mi" } },
    securityContext: strictContainer(),
    // The default is in /dev, which is read-only.
    terminationMessagePath: "/termination-log",
    volumeMounts: [
      { name: "sockets", mountPath: sockets },
      { name: "devices", mountPath: "/dev", readOnly: true },
    ],
  };
  const spec = {
    nodeSelector: onSite("home"),
    affinity: {
      nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
    },
    priorityClassName: "system-node-critical",
    automountServiceAccountToken: false,
    securityContext: { runAsUser: 0, seccompProfile: { type: "RuntimeDefault" } },
    containers: [container],
    volumes: [
      { name: "sockets", hostPath: { path: sockets } },
      { name: "devices", hostPath: { path: "/dev" } },
    ],
  };
  return kubernetesObject({
    apiVersion: "apps/v1",
    kind: "DaemonSet",
    metadata,
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  });
}

/** Every Pod Security Standard lets a pod request a device. @param allowed each as `<namespace> <resource>` */
const onlyFor = (allowed: readonly string[]): readonly PlannedObject[] =>
  admissionPolicy({
    name: "hybrid-devices",
    resources: [{ group: "", resources: ["pods"] }],
    operations: ["CREATE"],
    refusals: [
      {
        when: `${containersOf("dyn(object.spec)")}.exists(c, c.?resources.?limits.orValue({}).exists(name,
          name.startsWith('${deviceDomain}/') && !(request.namespace + ' ' + name in ${cel(allowed)})))`,
        message: cel(
          "the pod requests a device that its namespace does not have. Fix: set 'graphics' or 'usb' for an application in hybrid:apps.",
        ),
      },
    ],
  });

export function planDevices(_: Devices, core: CoreSettings): Plan {
  const apps = appsIn<DeviceKeys>(core).filter((app) => devicesOf(app).length > 0);
  if (apps.length === 0) return {};
  // The check demands `node` unless there is only one.
  const nodes = core.nodes
    .filter((node) => node.site === "home" && isUntainted(node))
    .map(({ name }) => name)
    .filter((name) => apps.some(({ node = name }) => node === name));
  return {
    namespaces: [namespace],
    namespaceLabels: { [namespace]: { "pod-security.kubernetes.io/enforce": "privileged" } },
    prerequisites: [
      // An empty rule allows nothing.
      ciliumPolicy({ metadata, spec: { endpointSelector: {}, ingress: [{}], egress: [{}] } }),
      ...onlyFor(
        apps.flatMap((app) => resourcesOf(app).map((resource) => `${app.name} ${resource}`)),
      ),
    ],
    objects: [daemonSet(apps.flatMap(devicesOf), nodes.toSorted())],
    nodePatches: Object.fromEntries(nodes.map((name) => [name, { machine: { udev: { rules } } }])),
  };
}
