import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { parse, stringify } from "yaml";
import { z } from "zod";
import { type CheckContext, ok, problem } from "../../../cli/health/checks/check";
import { secretsSetWith } from "../../../cli/health/doctor/secretsSet";
import { ConfigError } from "../../../config/problems/configError";
import type { Feature, Features } from "../../../platform/plans/feature";
import { unlistedFeature } from "../../../platform/plans/unlisted";
import { loadConfig } from "../../../platform/stackFile/load";
import type { Settings } from "../../../config/sections/settings";
import { secretKeys } from "../../../config/names/coreSecrets";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { dummyStackFile, secretsInClear } from "../../../simulation/engine/dummyStack";
import { ledger, madeUpFeatures, wiki } from "../../support/madeUpFeatures";
import { settingsInput } from "../../support/settings";

const both = "ledger: {}\nwiki: { hostname: wiki.example.org }";

/** A stack file that begins with the given sections, so that their first line is line 2. */
const stackFile = (sections: string): string =>
  `config:\n${`${sections}\n${stringify(settingsInput())}`.replaceAll(/^(?=.)/gm, "  ")}`;

function read(
  sections: string,
  list: Features = madeUpFeatures,
): { settings?: Settings; error: string; warnings: string } {
  const warnings: string[] = [];
  const warn = (text: string): void => void warnings.push(text);
  try {
    const settings = parseSettings(stackFile(sections), "prod", warn, undefined, list);
    return { settings, error: "", warnings: warnings.join("\n") };
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    return { error: error.message, warnings: warnings.join("\n") };
  }
}

describe("the settings", () => {
  it("are those of the core if no feature is on", () => {
    expect(read("").settings).toStrictEqual(parseSettings(stackFile("")));
    expect(read("").settings).not.toHaveProperty("features");
  });

  it("have the plan of each enabled feature after those that it needs, and no other new key", () => {
    const { features: planned, ...core } = read(both).settings ?? {};
    expect(core).toStrictEqual(read("").settings);
    expect(planned).toMatchObject([
      { key: "ledger", own: { sizeGiB: 10 }, plan: { namespaces: ["ledger"] } },
      { key: "wiki", needs: ["ledger"], plan: { hostnames: ["wiki.example.org"] } },
    ]);
  });

  it("serialize to the same text each time", () => {
    expect(JSON.stringify(read(both).settings)).toBe(JSON.stringify(read(both).settings));
  });

  it.each(["ledger: { sizeGiB: 20Gi }", `hybrid:ledger: '{"sizeGiB": "20"}'`])(
    "have the clean form of %s",
    (section) => {
      expect(read(section).settings?.features?.[0]?.own).toMatchObject({ sizeGiB: 20 });
    },
  );

  it.each([
    ["true", ["ledger"]],
    ["false", undefined],
  ])("of an application with 'ledger: %s' have the features %j", (value, keys) => {
    const app = `{ name: blog, image: "ghcr.io/me/blog:1.0.0", site: home, ledger: ${value} }`;
    const { settings, error } = read(`apps: [${app}]`);
    expect(error).toBe("");
    expect(settings?.features?.map(({ key }) => key)).toEqual(keys);
  });
});

