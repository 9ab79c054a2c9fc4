import { generateKeyPairSync } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { rootCertificates } from "node:tls";
import * as pulumi from "@pulumi/pulumi";
import { renderedFiles } from "../../../cli/deploy/render/renderedFiles";
import { withFilesBeside } from "../../../config/file/filesBeside";
import { type Json, objectAt, objectsAt, textAt } from "../../../base/json";
import {
  fixedSettingsOf,
  fixedSettingWarnings,
} from "../../../config/deployed/changes/fixedSettings";
import { installedPods } from "../../../config/model/cluster/memory";
import type { Settings } from "../../../config/sections/settings";
import { requiredSecrets } from "../../../config/model/cluster/neededSecrets";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { packViolations } from "../../features/packViolations";
import { exampleInput } from "../../support/examples";
import { recordStack, type Sections } from "../../support/featureExamples";
import type { Request } from "../../support/recordProgram";

const url = "https://bao.example.org:8200";
const [ca = ""] = rootCertificates;
const shop = {
  name: "shop",
  image: "ghcr.io/me/shop:1.0.0",
  site: "home",
  user: 1_000,
  secrets: { MAIL: { vault: "mail" } },
  secretFiles: { "/run/secrets/stripe": { vault: "stripe" } },
};
const login = { provider: { issuer: "https://sso.example.net/realms/main" } };

const stack = (vault: object, more: Sections = {}, example = "hybrid"): Sections => ({
  ...exampleInput(example),
  vault,
  ...more,
});
const problemsOf = (sections: Sections): readonly string[] =>
  validate(sections, features)
    .problems.filter(({ isWarning }) => !isWarning)
    .map((one) => `${one.path}: ${one.message}`);
function settingsOf(sections: Sections): Settings {
  const { settings } = validate(sections, features);
  if (settings === undefined) throw new Error(problemsOf(sections).join("\n"));
  return settings;
}

function recorded(sections: Sections) {
  let requests: readonly Request[] = [];
  beforeAll(async () => {
    ({ requests } = await recordStack(sections, features));
  });
  const all = (kind: string, namespace?: string): readonly Json[] =>
    requests
      .filter((one) => one.kind === "inputs" && one.type.endsWith(`:${kind}`))
      .map(({ properties }) => properties as Json)
      .filter((one) => [undefined, textAt(one, "metadata", "namespace")].includes(namespace));
  it("passes the policy pack", async () => {
    expect(await packViolations(sections, requests)).toEqual([]);
  });
  const provider = () => objectAt(all("DaemonSet", "vault")[0], "spec", "template");
  return { all, provider, requests: () => requests };
}

describe("an application with secretFiles", () => {
  const { all, provider } = recorded(stack({ csi: true }, { apps: [shop] }));

  it("mounts each file from the class that names its key", () => {
    const pod = objectAt(all("Deployment", "shop")[0], "spec", "template", "spec");
    const [mount] = objectsAt(objectsAt(pod, "containers")[0], "volumeMounts");
    const volume = objectsAt(pod, "volumes").find(({ name }) => name === mount?.["name"]);
    const [source] = all("SecretProviderClass", "shop");
    expect(mount).toMatchObject({ mountPath: "/run/secrets/stripe", readOnly: true });
    expect(textAt(volume, "csi", "volumeAttributes", "secretProviderClass")).toBe(
      textAt(source, "metadata", "name") || "missing",
    );
    expect(JSON.parse(textAt(source, "spec", "parameters", "objects"))).toEqual([
      { objectName: mount?.["subPath"], secretPath: "services/data/shop", secretKey: "stripe" },
    ]);
  });

  it("gets only the keys of its variables in a Secret", () => {
    const spec = objectAt(all("ExternalSecret", "shop")[0], "spec");
    expect([spec["dataFrom"], spec["data"]]).toEqual([
      undefined,
      [{ secretKey: "mail", remoteRef: { key: "shop", property: "mail" } }],
    ]);
  });

  it("has a provider that Vault admits, and that gets no key of Vault", () => {
    const members = all("NetworkPolicy", "vault").flatMap((one) =>
      objectsAt(one, "spec", "ingress"),
    );
    const [clients] = objectsAt(members.at(-1), "from");
    expect(objectAt(provider(), "metadata", "labels")).toMatchObject(
      objectAt(clients, "podSelector", "matchLabels"),
    );
    expect(objectsAt(provider(), "spec", "volumes").at(-1)?.["secret"]).toEqual({
      secretName: "openbao-tls",
      items: [{ key: "ca.crt", path: "ca.crt" }],
    });
  });

  it.each([
    [{}, shop, /^apps\[0\].secretFiles: needs the Secrets Store CSI driver/],
    [{ csi: true }, { ...shop, secrets: { A: { vault: "stripe" } } }, /would copy it to etcd/],
    [{ csi: true }, { ...shop, files: { "/run/secrets/stripe": "" } }, /which is also a file/],
    [
      { csi: true },
      { ...shop, secretFiles: { "/a": { vault: "b/c" } } },
      /a key of the application's/,
    ],
  ])("is refused (%#)", (vault, app, message) => {
    expect(problemsOf(stack(vault, { apps: [app] }))).toEqual([expect.stringMatching(message)]);
  });
});

