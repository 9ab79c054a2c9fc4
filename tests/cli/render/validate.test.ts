import { rootCertificates } from "node:tls";
import { mtuChain } from "../../../config/model/network/mtuChain";
import { serializeDocument } from "../../../components/talosNode/machineConfig/document";
import { endpointDocument } from "../../../components/talosNode/machineConfig/cluster";
import {
  addressDocument,
  machineDocuments,
} from "../../../components/talosNode/machineConfig/machineDocuments";
import type { NodeSettings } from "../../../config/sections/settings";
import { homeNode, prodNodes, settings, vpsNode } from "../../support/settings";
import { Talosctl } from "../../support/talosctl";

type Document = Record<string, unknown>;

const stack = settings({
  certificates: { acme: { directory: "https://ca.example.org/", ca: rootCertificates[0] } },
  registryMirrors: { "docker.io": ["https://registry.example.org/v2/docker"] },
});
const mtu = mtuChain([1_500]);
const placeholder = "203.0.113.10";

const documentsOf = (node: NodeSettings): Document[] =>
  structuredClone([
    ...machineDocuments(stack, node, mtu),
    addressDocument(node, placeholder),
    endpointDocument(placeholder),
  ]) as unknown as Document[];

describe("talosctl validate", () => {
  let talosctl: Talosctl;
  beforeAll(() => {
    talosctl = new Talosctl();
  });
  afterAll(() => {
    talosctl.remove();
  });

  const errorsOf = (node: NodeSettings, documents: readonly Document[]): string =>
    talosctl.validationErrors(node.role, documents.map(serializeDocument));

  it.each([
    ...Object.values(prodNodes),
    vpsNode({ name: "encrypted", diskEncryption: true }),
    homeNode({ name: "encrypted-without-volume", diskEncryption: true, localPathGiB: 0 }),
    vpsNode({ name: "talos-vps-worker-0", role: "worker" }),
    homeNode({ name: "talos-pve-worker-1", localPathGiB: 0 }),
  ])("accepts the complete machine config of $name", (node) => {
    expect(errorsOf(node, documentsOf(node))).toBe("");
  });

  /** Invalid documents that are added to the machine config of a control plane. */
  const invalid: readonly { fault: string; error: string; document: Document }[] = [
    {
      fault: "an unknown kind",
      error: '"KubeSpam" "v1alpha1": not registered',
      document: { apiVersion: "v1alpha1", kind: "KubeSpam" },
    },
    {
      fault: "a kind of Talos 1.14",
      error: '"KubePrismConfig" "v1alpha1": not registered',
      document: { apiVersion: "v1alpha1", kind: "KubePrismConfig", enabled: true },
    },
    {
      fault: "a host name in addition to a generated one",
      error: "'auto' and 'hostname' cannot be set at the same time",
      document: { apiVersion: "v1alpha1", kind: "HostnameConfig", auto: "stable" },
    },
    {
      fault: "a KubeSpan MTU below the minimum",
      error: "MTU must be at least 1280",
      document: { apiVersion: "v1alpha1", kind: "KubeSpanConfig", mtu: 1_200 },
    },
    {
      fault: "an MTU that is not a number",
      error: "cannot construct !!str `large`",
      document: { apiVersion: "v1alpha1", kind: "KubeSpanConfig", mtu: "large" },
    },
    {
      fault: "an endpoint filter that is not a network",
      error: 'endpoint filter is not valid: "pods"',
      document: {
        apiVersion: "v1alpha1",
        kind: "KubeSpanConfig",
        filters: { endpoints: ["pods"] },
      },
    },
    {
      fault: "an unknown field of KubeSpan",
      error: "unknown keys found during decoding",
      document: { apiVersion: "v1alpha1", kind: "KubeSpanConfig", port: 51820 },
    },
    {
      fault: "an endpoint without a scheme",
      error: "invalid controlplane endpoint",
      document: { cluster: { controlPlane: { endpoint: "localhost:7445" } } },
    },
    {
      fault: "an unknown field of the cluster",
      error: "quorum: 3",
      document: { cluster: { allowSchedulingOnMasters: true, quorum: 3 } },
    },
    {
      fault: "an invalid advertised subnet",
      error: 'etcd advertised subnet is not valid: "203.0.113.10/99"',
      document: { cluster: { etcd: { advertisedSubnets: ["203.0.113.10/99"] } } },
    },
    {
      fault: "an invalid kubelet subnet",
      error: 'kubelet nodeIP subnet is not valid: "home"',
      document: { machine: { kubelet: { nodeIP: { validSubnets: ["home"] } } } },
    },
    {
      fault: "an unknown taint effect",
      error: 'invalid taint effect: "Sometimes"',
      document: { machine: { nodeTaints: { gpu: "true:Sometimes" } } },
    },
    {
      fault: "an invalid label value",
      error: 'label value "at home!" is invalid',
      document: { machine: { nodeLabels: { "hybrid.cluster/site": "at home!" } } },
    },
    {
      fault: "an invalid label key",
      error: 'name "hybrid cluster" is invalid',
      document: { machine: { nodeLabels: { "hybrid cluster": "vps" } } },
    },
    {
      fault: "an unknown role of the Talos API",
      error: 'invalid role "os:everything"',
      document: {
        machine: { features: { kubernetesTalosAPIAccess: { allowedRoles: ["os:everything"] } } },
      },
    },
    {
      fault: "an unknown machine type",
      error: 'unknown machine type "gateway"',
      document: { machine: { type: "gateway" } },
    },
    {
      fault: "a volume name with a slash",
      error: "name can only contain",
      document: {
        apiVersion: "v1alpha1",
        kind: "UserVolumeConfig",
        name: "local/path",
        provisioning: { diskSelector: { match: "system_disk" }, maxSize: "1GiB" },
      },
    },
    {
      fault: "a volume whose minimum size exceeds its maximum size",
      error: "min size is greater than max size",
      document: {
        apiVersion: "v1alpha1",
        kind: "UserVolumeConfig",
        name: "local-path",
        provisioning: { minSize: "90GiB" },
      },
    },
    {
      fault: "an invalid disk selector",
      error: "disk selector is invalid",
      document: {
        apiVersion: "v1alpha1",
        kind: "UserVolumeConfig",
        name: "local-path",
        provisioning: { diskSelector: { match: "disk.size >" } },
      },
    },
    {
      fault: "an unknown system volume",
      error: "volumes are supported",
      document: {
        apiVersion: "v1alpha1",
        kind: "VolumeConfig",
        name: "PERSISTENT",
        provisioning: { maxSize: "1GiB" },
      },
    },
    {
      fault: "a registry mirror that is not a URL",
      error: "unsupported scheme",
      document: {
        apiVersion: "v1alpha1",
        kind: "RegistryMirrorConfig",
        name: "docker.io",
        endpoints: [{ url: "registry" }],
      },
    },
    {
      fault: "KubeSpan in both the old and the new format",
      error: "kubespan is already configured",
      document: { machine: { network: { kubespan: { enabled: true } } } },
    },
  ];

  it.each(invalid)("rejects $fault", ({ error, document }) => {
    const node = prodNodes.vpsCp0;
    expect(errorsOf(node, [...documentsOf(node), document])).toContain(error);
  });

  it("generates machine configs below 32 KiB", () => {
    for (const node of Object.values(prodNodes)) {
      const configuration = talosctl.configuration(
        node.role,
        documentsOf(node).map(serializeDocument),
      );
      expect("text" in configuration && configuration.text.length).toBeLessThan(32 * 1_024);
    }
  });
});
