import { type ContainerSize, type InstalledChart, size, vpsWorkload } from "./chart";

/** Version of the operator, its agent and its CRDs, which must be equal. */
// renovate: datasource=docker depName=ghcr.io/mariadb-operator/charts/mariadb-operator
const version = "26.10.2";
const source = `${version}, ghcr.io/mariadb-operator/charts`;
/** The Galera pods authorize the service account of the operator by this namespace. */
const namespace = "mariadb-operator";

/** A workload with two replicas on different VPS. */
const replicatedWorkload = (
  name: string,
  path: string,
  containerSize: ContainerSize,
  ports: readonly number[],
) => {
  const below = (key: string): string => (path === "" ? key : `${path}.${key}`);
  return vpsWorkload(name, path, {
    container: path === "" ? "controller" : path,
    size: containerSize,
    ports,
    labels: { "app.kubernetes.io/name": name },
    isSpread: true,
    disruptionBudget: below("pdb"),
    replicas: {
      path: below("ha.replicas"),
      default: 3,
      count: 2,
      enabledBy: { path: below("ha.enabled"), default: false },
    },
  });
};

/** CRDs of mariadb-operator. */
export const mariaDbOperatorCrds = {
  name: "mariadb-operator-crds",
  source,
  nextVersion: { needs: "The version of the operator. The program updates this chart first." },
  release: "mariadb-operator-crds",
  namespace,
  chart: "oci://ghcr.io/mariadb-operator/charts/mariadb-operator-crds",
  version,
  timeoutSeconds: 300,
  atomic: false,
  workloads: [],
} as const satisfies InstalledChart;

export const mariaDbOperator = {
  name: "mariadb-operator",
  source,
  nextVersion: {
    needs:
      "Agents of the same version. The program sets them, so the Galera pods restart one at a time.",
  },
  release: "mariadb-operator",
  namespace,
  chart: "oci://ghcr.io/mariadb-operator/charts/mariadb-operator",
  version,
  timeoutSeconds: 600,
  atomic: true,
  images: ["image", "webhook.image", "certController.image", "config.mariadbImage"],
  workloads: [
    replicatedWorkload("mariadb-operator", "", size(50, 96, 256), [8080]),
    {
      ...replicatedWorkload(
        "mariadb-operator-webhook",
        "webhook",
        size(20, 48, 96),
        [9443, 8080, 8081],
      ),
      hostNetwork: "webhook.hostNetwork",
    },
    vpsWorkload("mariadb-operator-cert-controller", "certController", {
      container: "cert-controller",
      disabledBy: "webhook.cert.certManager.enabled",
    }),
  ],
} as const satisfies InstalledChart;