describe("a faulty section", () => {
  it.each([
    ["ledgr: {}", /did you mean "ledger"\?\n.* line 2 /],
    ["ledger:\n  sizeGib: 7", /hybrid:ledger.sizeGib: .* "sizeGiB"\?\n.* line 3 /],
    ["ledgr: { sizeGiB: 3 }", /2 problems[^]*expected at least 5 for the journal, got 3/],
    ["hybird:ledger: { sizeGiB: 7 }", /expected the prefix "hybrid:", got "hybird:"/],
    ["ledger: true", /set hybrid:ledger to \{}/],
    ["ledger: { release: 1.10 }", /hybrid:ledger.release: .*1\.10[^]*line 2 /],
    ["ledger: { sizeGiB: 0 }", /1 problem[^]*set hybrid:ledger.sizeGiB to 5$/],
    ["ledger: { sizeGiB: 3, isExternal: maybe }", /2 problems[^]*isExternal[^]*for the journal/],
    ["ledger: { release: { secure: v1:x } }", /ledger.release: .* not decrypted/],
    ["features: []", /hybrid:features: unknown key/],
    [
      "wiki: { hostname: wiki.example.org }",
      /hybrid:ledger: is missing, expected this section because of hybrid:wiki\n.* hybrid:ledger: \{\}$/,
    ],
    ["ledgr: {}\nwiki: { hostname: wiki.example.org }", /1 problem:\n.*did you mean "ledger"/],
    [
      'ledger: {}\napps: [{ name: ledger, image: "ghcr.io/me/a:1.0.0", site: home }]',
      /hybrid:apps\[0\].name: /,
    ],
  ])("%j is reported", (section, message) => {
    expect(read(section).error).toMatch(message);
  });

  it("is checked while the core is invalid", () => {
    const input = { ...settingsInput({ certificates: { email: "x" } }), ledger: { sizeGiB: 3 } };
    const { problems } = validate(input, madeUpFeatures);
    expect(problems.map(({ path }) => path)).toEqual(["certificates.email", "ledger.sizeGiB"]);
  });

  it("without a value gets a warning with a section that enables the feature", () => {
    const { settings, warnings } = read("ledger:\nwiki:");
    expect(settings).not.toHaveProperty("features");
    expect(warnings).toMatch(/hybrid:ledger: is empty.*\n.* line 2 .*write hybrid:ledger: \{\}/);
    expect(warnings).toContain('write hybrid:wiki: {"hostname":"wiki.example.org"}');
  });
});

describe("a faulty feature", () => {
  const throwing: Feature = {
    ...ledger,
    plan: () => {
      throw new Error("no plan");
    },
  };

  it("fails with the error of its plan only if the stack file is valid", () => {
    expect(() => read("ledger: {}", { ledger: throwing })).toThrow("no plan");
    const patch = "talosPatches: { nobody: [{ machine: {} }] }";
    expect(read(`ledger: {}\n${patch}`, { ledger: throwing }).error).toContain("nobody");
  });

  it.each<[string, Features]>([
    ['got "vault" twice', { vault: ledger }],
    ['got "ledgerKey" twice', { ledger, other: ledger }],
    ['got "image" twice', { ledger: { ...ledger, appKeys: { image: z.string() } } }],
    ['expected the feature "Ledger"', { wiki }],
  ])("is rejected with: %s", (message, list) => {
    expect(() => read("", list)).toThrow(message);
  });
});

describe("helmValues of a feature's chart", () => {
  const values = "helmValues: { ledger: { podLabels: { a: b } } }";

  it("are accepted while the chart is installed", () => {
    const { settings, warnings } = read(`ledger: {}\n${values}`);
    expect(settings?.helmValues).toEqual({ ledger: { podLabels: { a: "b" } } });
    expect(warnings).toBe("");
  });

  it("are checked against the chart's entry", () => {
    const wrong = "helmValues: { ledger: { reloader: { deployment: { resources: 1 } } } }";
    expect(read(`ledger: {}\n${wrong}`).error).toContain("deployment.resources: expected a map");
  });

  it.each([
    ["", "has no effect without hybrid:ledger"],
    ["ledger: { isExternal: true }", "hybrid:ledger does not install this chart"],
  ])("get a warning with %j", (section, message) => {
    expect(read(`${section}\n${values}`)).toMatchObject({
      error: "",
      warnings: expect.stringContaining(message) as string,
    });
  });
});

