import type { ResourceValidationArgs } from "@pulumi/policy";
import {
  appOf,
  featureOf,
  identityOf,
  isCoreResource,
  isOfVaultWithCsi,
} from "../../read/ancestry";
import { shareHostPaths } from "../../../config/model/storage/machineShares";
import { nameList } from "../../engine/nameList";
import { releaseRule } from "../../engine/releaseRule";
import type { Report, Settings } from "../../engine/rule";
import { checkEach, collectUnknowns } from "../../engine/unknown";
import { elementReaders, toStrings, toText, valueAt } from "../../../base/values";
import { eachContainer, eachWorkload, type Workload } from "../../read/workloads";

const thresholds = {
  allowed: nameList(
    "Resources that may access their node, as `<types>::<name>` at the end of their URN.",
  ),
  hostNetwork: nameList("Names of workloads that may use the network of their node."),
  privileged: nameList("Names of workloads that may run privileged."),
  hostPortNamespaces: nameList("Namespaces whose pods may use ports of their node."),
} as const;

/** Workloads of the program's own components that need access to their node. */
const ownWorkloads = {
  hostNetwork: ["cilium", "cilium-envoy", "cilium-operator", "hcloud-csi-node"],
  privileged: [
    "cilium",
    "hcloud-csi-node",
    "proxmox-csi-plugin-node",
    "nvidia-device-plugin-mps-control-daemon",
  ],
} as const;

/** The privileged workloads of `vault.csi`. */
const vaultCsiWorkloads = ["secrets-store-csi-driver", "openbao-csi-provider"];

function checkPod(
  workload: Workload,
  resource: ResourceValidationArgs,
  settings: Settings<typeof thresholds>,
  report: Report,
): void {
  const { subject, name, podSpec } = workload;
  const identity = identityOf(resource);
  // Objects of a YAML file are also resources below it.
  const parent = identityOf({ urn: resource.opts.parent ?? "" });
  if ([identity, parent].some((name) => settings.allowed.includes(name))) return;
  const isOwn = isCoreResource(resource);
  const isDeclared = (list: "hostNetwork" | "hostPorts" | "privileged"): boolean =>
    featureOf(resource)?.privileges?.[list]?.includes(`${workload.namespace()}/${name}`) === true;
  const found = (actual: string, expected: string): void => {
    const allowedBy = { allowed: [...settings.allowed, identity] };
    report({ subject, actual, expected, allowedBy });
  };
  const mayUse = (list: keyof typeof ownWorkloads): boolean =>
    settings[list].includes(name) ||
    isDeclared(list) ||
    (isOwn && (ownWorkloads[list] as readonly string[]).includes(name));
  const isPrivileged =
    mayUse("privileged") || (vaultCsiWorkloads.includes(name) && isOfVaultWithCsi(resource));
  // An application has the `devices` of its entry, in the container of its own name.
  const app = appOf(resource);
  const devices = toStrings(app?.["devices"]);
  collectUnknowns([
    () => {
      if (valueAt(podSpec, "hostNetwork") !== true || mayUse("hostNetwork")) return;
      found("uses the network of its node", "a network of its own");
    },
    ...["hostPID", "hostIPC"].map((key) => () => {
      if (valueAt(podSpec, key) !== true || isPrivileged) return;
      found(`has ${key}`, "no namespace of its node");
    }),
    ...elementReaders(valueAt(podSpec, "volumes")).map((read) => () => {
      const path = valueAt(read(), "hostPath", "path");
      if (path === undefined || isPrivileged || devices.includes(toText(path))) return;
      if (isOwn && Object.values<unknown>(shareHostPaths).includes(path)) return;
      found(`mounts ${toText(path)} of its node`, "no path of its node");
    }),
    () => {
      eachContainer(podSpec, ({ name: container, container: spec }) => {
        const isAllowed = isPrivileged || (devices.length > 0 && container === app?.["app"]);
        if (valueAt(spec, "securityContext", "privileged") === true && !isAllowed) {
          found(`container '${container}' is privileged`, "no privileged container");
        }
        checkEach(elementReaders(valueAt(spec, "ports")), (read) => {
          const port = valueAt(read(), "hostPort");
          if (port === undefined || isOwn || isDeclared("hostPorts")) return;
          const { hostPortNamespaces: namespaces } = settings;
          if (namespaces.length > 0 && namespaces.includes(workload.namespace())) return;
          const actual = `container '${container}' uses port ${toText(port)} of its node`;
          found(actual, "no host port");
        });
      });
    },
  ]);
}

/** A pod with access to a control plane's node has access to the whole cluster. */
export const hostAccessIsAllowlisted = releaseRule(
  {
    name: "host-access-is-allowlisted",
    description:
      "Only the cluster's own network and driver pods, and applications with `devices`, have access to their node.",
    severity: "critical",
    remediationSteps: "remove the access.",
    thresholds,
  },
  (resource, settings, report) => {
    eachWorkload(resource, (workload) => {
      checkPod(workload, resource, settings, report);
    });
  },
);
