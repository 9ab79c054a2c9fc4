import { siteLabelKey } from "../../../../config/names/siteLabel";

/* A workload with volumes, as plain objects and as the values of a chart. */

export type Site = "vps" | "home";

export interface Container {
  readonly image: string;
  readonly args: readonly string[];
}

export interface Workload {
  readonly name: string;
  /** A Deployment mounts a claim of its own name. A StatefulSet has a claim template. */
  readonly kind: "Deployment" | "StatefulSet";
  readonly replicas: number;
  readonly container: Container;
  readonly podSite: Site;
  readonly volumeSite: Site;
  /** Of each volume. */
  readonly gib: number;
}

/** By default, the platform's class of the site, and a claim that comes with the workload. */
export interface Names {
  readonly storageClass?: string;
  readonly existingClaim?: string;
}

export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: object;
  readonly spec: object;
}

export const containers = {
  unknown: { image: "example.org/notes:1.0.0", args: [] },
  authentik: { image: "ghcr.io/goauthentik/server:2025.8.1", args: ["server"] },
  gitea: { image: "docker.gitea.com/gitea:1.24.5-rootless", args: [] },
} as const satisfies Record<string, Container>;

const platformClasses: Readonly<Record<Site, string>> = { vps: "hcloud-volumes", home: "proxmox" };

const claimSpec = ({ volumeSite, gib }: Workload, { storageClass }: Names): object => ({
  accessModes: ["ReadWriteOnce"],
  storageClassName: storageClass ?? platformClasses[volumeSite],
  resources: { requests: { storage: `${gib}Gi` } },
});

export const claimOf = (workload: Workload, names: Names = {}): Manifest => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name: workload.name, namespace: "default" },
  spec: claimSpec(workload, names),
});

export function objectsOf(workload: Workload, names: Names = {}): readonly Manifest[] {
  const { name, kind, replicas, container, podSite } = workload;
  const main = {
    name: "main",
    ...container,
    resources: { limits: { memory: "64Mi" } },
    volumeMounts: [{ name: "data", mountPath: "/data" }],
  };
  const controller = (ofKind: object, ofPod: object = {}): Manifest => {
    const labels = { app: name };
    const pod = { nodeSelector: { [siteLabelKey]: podSite }, containers: [main], ...ofPod };
    const template = { metadata: { labels }, spec: pod };
    const spec = { replicas, selector: { matchLabels: labels }, template, ...ofKind };
    return { apiVersion: "apps/v1", kind, metadata: { name, namespace: "default" }, spec };
  };
  if (kind === "StatefulSet") {
    const volumeClaimTemplates = [{ metadata: { name: "data" }, spec: claimSpec(workload, names) }];
    return [controller({ serviceName: name, volumeClaimTemplates })];
  }
  const persistentVolumeClaim = { claimName: names.existingClaim ?? name };
  const volumes = [{ name: "data", persistentVolumeClaim }];
  const deployment = controller({ strategy: { type: "Recreate" } }, { volumes });
  return names.existingClaim ? [deployment] : [claimOf(workload, names), deployment];
}

/** Gives the same objects as `objectsOf`, under the name of the release. */
export const workloadTemplate = `{{- define "claim" -}}
accessModes: [ReadWriteOnce]
storageClassName: {{ .Values.storageClass | default (eq .Values.volumeSite "vps" | ternary "${platformClasses.vps}" "${platformClasses.home}") }}
resources: { requests: { storage: {{ .Values.gib }}Gi } }
{{- end }}
{{- if and (eq .Values.kind "Deployment") (not .Values.existingClaim) }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: {{ .Release.Name }} }
spec: {{- include "claim" . | nindent 2 }}
---
{{- end }}
apiVersion: apps/v1
kind: {{ .Values.kind }}
metadata: { name: {{ .Release.Name }} }
spec:
  replicas: {{ .Values.replicas }}
  selector: { matchLabels: { app: {{ .Release.Name }} } }
  template:
    metadata: { labels: { app: {{ .Release.Name }} } }
    spec:
      nodeSelector: { ${siteLabelKey}: {{ .Values.podSite }} }
      containers:
        - name: main
          image: {{ .Values.container.image }}
          args: {{ toJson .Values.container.args }}
          resources: { limits: { memory: 64Mi } }
          volumeMounts: [{ name: data, mountPath: /data }]
{{- if eq .Values.kind "Deployment" }}
      volumes:
        - name: data
          persistentVolumeClaim: { claimName: {{ .Values.existingClaim | default .Release.Name }} }
  strategy: { type: Recreate }
{{- else }}
  serviceName: {{ .Release.Name }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: {{- include "claim" . | nindent 8 }}
{{- end }}
`;

/** For `workloadTemplate`. The pack's readers of values know none of the keys for sites and sizes. */
export const valuesOf = ({ name: _name, ...values }: Workload, names: Names = {}): object => ({
  ...values,
  ...names,
});