describe("the secrets of a feature", () => {
  let warnings: string[] = [];
  beforeEach(() => {
    warnings = [];
    jest
      .spyOn(jest.requireActual<typeof pulumi.log>("@pulumi/pulumi/log"), "warn")
      .mockImplementation((text) => Promise.resolve(void warnings.push(text)));
  });
  afterEach(() => jest.restoreAllMocks());

  function load(sections: string, secrets: readonly string[], list?: Features) {
    const keys = [...secretKeys, ...secrets].map((key) => `hybrid:${key}`);
    const all = Object.entries({ ...settingsInput(), ...(parse(sections) as object) });
    const config = Object.fromEntries([
      ...all.map(([key, value]) => [`hybrid:${key}`, JSON.stringify(value)] as const),
      ...keys.map((key) => [key, "hunter2"] as const),
    ]);
    pulumi.runtime.setAllConfig(config, keys);
    return loadConfig(undefined, list);
  }

  it("are secret Outputs, if its section needs them", async () => {
    const { features: loaded } = load(both, ["wikiToken", "ledgerKey"], madeUpFeatures).secrets;
    expect(Object.keys(loaded)).toEqual(["wikiToken"]);
    await expect(pulumi.isSecret(loaded["wikiToken"] ?? pulumi.output(""))).resolves.toBe(true);
    expect(load("{}", ["wikiToken"], madeUpFeatures).secrets.features).toEqual({});
  });

  it("get a warning if they are set, and its section does not use them", () => {
    load("ledger: { isExternal: true }", ["ledgerKey"], madeUpFeatures);
    expect(warnings.join()).not.toContain("ledgerKey");
    load("ledger: {}", ["ledgerKey"], madeUpFeatures);
    expect(warnings.join()).toMatch(/hybrid:ledgerKey: has no effect.*ledger\.isExternal/);
  });

  it("are reported with their commands beside the problems of the section", () => {
    expect(() => load("ledger: { isExternal: true, sizeGiB: x }", [], madeUpFeatures)).toThrow(
      /ledger.sizeGiB[^]*hybrid secret set ledgerKey --from-file ledger.key --stack stack/,
    );
  });

  it("are one problem with their section in a program without the list", () => {
    expect(() => load("gitops: {}", ["gitopsToken"])).toThrow(
      /1 problem:\n +hybrid:gitops: belongs to the feature gitops[^]*hybridStack/,
    );
  });

  it("get a hint if they are misspelt", () => {
    expect(() => load(both, ["wikiTokn"], madeUpFeatures)).toThrow(
      /1 problem:\n.*did you mean "wikiToken"/,
    );
  });

  it("are rejected in clear, also while the feature is off", () => {
    const { error } = read("wikiToken: hunter2");
    expect(error).toContain("hybrid:wikiToken: expected an encrypted value");
    expect(error).not.toContain("hunter2");
    expect(secretsInClear(stackFile("wikiToken: a"), madeUpFeatures)).toEqual(["hybrid:wikiToken"]);
    expect(read("wikiToken: { secure: v1:x }").error).toBe("");
  });

  it("have dummies in an offline run, if they are needed", () => {
    const dummies = (sections: string): unknown =>
      dummyStackFile(stackFile(sections), undefined, madeUpFeatures).match(/\w+(rKey|iToken): .*/g);
    expect(
      dummies(`${both.replace("{}", "{ isExternal: true }")}\nledgerKey: { secure: v1:x }`),
    ).toEqual(expect.arrayContaining(["ledgerKey: a-dummy-key", "wikiToken: dummy"]));
    expect(dummies("ledger: {}")).not.toContainEqual(expect.stringMatching(/^(ledger|wiki)/));
  });

  it("are checked by the doctor", async () => {
    const { settings } = read(both.replace("{}", "{ isExternal: true }"));
    const secrets = (): Promise<object> => Promise.resolve({ ledgerKey: "a" });
    const state = { outputs: (): Promise<object> => Promise.resolve({}) };
    const context = { settings, stack: "prod", secrets, state } as unknown as CheckContext;
    expect((await secretsSetWith(madeUpFeatures).run(context)).slice(-2)).toEqual([
      ok("ledgerKey", "is set"),
      problem("wikiToken", "is not set", "hybrid secret set wikiToken --stack prod"),
    ]);
  });
});

describe("without the list of features", () => {
  it("each section and secret of a feature asks for the current index.ts", () => {
    const keys = Object.entries(features).flatMap(([key, { secrets = [] }]) => [
      key,
      ...secrets.map((secret) => secret.key),
    ]);
    const { problems } = validate({
      ...settingsInput(),
      ...Object.fromEntries(keys.map((key) => [key, {}])),
    });
    expect(
      problems.filter(({ fix }) => fix.includes("hybridStack()")).map(({ path }) => path),
    ).toEqual(keys);
  });

  it("a key belongs to the folder that it names or begins with", () => {
    const directory = mkdtempSync(path.join(tmpdir(), "hybrid-features-"));
    try {
      mkdirSync(path.join(directory, "wiki"));
      const keys = ["wiki", "wikiToken", "wikipedia", "ledger"];
      expect(keys.filter((key) => unlistedFeature(key, directory))).toEqual(["wiki", "wikiToken"]);
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});
