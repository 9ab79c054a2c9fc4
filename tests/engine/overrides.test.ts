import { readFileSync } from "node:fs";
import path from "node:path";
import { resourceType } from "../../base/pulumi/resourceTypes";
import type { ExportedState, StateResource } from "../../base/pulumi/state";
import { root } from "../../base/root";
import { shellWord } from "../../base/shell";
import { mergeValues } from "../../base/values";
import { EngineProject } from "../support/engine";
import { recordedText } from "../support/recordedState";

const fatal = { envoy: { securityContext: { capabilities: { envoy: ["NET_ADMIN", "PERFMON"] } } } };
const lostItems = 'envoy.securityContext.capabilities.envoy loses "SYS_ADMIN", "NET_BIND_SERVICE"';
const rule = "overrides-keep-the-cluster-working";

const withSections = (text: string, sections: Readonly<Record<string, object>>): string =>
  text.replace(
    /^config:\n/m,
    (line) =>
      line +
      Object.entries(sections)
        .map(([key, section]) => `  hybrid:${key}: ${JSON.stringify(section)}\n`)
        .join(""),
  );

let project: EngineProject;
afterEach(() => {
  project.dispose();
});

it("the offline verdict names what overrides change, and refuses what is fatal with the right fix", async () => {
  const exemption = {
    rule,
    resource: "machine config cluster.coreDNS.disabled",
    reason: "a resolver of my own",
    expires: "2999-12-31",
  };
  const excluded = { excludeAdvertisedNetworks: ["10.2.0.0/16"] };
  const stackFile = withSections(readFileSync(path.join(root, "Pulumi.prod.yaml"), "utf8"), {
    helmValues: {
      cilium: {
        ...fatal,
        bpf: { masquerade: true },
        routingMode: "tunnel",
        debug: { enabled: true },
      },
      "cert-manager": { global: { leaderElection: { namespace: "quiet" } } },
    },
    talosPatches: {
      all: [
        { apiVersion: "v1alpha1", kind: "KubeSpanConfig", filters: excluded },
        { cluster: { network: { podSubnets: ["10.42.0.0/16"] } } },
      ],
      controlplane: [{ cluster: { coreDNS: { disabled: true } } }],
      "talos-pve-worker-0": [{ cluster: { controlPlane: { endpoint: "https://10.2.0.99:6443" } } }],
    },
    policy: { exemptions: [exemption] },
  });
  project = EngineProject.ofSources({ "Pulumi.prod.yaml": stackFile });
  await project.shell(`ln -s ${shellWord(root)}/policies .`);
  const { code, stdout } = await project.hybrid(["preview", "--summary", "verdict.md"]);
  const { stdout: verdict } = await project.shell("cat verdict.md");

  expect(code).toBe(1);
  for (const text of [stdout, verdict]) {
    const [, section = ""] = /your overrides change\n([^]*?)\n\s*\n/.exec(text) ?? [text];
    expect(section.split("\n").map((line) => line.trim())).toEqual([
      'hybrid:helmValues.cert-manager: global.leaderElection.namespace replaces "cert-manager"',
      "hybrid:helmValues.cilium: bpf.masquerade replaces false",
      `hybrid:helmValues.cilium: ${lostItems}`,
      'hybrid:talosPatches.all[1]: cluster.network.podSubnets loses "10.244.0.0/16"',
    ]);
    expect(text).toMatch(/release 'cilium' envoy\S+: .*could not bind the ports 80 and 443/);
    expect(text).toMatch(/excludeAdvertisedNetworks: is patched on talos-pve-\S+, talos-pve-/);
    expect(text).toMatch(/node 'talos-pve-worker-0': .*which is no control plane/);
    expect(text).toContain(
      "hybrid:talosPatches.all[1].cluster.network.podSubnets, and use hybrid:network.podCidr",
    );
    expect(text).not.toMatch(/quiet|PERFMON|coreDNS\.disabled: |filters\.endpoints` of/);
  }
});

it("a preview of a deployed stack names only what is new, and refuses the deployed fault", async () => {
  const release = "b0135dea-machine";
  const { deployment } = JSON.parse(recordedText(release, "state.json")) as ExportedState;
  const bypass = { apiVersion: "v1alpha1", kind: "KubeSpanConfig", allowDownPeerBypass: false };
  const deployed = (resource: StateResource): StateResource => {
    const { type, inputs = {}, outputs = {} } = resource;
    if (type === resourceType.configurationApply) {
      const configPatches = [...(outputs["configPatches"] as string[]), JSON.stringify(bypass)];
      return { ...resource, outputs: { ...outputs, configPatches } };
    }
    if (type !== resourceType.release || inputs["name"] !== "cilium") return resource;
    const values = { values: fatal };
    return {
      ...resource,
      inputs: mergeValues(inputs, values),
      outputs: mergeValues(outputs, values),
    };
  };
  project = EngineProject.ofSources({});
  project.writeState("prod", { ...deployment, resources: deployment.resources.map(deployed) });
  project.writeStackFile(
    "prod",
    withSections(recordedText(release, "Pulumi.prod.yaml"), {
      helmValues: { cilium: { ...fatal, bpf: { masquerade: true } } },
      talosPatches: { all: [bypass, { cluster: { proxy: { disabled: false } } }] },
    }),
  );
  const { code, stdout } = await project.pulumi(
    ["preview", "--stack", "prod", "--policy-pack", path.join(root, "policies")],
    { PULUMI_CONFIG_PASSPHRASE: "recorded" },
  );

  expect([...new Set(stdout.match(/hybrid:(helmValues|talosPatches)\S*: .*/g))].toSorted()).toEqual(
    [
      "hybrid:helmValues.cilium: bpf.masquerade replaces false",
      "hybrid:talosPatches.all[1]: cluster.proxy.disabled replaces true",
    ],
  );
  expect(stdout).toContain(`{"rule":"${rule}","resource":"release 'cilium' envoy.`);
  expect(code).not.toBe(0);
});
