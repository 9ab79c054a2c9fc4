import type * as pulumi from "@pulumi/pulumi";
import { App } from "../../platform/apps/components/app";
import { textsInState } from "../../platform/apps/components/deployedApps";
import {
  dollarWarnings,
  escapeDollars,
  textsOfPod,
} from "../../platform/apps/components/expansion";
import { guardApps } from "../../platform/apps/components/guard";
import type { AppSettings } from "../../platform/apps/section";
import { type JsonObject, objectAt, objectsAt } from "../../base/json";
import { completeAppIn } from "../../platform/apps/model/apps";
import { validate } from "../../platform/settings/validate";
import { expandVariables } from "../support/expansion";
import fc from "../support/properties";
import { record } from "../support/record";
import { settingsInput, settings as settingsWith } from "../support/settings";

const base = { name: "a", image: "a:1", site: "home" } as const;
const defined = new Map([["PASSWORD", "secret"]]);

/** An application with the text at each place that Kubernetes expands. */
function appWith(text: string): AppSettings {
  const fields = { command: [text], args: [text], env: { PASSWORD: "secret", VALUE: text } };
  const sidecar = { name: "b", image: "b:1", memoryMiB: 64, ...fields };
  return { ...base, ...fields, containers: [sidecar] };
}

async function deployedPod(app: AppSettings): Promise<JsonObject> {
  const settings = settingsWith({ apps: [app] });
  const recorded = await record((opts) => {
    new App("a", { app, settings }, opts);
    guardApps(settings);
  });
  const deployment = recorded.find(({ type }) => type.endsWith(":Deployment"));
  return objectAt(deployment?.inputs as JsonObject, "spec", "template", "spec");
}

const warn = jest.spyOn(jest.requireActual<typeof pulumi.log>("@pulumi/pulumi/log"), "warn");
beforeEach(() => warn.mockReset().mockResolvedValue());

describe("variables, commands and arguments", () => {
  it.each([
    ["pa$$word", "pa$$word", false],
    ["kill $$; echo $$$ $HOME $(date) 5$", "kill $$; echo $$$ $HOME $(date) 5$", false],
    ["db://a:$(PASSWORD)@db/$$", "db://a:secret@db/$$", false],
    ["$$(PASSWORD)", "$(PASSWORD)", false],
    ["$$(date)", "$(date)", true],
    ["pa$$$$word", "pa$$word", true],
  ])("give %s to each container as %s; warning: %s", async (text, received, warns) => {
    const texts = textsOfPod(await deployedPod(appWith(text)))
      .filter(({ path }) => path !== "env.PASSWORD")
      .map((one) => expandVariables(one.text, defined));
    expect(texts).toEqual(Array.from({ length: 6 }, () => received));
    expect(warn).toHaveBeenCalledTimes(warns ? 6 : 0);
  });

  const texts = fc.string({ unit: fc.constantFrom("$", "$", "$", "(", ")", "x", "é") });

  it("reach the container as typed, or get a warning", async () => {
    await fc.assert(
      fc.property(texts, (text) => {
        const warnings = dollarWarnings(completeAppIn({}, { ...base, env: { VALUE: text } }), []);
        expect(expandVariables(escapeDollars(text), defined) === text).toBe(warnings.length === 0);
      }),
    );
  });

  it("keep their text in the pod if they escape each '$$' and '$('", async () => {
    await fc.assert(
      fc.property(texts, (literal) => {
        const text = literal.replaceAll(/\$\$|\$\(/g, (one) => (one === "$$" ? "$$$$" : "$$("));
        expect(escapeDollars(text)).toBe(text);
      }),
    );
  });
});

describe("a reference in a variable", () => {
  it("follows the variables and secrets that it refers to", async () => {
    const env = { A: "db://$(HOST):$(KEY)", B: "$$(KEY)", HOST: "db" };
    const pod = await deployedPod({ ...base, env, secrets: { KEY: { generate: 32 } } });
    const names = objectsAt(objectsAt(pod, "containers")[0], "env").map(({ name }) => name);
    expect(names).toEqual(["HOST", "KEY", "A", "B"]);
    expect(warn).not.toHaveBeenCalled();
  });

  it("keeps the order of a list in the stack file", () => {
    const { apps } = validate(
      settingsInput({ apps: [{ ...base, env: ["HOST=db", "DSN=db://$(HOST)"] }] }),
    ).settings ?? { apps: [] };
    expect(Object.keys(apps[0]?.env ?? {})).toEqual(["HOST", "DSN"]);
  });
});

describe("a deployed application with '$$' in a variable", () => {
  const app = completeAppIn({}, { ...base, env: { D: "pa$$word" } });
  const warningsFor = (type: string, value: string): readonly string[] => {
    const spec = {
      template: { spec: { containers: [{ name: "a", env: [{ name: "D", value }] }] } },
    };
    const outputs = {
      metadata: { namespace: "a" },
      spec: type.endsWith("CronJob") ? { jobTemplate: { spec } } : spec,
    };
    const state = { [`urn:pulumi:s::p::hybrid:app:App$kubernetes:${type}::a`]: { outputs } };
    return dollarWarnings(app, textsInState(state, "a"));
  };

  it.each(["apps/v1:Deployment", "batch/v1:CronJob"])(
    "gets a warning without the value until its %s is updated",
    (type) => {
      expect(warningsFor(type, "pa$$word")).toEqual([
        "Application 'a', env.D: '$$' will reach the container as '$$', but the deployed container gets '$'. Fix: write '$' if the application needs the deployed value",
      ]);
      expect(warningsFor(type, "pa$$$$word")).toEqual([]);
    },
  );
});
