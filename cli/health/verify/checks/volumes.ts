import { charts } from "../../../../catalog";
import { controlPlaneToleration } from "../../../../components/shared/workloads/placement";
import type {
  PersistentVolumeClaim,
  Pod,
  StorageClass,
} from "../../../../base/kubernetes/kinds/builtIn";
import { hasSite, hasVendor } from "../../../../config/model/nodes/topology";
import { allowanceManager } from "../../../../config/model/storage/allowanceQuota";
import {
  datastoresByClass,
  hcloudStorageClass,
  machineStorageClass,
  machinesWithVolumes,
} from "../../../../config/model/storage/volumeClasses";
import type { Settings } from "../../../../config/sections/settings";
import { onSite } from "../../../../config/names/siteLabel";
import { nameOf, phaseOf } from "../../../stack/cluster/objects";
import {
  disposableCopy,
  isDisposableClass,
  storageClassesPath,
} from "../../../stack/cluster/storageClasses";
import { type Finding, ok } from "../../checks/check";
import type { ClusterCheck } from "../check";
import { type Diagnosis, failed } from "../diagnosis";
import { lacksImage, noImage, obstacleOf, podOf, startPod } from "../pods";
import type { Sandbox } from "../sandbox";

const podsOf = ({ namespace }: { readonly namespace: string }): string =>
  `kubectl --namespace ${namespace} get pods --output wide`;

/** The classes of a stack, each with the likely cause if its driver refuses a volume. */
function classesOf(settings: Settings): ReadonlyMap<string, Diagnosis> {
  const hetzner = {
    cause:
      "hcloudCsiToken is invalid or read-only, or the project has reached its limit of volumes",
    fix: "hybrid doctor --only hetzner",
  };
  const atHome = hasVendor(settings, "proxmox")
    ? datastoresByClass(settings.sites.home.proxmox)
    : {};
  const proxmox = (datastore: string): Diagnosis => ({
    cause: `the datastore ${datastore} is full or offline, or the home nodes do not reach the Proxmox API`,
    fix: `hybrid doctor --only hosts; ${podsOf(charts.proxmoxCsi)}`,
  });
  const local = {
    cause: "the node's volume local-path is full or not mounted",
    fix: podsOf(charts.localPath),
  };
  const machine = { ...local, cause: "the machine's partition for volumes is full or not mounted" };
  return new Map([
    ...(hasSite(settings, "vps") ? [[hcloudStorageClass, hetzner] as const] : []),
    ...Object.entries(atHome).map(([name, datastore]) => [name, proxmox(datastore)] as const),
    ...(machinesWithVolumes(settings).length > 0 ? [[machineStorageClass, machine] as const] : []),
    ["local-path", local],
  ]);
}

const noDriver = (storageClass: StorageClass): Diagnosis => ({
  cause: `the provisioner ${storageClass.provisioner ?? ""} does not run`,
  fix: "kubectl get pods --all-namespaces",
});

const hasSucceeded = (pod: Pod | undefined): boolean => phaseOf(pod) === "Succeeded";

async function checkClass(
  sandbox: Sandbox,
  original: StorageClass,
  index: number,
  refusal: Diagnosis | undefined,
): Promise<Finding> {
  const [subject, claimName] = [nameOf(original), `volume-${index}`];
  const storageClassName = `${sandbox.name}-${index}`;
  const copy = disposableCopy(original, storageClassName, sandbox.owner);
  await sandbox.create(storageClassesPath, copy, allowanceManager);
  const newClaim = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: claimName },
    spec: {
      storageClassName,
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: "1Gi" } },
    },
  };
  await sandbox.create(sandbox.path("v1", "persistentvolumeclaims"), newClaim, allowanceManager);
  const spec = {
    // The other classes name their nodes themselves.
    ...(subject === hcloudStorageClass && { nodeSelector: onSite("vps") }),
    tolerations: [controlPlaneToleration],
    volumes: [{ name: "data", persistentVolumeClaim: { claimName } }],
  };
  const scripts = {
    write: `echo ${sandbox.name} >/data/file && sync /data/file`,
    read: `grep -q ${sandbox.name} /data/file`,
  };
  for (const [step, script] of Object.entries(scripts)) {
    const container = { volumeMounts: [{ name: "data", mountPath: "/data" }] };
    const pod = await startPod(
      sandbox,
      podOf(`${claimName}-${step}`, script, spec, container),
      hasSucceeded,
    );
    if (hasSucceeded(pod)) continue;
    const obstacle = await obstacleOf(sandbox, pod);
    if (lacksImage(pod)) return failed(subject, obstacle, noImage);
    const claim: PersistentVolumeClaim | undefined = await sandbox.get(
      sandbox.path("v1", `persistentvolumeclaims/${claimName}`),
    );
    if (phaseOf(claim) !== "Bound") {
      const warning = await sandbox.warningOf("PersistentVolumeClaim", claimName);
      const seen = `a claim gets no volume: ${warning || obstacle}`;
      // A driver that runs reports its failure as a warning.
      if (warning !== "") return failed(subject, seen, refusal ?? noDriver(original));
      const noNode = {
        cause: "no ready node can have a volume of this class",
        fix: "kubectl get nodes",
      };
      return failed(
        subject,
        seen,
        obstacle.includes("nodes are available") ? noNode : noDriver(original),
      );
    }
    const node = pod?.spec?.nodeName ?? "";
    const fix = `kubectl get pods --all-namespaces --field-selector spec.nodeName=${node}`;
    return phaseOf(pod) === "Failed"
      ? failed(subject, `a pod on ${node} cannot ${step} a file: ${obstacle}`, {
          cause: "the disk is full or read-only, or the driver ignores fsGroup",
          fix,
        })
      : failed(subject, `a volume is not mounted on ${node}: ${obstacle}`, {
          cause:
            "the driver's pod on this node does not run, or the node has its maximum of volumes",
          fix,
        });
  }
  return ok(subject, "a pod writes to a new volume, and another reads it");
}

export const volumes: ClusterCheck = {
  title: "creating a volume of each class",
  run: async ({ sandbox, settings }) => {
    const expected = classesOf(settings);
    const classes: readonly StorageClass[] = await sandbox.list(storageClassesPath);
    const present = classes
      .filter((storageClass) => !isDisposableClass(nameOf(storageClass)))
      .filter(({ provisioner }) => provisioner !== "kubernetes.io/no-provisioner");
    const findings = await Promise.all(
      present.map((original, index) =>
        checkClass(sandbox, original, index, expected.get(nameOf(original))),
      ),
    );
    const missing = [...expected.keys()].filter((name) => !present.map(nameOf).includes(name));
    const notDeployed = { cause: "the last deployment is incomplete", fix: "hybrid up" };
    return [
      ...findings,
      ...missing.map((name) => failed(name, "the class does not exist", notDeployed)),
    ];
  },
};
