import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { parse, parseAllDocuments } from "yaml";
import { renderedFiles } from "../../cli/deploy/render/renderedFiles";
import {
  createFeatures,
  type EnabledFeatures,
} from "../../platform/plans/components/createFeatures";
import { featureType } from "../../config/deployed/state/features";
import type { PlannedFeature } from "../../config/model/plans/plan";
import { fixedSettingProblems, fixedSettingsOf } from "../../config/deployed/changes/fixedSettings";
import type { Settings } from "../../config/sections/settings";
import { record, type Recorded } from "../support/record";
import { settings } from "../support/settings";
import { DerivedKeys } from "../../components/shared/keys/derivedKeys";
import { directory, notes, type NotesSettings } from "./fixtures/notes";

const withFeatures = (features: readonly PlannedFeature[], helmValues = {}): Settings => ({
  ...settings(),
  helmValues,
  features,
});

async function create(
  stack: Settings,
  secrets: Readonly<Record<string, string>> = { notesToken: "a token" },
): Promise<Pick<EnabledFeatures, "outputs"> & { readonly resources: readonly Recorded[] }> {
  let outputs = {};
  const resources = await record((opts) => {
    const provider = new k8s.Provider("cluster");
    const vault = new k8s.core.v1.Namespace("vault", {}, opts);
    const entries = Object.entries(secrets).map(
      ([key, text]) => [key, pulumi.secret(text)] as const,
    );
    const seed = pulumi.secret("seed");
    const args = {
      settings: stack,
      secrets: { features: Object.fromEntries(entries) },
      seed,
      keys: new DerivedKeys(seed),
      directory,
    };
    ({ outputs } = createFeatures(args, { ...opts, provider, dependsOn: [vault] }));
  });
  return { outputs, resources: resources.slice(1) };
}

const named = (resources: readonly Recorded[], kind: string, name: string): Recorded | undefined =>
  resources.find((one) => one.type.endsWith(`:${kind}`) && one.name === `hybrid-notes-${name}`);

describe("the component of a feature", () => {
  let resources: readonly Recorded[];
  let outputs: EnabledFeatures["outputs"];
  beforeAll(async () => {
    const helmValues = { notes: { theme: "light", logs: null } };
    ({ resources, outputs } = await create(withFeatures([notes()], helmValues)));
  });

  it("creates each step of the plan after the one before it", () => {
    const short = (name: string): string => name.replace("hybrid-notes-", "");
    const steps = resources.map(({ type, name, dependsOn }) => [
      type.replace("kubernetes:", ""),
      short(name),
      dependsOn.map(short).join(" "),
    ]);
    expect(steps).toEqual([
      ["hybrid:feature:notes", "hybrid-notes", "vault"],
      ["core/v1:Namespace", "notes", "vault"],
      ["core/v1:Namespace", "notes-agents", "notes"],
      ["core/v1:ConfigMap", "generated", "notes-agents"],
      ["core/v1:Secret", "notes/login", "notes-agents"],
      ["core/v1:ServiceAccount", "notes/writer", "notes-agents generated notes/login"],
      ["helm.sh/v3:Release", "notes-crds", "notes/writer"],
      ["helm.sh/v3:Release", "notes", "notes-crds"],
      ["core/v1:PersistentVolumeClaim", "notes/data", "notes"],
      ["notes.example.org/v1:Archive", "old", "notes/data"],
      ["notes.example.org/v1:Book", "notes/new", "old"],
    ]);
  });

  it.each([
    ["notes", "baseline"],
    ["notes-agents", "restricted"],
  ])("gives the namespace %s the Pod Security Standard %s", (name, level) => {
    expect(named(resources, "Namespace", name)?.inputs).toMatchObject({
      metadata: { name, labels: { "pod-security.kubernetes.io/enforce": level } },
    });
  });

  it("merges helmValues into the release of their chart only", () => {
    const release = named(resources, "Release", "notes")?.inputs;
    expect(release).toMatchObject({ skipAwait: true, values: { theme: "light" } });
    expect(release).not.toHaveProperty("values.logs");
    const other = named(resources, "Release", "notes-crds")?.inputs;
    expect(other).toMatchObject({ skipAwait: false });
    expect(other).not.toHaveProperty("values.theme");
  });

  it("fills a Secret with the secret of the stack file", () => {
    expect(named(resources, "Secret", "notes/login")?.inputs["stringData"]).toEqual({
      [pulumi.runtime.specialSigKey]: pulumi.runtime.specialSecretSig,
      value: { password: "a token" },
    });
  });

  it("has the outputs of the plan and of component.ts", () => {
    expect(Object.keys(outputs["notes"] ?? {})).toEqual(["url", "generated"]);
  });

  it("rejects a Secret whose secret no feature declares", async () => {
    await expect(create(withFeatures([notes()]), {})).rejects.toThrow(
      "Secret notes/login: needs hybrid:notesToken, which no enabled feature declares",
    );
  });

  it("waits for the features that it needs, and has no output without values", async () => {
    const plain = (key: string, needs: readonly string[]) => ({ ...notes(), key, needs, plan: {} });
    const features = [plain("a", []), plain("b", []), plain("c", ["a"])];
    const created = await create(withFeatures(features));
    expect(created.resources.map(({ dependsOn }) => dependsOn)).toEqual([
      ["vault"],
      ["vault"],
      ["vault", "hybrid-a"],
    ]);
    expect(created.outputs).toEqual({});
  });
});

describe("the rendered files of a feature", () => {
  const files = renderedFiles(withFeatures([notes()], { notes: { theme: "light" } }));
  const textOf = (name: string): string => files.find((one) => one.name === name)?.text ?? "";

  it("have the values of each release, with helmValues", () => {
    // Helm reads YAML 1.1, in which a plain `on` is a boolean.
    const values: unknown = parse(textOf("notes/notes.yaml"), { version: "1.1" });
    expect(values).toMatchObject({ theme: "light", logs: "on" });
  });

  it("have the objects in their order, without Secrets", () => {
    const kinds = parseAllDocuments(textOf("notes/objects.yaml")).map((one) => one.get("kind"));
    expect(kinds.join(" ")).toBe(
      "Namespace Namespace ServiceAccount PersistentVolumeClaim Archive Book",
    );
  });
});

describe("a fixed setting of a running feature", () => {
  const fixedSettings = fixedSettingsOf(withFeatures([notes({ sizeGiB: 5, format: "text" })]));
  const running = [`urn:pulumi:prod::hybrid::${featureType("notes")}::hybrid-notes`];
  const problems = (own: NotesSettings, urns = running) =>
    fixedSettingProblems(withFeatures([notes(own)]), { fixedSettings, urns });

  it("cannot change", () => {
    expect(problems({ sizeGiB: 4, format: "html" })).toMatchObject([
      { path: "notes.sizeGiB" },
      {
        path: "notes.format",
        message:
          'the running cluster has "text", got "html"; notes are not converted.\n    to change it: start anew',
      },
    ]);
  });

  it("can grow where the plan allows it", () => {
    expect(problems({ sizeGiB: 6, format: "text" })).toEqual([]);
  });

  it("can change once the state no longer has the feature", () => {
    expect(problems({ sizeGiB: 4, format: "html" }, [])).toEqual([]);
  });
});
