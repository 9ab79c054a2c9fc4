import { claimsNameTheirClass } from "../../../policies/rules/storage/claimsNameTheirClass";
import { storageBelongsToItsSite } from "../../../policies/rules/storage/storageBelongsToItsSite";
import { storageStaysOnOneSite } from "../../../policies/rules/storage/storageStaysOnOneSite";
import { unknown } from "../../support/violationsOf";
import { describeRule } from "../ruleTable";
import {
  claim,
  claimSpec,
  deployment,
  manifest,
  mariaDb,
  mounting,
  onSite,
  release,
  statefulSet,
} from "../subjects";

const vps = claimSpec("hcloud-volumes");
const home = claimSpec("proxmox");
const anywhere = "any node at home, any GPU node";
const asked = (subject: string, name: string, storageClass: string, nodes: string, site: string) =>
  `${subject}: may run on ${nodes}, without its claim '${name}' of class ${storageClass}, expected site ${site} only`;

describeRule(storageBelongsToItsSite, {
  accepts: [
    {
      of: "volumes of the pods' site",
      resources: [statefulSet("a", onSite("vps"), vps), statefulSet("b", onSite("home"), home)],
    },
    {
      of: "pods that follow their volume",
      resources: [statefulSet("a", {}, vps), statefulSet("b", {}, home)],
    },
    { of: "local volumes anywhere", resources: [statefulSet("a", {}, claimSpec("local-path"))] },
    { of: "a claim that nobody mounts", resources: [claim("a", vps)] },
    {
      of: "a mounted claim of the right site",
      resources: [claim("d", home), deployment("web", { ...onSite("home"), ...mounting("d") })],
    },
    {
      of: "a static NFS volume",
      resources: [
        manifest("core/v1:PersistentVolume", "nfs", { spec: { storageClassName: "nfs" } }),
        statefulSet("a", {}, claimSpec("nfs", "1Ti", ["ReadWriteMany"])),
      ],
    },
    {
      of: "a class that a chart outside of the catalogue may create",
      resources: [
        release("nfs-subdir-external-provisioner"),
        statefulSet("a", {}, claimSpec("nfs")),
      ],
    },
    {
      of: "a class that the program makes",
      resources: [
        manifest("storage.k8s.io/v1:StorageClass", "fast", { provisioner: "csi.hetzner.cloud" }),
        statefulSet("a", onSite("vps"), claimSpec("fast")),
      ],
    },
  ],
  reports: [
    {
      of: "a class without a topology for pods that may run anywhere",
      resources: [
        manifest("storage.k8s.io/v1:StorageClass", "fast", { provisioner: "csi.hetzner.cloud" }),
        statefulSet("a", {}, claimSpec("fast")),
      ],
      findings: [asked("StatefulSet 'apps/a'", "data", "fast", anywhere, "vps")],
    },
    {
      of: "the default class on the other site",
      resources: [
        release("hcloud-csi", {
          storageClasses: [{ name: "hcloud-volumes", defaultStorageClass: true }],
        }),
        statefulSet("a", onSite("home"), claimSpec(undefined)),
      ],
      findings: [asked("StatefulSet 'apps/a'", "data", "hcloud-volumes", anywhere, "vps")],
    },
    {
      of: "volumes of both sites",
      resources: [claim("d", home), statefulSet("a", mounting("d"), vps)],
      findings: [
        "StatefulSet 'apps/a': claim 'd' of class proxmox is on another site than its other volumes, expected volumes of one site",
      ],
    },
    {
      of: "a Hetzner volume at home",
      resources: [statefulSet("a", onSite("home"), vps)],
      findings: [asked("StatefulSet 'apps/a'", "data", "hcloud-volumes", anywhere, "vps")],
    },
    {
      of: "a Proxmox volume on VPS",
      resources: [statefulSet("a", onSite("vps"), home)],
      findings: [asked("StatefulSet 'apps/a'", "data", "proxmox", "any VPS", "home")],
    },
    {
      of: "a claim that a Deployment mounts elsewhere",
      resources: [claim("d", home), deployment("web", { ...onSite("vps"), ...mounting("d") })],
      findings: [asked("Deployment 'apps/web'", "d", "proxmox", "any VPS", "home")],
    },
    {
      of: "an ephemeral volume elsewhere",
      resources: [
        deployment("web", {
          ...onSite("vps"),
          volumes: [{ name: "e", ephemeral: { volumeClaimTemplate: { spec: home } } }],
        }),
      ],
      findings: [asked("Deployment 'apps/web'", "e", "proxmox", "any VPS", "home")],
    },
    {
      of: "a chart's volume elsewhere",
      resources: [
        release("gitea", { ...onSite("home"), persistence: { storageClass: "hcloud-volumes" } }),
      ],
      findings: [
        asked("release 'gitea' Deployment 'gitea'", "data", "hcloud-volumes", anywhere, "vps"),
      ],
    },
    {
      of: "a class that nothing creates",
      resources: [statefulSet("a", onSite("vps"), claimSpec("gold"))],
      findings: [
        "StatefulSet 'apps/a': claim 'data' has the storage class gold, which nothing creates, expected hcloud-volumes, proxmox, local-path",
      ],
    },
    {
      of: "the driver of home on a VPS",
      resources: [release("proxmox-csi-plugin", { ...onSite("home"), node: onSite("vps") })],
      findings: [
        "release 'proxmox-csi-plugin' DaemonSet 'proxmox-csi-plugin-node': may run on any VPS, which do not reach its API, expected site home only",
      ],
    },
  ],
  leavesUnchecked: [
    { of: "an unknown class", resources: [statefulSet("a", {}, claimSpec(unknown))] },
    { of: "an unknown selector", resources: [statefulSet("a", { nodeSelector: unknown }, vps)] },
  ],
});

