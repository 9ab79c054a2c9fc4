import { readFileSync } from "node:fs";
import { appsInState } from "../../platform/apps/components/deployedApps";
import type { AppSettings } from "../../platform/apps/section";
import { type Json, objectsAt, textAt } from "../../base/json";
import { dataWarnings, volumeProblems } from "../../platform/apps/deployed/changes";
import { completeAppIn } from "../../platform/apps/model/apps";
import { recordedFile } from "../support/recordedState";

const state = JSON.parse(readFileSync(recordedFile("3ec78f5-apps", "state.json"), "utf8")) as Json;
const resources = objectsAt(state, "deployment", "resources").map(
  (one) => [textAt(one, "urn"), one] as const,
);
const deployed = appsInState(Object.fromEntries(resources)).filter(({ name }) => name === "api");

const api = (changes: Partial<AppSettings>) =>
  completeAppIn(
    {},
    {
      name: "api",
      image: "a:1",
      site: "home",
      hostname: "api.example.org",
      secrets: { KEY: { generate: 32 } },
      volumes: { "/var/lib/api": 20 },
      ...changes,
    },
  );

describe("a deployed application with a volume and a generated secret", () => {
  it.each<[string, Partial<AppSettings>, readonly string[]]>([
    ["can stay as it is", {}, []],
    ["can grow", { volumes: { "/var/lib/api": 21 } }, []],
    ["cannot shrink", { volumes: { "/var/lib/api": 19 } }, ["apps[0].volumes"]],
    ["cannot take the volume to the other site", { site: "vps" }, ["apps[0].site"]],
    ["can move with a new volume", { site: "vps", volumes: { "/new": 10 } }, []],
  ])("%s", (_, changes, paths) => {
    const problems = volumeProblems(deployed, [{ path: "apps[0]", app: api(changes) }]);
    expect(problems.map(({ path }) => path)).toEqual(paths);
  });

  it("gets no warning for another image", () => {
    expect(dataWarnings(deployed, [api({ image: "a:2" })])).toEqual([]);
  });

  it("names what stays when it is removed", () => {
    const [warning] = dataWarnings(deployed, []);
    expect(warning).toMatch(/What stays: volumes var-lib-api \(20 GiB\)/);
    expect(warning).toContain("it gets the same generated secrets again");
  });

  it("warns that a new name starts empty", () => {
    expect(dataWarnings(deployed, [api({ name: "shop" })]).join()).toContain(
      "If 'shop' is its new name: it starts with empty volumes",
    );
  });

  it("warns that a new path starts empty", () => {
    expect(dataWarnings(deployed, [api({ volumes: { "/new": 20 } })]).join()).toMatch(
      /A new path starts empty.\s.*var-lib-api/,
    );
  });
});
