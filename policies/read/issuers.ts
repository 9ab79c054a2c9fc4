import { valueAt } from "../../base/values";
import type { KubernetesObject } from "./kubernetesObjects";

/** Annotations that name the issuer of cert-manager. */
export const issuerKeys = ["cert-manager.io/cluster-issuer", "cert-manager.io/issuer"] as const;

/** The issuer of cert-manager that a Certificate, an Ingress or a Gateway names. Undefined for that of another controller. */
export function requestedIssuer({
  kind,
  group,
  object,
}: KubernetesObject): { readonly kind: string; readonly name: string } | undefined {
  const isCertificate = kind === "Certificate" && group === "cert-manager.io";
  if (!isCertificate && !(/^(Ingress|Gateway)$/.test(kind) && group.endsWith("networking.k8s.io")))
    return undefined;
  const annotation = (key: string): unknown =>
    valueAt(object, "metadata", "annotations", `cert-manager.io/${key}`);
  const ofCluster = isCertificate ? undefined : annotation("cluster-issuer");
  if (typeof ofCluster === "string") return { kind: "ClusterIssuer", name: ofCluster };
  const [name, issuerKind = "Issuer", issuerGroup = "cert-manager.io"] = isCertificate
    ? ["name", "kind", "group"].map((key) => valueAt(object, "spec", "issuerRef", key))
    : ["issuer", "issuer-kind", "issuer-group"].map(annotation);
  const isOwn = typeof name === "string" && issuerGroup === "cert-manager.io";
  return isOwn ? { kind: String(issuerKind), name } : undefined;
}