const nameless = (subject: string): string =>
  `${subject}: has no storage class, expected the class of its site`;

describeRule(claimsNameTheirClass, {
  accepts: [
    {
      of: "named classes",
      resources: [claim("a", vps), mariaDb({ storage: { storageClassName: "local-path" } })],
    },
    {
      of: "a claim for one volume",
      resources: [claim("a", { ...claimSpec(""), volumeName: "pv-1" })],
    },
    { of: "an existing volume of no class", resources: [claim("a", claimSpec(""))] },
    { of: "a chart without its volume", resources: [release("grafana")] },
  ],
  reports: [
    {
      of: "the default class",
      resources: [claim("a", claimSpec(undefined))],
      findings: [nameless("PersistentVolumeClaim 'apps/a'")],
    },
    {
      of: "a template",
      resources: [statefulSet("a", {}, claimSpec(undefined))],
      findings: [nameless("StatefulSet 'apps/a' claim 'data'")],
    },
    {
      of: "a database",
      resources: [mariaDb()],
      findings: [nameless("MariaDB 'dns/galera' claim 'storage'")],
    },
    {
      of: "a chart",
      resources: [release("loki")],
      findings: [nameless("release 'loki' StatefulSet 'loki' claim 'data'")],
    },
  ],
  leavesUnchecked: [{ of: "an unknown class", resources: [claim("a", claimSpec(unknown))] }],
});

const storageClass = (fields: object) =>
  manifest("storage.k8s.io/v1:StorageClass", "fast", {
    provisioner: "csi.hetzner.cloud",
    volumeBindingMode: "WaitForFirstConsumer",
    ...fields,
  });
const provisioners =
  "csi.hetzner.cloud, csi.proxmox.sinextra.dev, hybrid.cluster/machine-volumes, rancher.io/local-path";

describeRule(storageStaysOnOneSite, {
  accepts: [
    { of: "a class of ours", resources: [storageClass({})] },
    {
      of: "the charts' classes",
      resources: [
        release("hcloud-csi", { storageClasses: [{ name: "a" }] }),
        release("proxmox-csi-plugin", { storageClass: [{ name: "b" }] }),
      ],
    },
    {
      of: "a network file system",
      resources: [
        storageClass({ provisioner: "nfs.csi.k8s.io", volumeBindingMode: "Immediate" }),
        release("local-path-provisioner", { storageClass: { provisionerName: "cluster.local/x" } }),
      ],
    },
    {
      of: "a configured provisioner",
      resources: [storageClass({ provisioner: "driver.longhorn.io" })],
      config: { provisioners: ["driver.longhorn.io"] },
    },
  ],
  reports: [
    ...["driver.longhorn.io", "rook-ceph.rbd.csi.ceph.com"].map((provisioner) => ({
      of: `provisioner ${provisioner}`,
      resources: [storageClass({ provisioner })],
      findings: [`StorageClass 'fast': provisioner is "${provisioner}", expected ${provisioners}`],
    })),
    ...["Immediate", undefined].map((volumeBindingMode) => ({
      of: `binding ${String(volumeBindingMode)}`,
      resources: [storageClass({ volumeBindingMode })],
      findings: [
        `StorageClass 'fast': volumeBindingMode is "Immediate", expected WaitForFirstConsumer`,
      ],
    })),
  ],
  leavesUnchecked: [
    { of: "an unknown provisioner", resources: [storageClass({ provisioner: unknown })] },
  ],
});
