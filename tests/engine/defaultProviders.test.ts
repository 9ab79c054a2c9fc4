import { parseDocument } from "yaml";
import { provideSnapshot } from "../../cli/commands/preview/simulatedSnapshot";
import type { ExportedState } from "../../base/pulumi/state";
import { secretKeys } from "../../config/names/coreSecrets";
import { EngineProject } from "../support/engine";
import { recordedText } from "../support/recordedState";

/* With `auth` and the settings of `loadConfig()`, the HybridCluster of 0.8.0 used Pulumi's default providers. */

const program = `import { HybridCluster, loadConfig, PersistentAuth } from "hybrid";
const { settings, secrets: { sealingCertificate, sealingPrivateKey } } = loadConfig();
const { name } = settings.cluster;
const keys = { talosVersion: "v1.13", sealingCertificate, sealingPrivateKey, unsealKeyCount: 1 };
new HybridCluster(name, { settings, auth: new PersistentAuth(name + "-auth", keys) });`;

const release = "09aa349a";
const ofCluster = ["cluster", "network", "sites", "nodes", "certificates", ...secretKeys];
const isOfVendor = (urn: string): boolean => /[$:](hcloud|proxmoxve):[^$]*$/.test(urn);

/** The recorded stack file, without the sections of other components. */
function stackFile(): string {
  const file = parseDocument(recordedText(release, "Pulumi.prod.yaml"));
  const { config } = file.toJS() as { readonly config: object };
  for (const key of Object.keys(config)) {
    if (!ofCluster.includes(key.replace("hybrid:", ""))) file.deleteIn(["config", key]);
  }
  return file.toString();
}

/** The recorded state without protections. Its vendors have default providers, which read the environment. */
function deployment(): ExportedState["deployment"] {
  const text = recordedText(release, "state.json")
    .replaceAll("providers:hcloud::hetzner", "providers:hcloud::default")
    .replaceAll("providers:proxmoxve::home", "providers:proxmoxve::default");
  const state = (JSON.parse(text) as ExportedState).deployment;
  const resources = state.resources.map((resource) => {
    const isProvider = /providers:(hcloud|proxmoxve)$/.test(resource.type);
    const inputs = { version: resource.inputs?.["version"] };
    return { ...resource, protect: false, ...(isProvider && { inputs, outputs: inputs }) };
  });
  return { ...state, resources };
}

it("moves the servers and VMs of default providers to the cluster's own, and replaces none", async () => {
  const project = EngineProject.ofSources({ "index.ts": program });
  try {
    project.writeState("prod", deployment());
    project.writeStackFile("prod", stackFile());
    provideSnapshot(project.world, stackFile());
    const { code, stdout } = await project.pulumi(
      ["preview", "--stack", "prod", "--json", "--show-sames"],
      { PULUMI_CONFIG_PASSPHRASE: "recorded" },
    );
    const { steps, diagnostics = [] } = JSON.parse(stdout) as {
      readonly steps: readonly { op: string; urn: string; provider?: string }[];
      readonly diagnostics?: readonly { severity: string }[];
    };
    expect([code, diagnostics.filter(({ severity }) => severity === "error")]).toEqual([0, []]);
    const ofVendors = steps.filter(({ urn }) => urn.includes("HybridCluster$") && isOfVendor(urn));
    const machines = ofVendors.filter(({ urn }) => /:(Server|VmLegacy)::/.test(urn));
    expect(ofVendors.filter(({ op }) => !["same", "update"].includes(op))).toEqual([]);
    expect(
      machines.map(({ op, provider }) => `${op} ${provider?.split("::").at(-2) ?? ""}`).toSorted(),
    ).toEqual(["same hetzner", "same hetzner", "same home", "same home", "same home"]);
  } finally {
    project.dispose();
  }
});
