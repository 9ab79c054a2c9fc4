import { parse, parseAllDocuments } from "yaml";
import { defaultVersions } from "../../../catalog/images";
import { nodeConfiguration } from "../../../cli/deploy/render/nodeConfiguration";
import { renderedFiles } from "../../../cli/deploy/render/renderedFiles";
import { snapshotCommands } from "../../../components/talosNode/machines/snapshotCommands";
import type { Settings } from "../../../config/sections/settings";
import { homeNode, prodNodes, settings, vpsNode } from "../../support/settings";

const files = (stack = settings()): Record<string, string> =>
  Object.fromEntries(renderedFiles(stack).map(({ name, text }) => [name, text]));

describe("the rendered files", () => {
  it("include the settings that 'use' adds to an entry", () => {
    const apps = [
      { use: "vaultwarden" as const, hostname: "v.example.org", env: { SIGNUPS_ALLOWED: "true" } },
    ];
    expect(parse(files(settings({ apps }))["ready-made/vaultwarden.yaml"] ?? "")).toMatchObject({
      env: { ROCKET_PORT: "8080", SIGNUPS_ALLOWED: "true" },
    });
  });

  it("include the machine config of each node and the documents of the cluster", () => {
    expect(Object.keys(files())).toEqual(
      expect.arrayContaining([
        ...Object.values(prodNodes).map(({ name }) => `nodes/${name}.yaml`),
        ...["cilium", "hcloud-csi", "proxmox-csi", "local-path", "cert-manager"].map(
          (chart) => `platform/${chart}.yaml`,
        ),
        "platform/gateway.yaml",
        ...["galera.yaml", "zones.yaml", "network-policies.yaml", "pdns-api.conf"].map(
          (file) => `dns/${file}`,
        ),
        "platform/cluster-issuer.yaml",
        "platform/metadata-policy.yaml",
        "schematic-vps.yaml",
        "schematic-home.yaml",
        "schematic-gpu-production.yaml",
        "firewall.yaml",
        "mtu.yaml",
        "survival.yaml",
      ]),
    );
  });

  it("are valid YAML", () => {
    for (const text of Object.values(files())) {
      for (const document of parseAllDocuments(text)) {
        expect("errors" in document ? document.errors : []).toEqual([]);
      }
    }
  });

  it("contain the address of each node, or a placeholder if Hetzner assigns it", () => {
    const nodes = [vpsNode(), ...Object.values(prodNodes).slice(1)];
    const rendered = files(settings({ nodes }));
    expect(rendered["nodes/talos-vps-cp-0.yaml"]).toContain("203.0.113.1/32");
    expect(rendered["nodes/talos-vps-cp-1.yaml"]).toContain("5.78.106.249/32");
    expect(rendered["nodes/talos-pve-cp-0.yaml"]).toContain("10.2.1.1/32");
  });

  it("use the own API server as endpoint of a control plane, and the nearest one for a worker", () => {
    const nodes = [
      vpsNode(),
      ...Object.values(prodNodes).slice(1),
      vpsNode({ name: "talos-vps-worker-0", role: "worker" }),
    ];
    const rendered = files(settings({ nodes }));
    const endpoints = nodes.map(
      ({ name }) => /endpoint: (.+)/.exec(rendered[`nodes/${name}.yaml`] ?? "")?.[1],
    );
    expect(endpoints).toEqual([
      "https://203.0.113.1:6443",
      "https://5.78.106.249:6443",
      "https://10.2.1.1:6443",
      "https://10.2.1.1:6443",
      "https://10.2.1.1:6443",
      "https://203.0.113.1:6443",
    ]);
  });

  it("use another control plane as endpoint if all are at home", () => {
    const nodes = ["10.2.1.1", "10.2.1.2", "10.2.1.3", "10.2.1.4"].map((address, index) =>
      homeNode({ name: `n-${index}`, role: index === 1 ? "worker" : "controlplane", address }),
    );
    const endpoints = (stack: Settings): readonly (string | undefined)[] =>
      stack.nodes.map(
        (node) => /endpoint: https:..(.+):/.exec(nodeConfiguration(stack, node))?.[1],
      );
    expect(endpoints({ ...settings(), nodes })).toEqual([
      "10.2.1.4",
      "10.2.1.1",
      "10.2.1.1",
      "10.2.1.3",
    ]);
    expect(endpoints({ ...settings(), nodes: nodes.slice(0, 2) })).toEqual([
      "10.2.1.1",
      "10.2.1.1",
    ]);
  });

  it("contain no secrets", () => {
    expect(JSON.stringify(files())).not.toMatch(/BEGIN|password ?[:=]|api-key=|: key-/i);
  });

  it("limit the machine config of a node to 8 KiB", () => {
    for (const node of Object.values(prodNodes)) {
      expect(nodeConfiguration(settings(), node).length).toBeLessThan(8 * 1_024);
    }
  });

  it("include the MTUs", () => {
    expect(parse(files()["mtu.yaml"] ?? "")).toEqual({
      underlayMtuBytes: 1_500,
      kubeSpanMtuBytes: 1_420,
      ciliumMtuBytes: 1_420,
      podRouteMtuBytes: 1_370,
    });
  });

  it("come with the command that creates the snapshot for new VPS", () => {
    expect(snapshotCommands(settings())).toContain(
      "hcloud-upload-image upload --architecture x86 --compression xz --image-url " +
        "https://factory.talos.dev/image/" +
        `ce4c980550dd2ab1b17bbf2b08801c7eb59418eafe8f279833297925d67c7515/${defaultVersions.talos}/` +
        `hcloud-amd64.raw.xz --labels os=talos,version=${defaultVersions.talos},` +
        `schematic=ce4c980550dd2ab1b17bbf2b08801c7e --description "Talos ${defaultVersions.talos}"`,
    );
  });
});