describe("a stack with an external OpenBao", () => {
  const vault = { csi: true, external: { url: `${url}/`, ca, mount: "cluster" } };
  const nodes = (exampleInput("home")["nodes"] as object[]).map((node) => ({
    ...node,
    localPathGiB: 0,
  }));
  const sections = stack(vault, { nodes, apps: [shop], login }, "home");
  const { all, provider, requests } = recorded(sections);

  it("has no server and no job, and keeps the namespace with former volumes", () => {
    expect(all("Release").map((one) => textAt(one, "name"))).not.toContain("openbao");
    expect([...all("Job", "vault"), ...all("Secret", "vault")]).toEqual([]);
    expect(all("Namespace").map((one) => textAt(one, "metadata", "name"))).toContain("vault");
    const settings = settingsOf(sections);
    expect(installedPods(settings).map(({ name }) => name)).not.toContain("Vault");
    expect(renderedFiles(settings).map(({ name }) => name)).not.toContain("platform/vault.yaml");
  });

  it("sends stores and provider there, and does not wait for its configuration", () => {
    const name = `hybrid-${settingsOf(sections).cluster.name}`;
    const stores = all("ClusterSecretStore");
    const server = { server: url, path: "cluster", auth: { jwt: { path: name } } };
    expect(stores).toMatchObject([0, 1].map(() => ({ spec: { provider: { vault: server } } })));
    expect(JSON.stringify(stores)).not.toContain("waitFor");
    const roots = atob(textAt(stores[0], "spec", "provider", "vault", "caBundle"));
    expect(roots).toContain(ca.split("\n")[1]?.slice(0, 64));
    expect(all("ConfigMap", "vault")).toMatchObject([{ data: { "ca.crt": roots } }]);
    expect(objectsAt(provider(), "spec", "containers")[0]?.["args"]).toEqual(
      expect.arrayContaining([`--openbao-addr=${url}`, `--openbao-mount=${name}`]),
    );
    expect(JSON.stringify(all("SecretProviderClass"))).toContain("cluster/data/shop");
  });

  it("has the script as an output in clear, with the public key only", () => {
    const outputs = requests().find(
      ({ type, kind }) => type === "pulumi:pulumi:Stack" && kind === "outputs",
    );
    const script = outputs?.properties["vaultSetup"];
    expect(pulumi.runtime.isRpcSecret(script)).toBe(false);
    expect(JSON.stringify(script).match(/BEGIN [A-Z ]*KEY/g)).toEqual(["BEGIN PUBLIC KEY"]);
  });

  it("needs no secret of a seal, and no unseal method for the flavor vault", () => {
    const unseal = { by: "transit", address: url, keyName: "key" };
    expect(requiredSecrets(settingsOf(stack({ external: { url }, unseal }))).vault).toEqual([]);
    expect(problemsOf(stack({ external: { url }, flavor: "vault" }))).toEqual([]);
  });

  it("needs local volumes only for a database", () => {
    expect(problemsOf({ ...sections, postgres: {} }).join()).toMatch(/databases store their data/);
    expect(problemsOf({ ...sections, vault: { csi: true } }).join()).toMatch(
      /Vault stores its data/,
    );
  });

  it("reads its roots from a file beside the stack file", () => {
    const directory = mkdtempSync(path.join(tmpdir(), "roots-"));
    writeFileSync(path.join(directory, "bao.pem"), ca);
    const read = withFilesBeside(directory, stack({ external: { url, caFile: "bao.pem" } }));
    rmSync(directory, { recursive: true });
    expect(settingsOf(read.sections).vault.external?.ca).toBe(ca);
  });

  const lan = { url: "https://10.2.0.9:8200" };
  const { privateKey } = generateKeyPairSync("ed25519");
  const key = privateKey.export({ type: "pkcs8", format: "pem" });
  const oidc = { issuer: url, clientId: "vault", groups: { admin: ["owners"] } };
  it.each([
    ["hybrid", { external: lan }, /url: expected a server that the VPS reach/],
    ["entry", { external: lan, csi: true }, /url: expected a server that the VPS reach/],
    ["entry", { external: lan }, undefined],
    ["home", { external: lan, csi: true }, undefined],
    ["home", { external: { url: "https://[::1]:8200" } }, /that is the pod itself/],
    ["home", { external: { url: `${url}/ui/vault` } }, /a URL without a path/],
    ["home", { external: { url: "https://me:word@bao.example.org" } }, /without user, password/],
    ["home", { external: { url, ca: key } }, /^vault.external.ca: .* got a private key$/],
    ["home", { external: { url }, oidc }, /^vault.oidc: expected none/],
    [
      "home",
      { external: { url }, snapshots: { bucket: "backups", endpoint: url } },
      /cannot back up/,
    ],
  ])("is judged in the example %s (%#)", (example, section, message) => {
    expect(problemsOf(stack(section, {}, example))).toEqual(
      message ? [expect.stringMatching(message)] : [],
    );
  });

  it("warns when the cluster leaves it or its mount", () => {
    const running = { external: { url } };
    const deployed = { fixedSettings: fixedSettingsOf(settingsOf(stack(running))), urns: [] };
    const warnings = [running, { external: { url, mount: "other" } }, {}].map((next) =>
      fixedSettingWarnings(settingsOf(stack(next)), deployed),
    );
    expect(warnings).toEqual([
      [],
      [expect.stringMatching(/mount: changes from "services" to "other". The secrets stay/)],
      [expect.stringContaining("to the cluster's own Vault. The secrets stay")],
    ]);
  });
});
