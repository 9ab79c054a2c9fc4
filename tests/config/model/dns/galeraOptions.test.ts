import fc from "../../../support/properties";
import {
  galeraProviderOptions,
  type GaleraOptions,
  galeraProblems,
} from "../../../../config/model/dns/galeraOptions";

const defaults: GaleraOptions = {
  keepaliveSeconds: 1,
  suspectSeconds: 15,
  inactiveSeconds: 30,
  installSeconds: 30,
  gcacheMiB: 256,
  flowControlLimit: 128,
};

describe("galeraProviderOptions", () => {
  it("converts all settings", () => {
    expect(galeraProviderOptions(defaults)).toEqual({
      "evs.keepalive_period": "PT1S",
      "evs.suspect_timeout": "PT15S",
      "evs.inactive_timeout": "PT30S",
      "evs.install_timeout": "PT30S",
      "gcache.size": "256M",
      "gcache.recover": "yes",
      "gcs.fc_limit": "128",
      "pc.recovery": "true",
    });
  });

  it("omits the addresses that mariadb-operator sets", () => {
    const names = Object.keys(galeraProviderOptions(defaults));
    expect(names.filter((name) => /^(ist|gmcast|socket)\./.test(name))).toEqual([]);
  });

  it("formats fractions of a second as ISO 8601 durations", async () => {
    const seconds = fc.integer({ min: 1, max: 6_000 }).map((tenths) => tenths / 10);
    await fc.assert(
      fc.property(seconds, (suspectSeconds) => {
        const options = galeraProviderOptions({ ...defaults, suspectSeconds });
        expect(options["evs.suspect_timeout"]).toMatch(/^PT\d+(\.\d+)?S$/);
      }),
    );
  });
});

describe("galeraProblems", () => {
  it("accepts the defaults", () => {
    expect(galeraProblems(defaults)).toEqual([]);
  });

  it.each<[keyof GaleraOptions, Partial<GaleraOptions>]>([
    ["suspectSeconds", { suspectSeconds: 2.9 }],
    ["inactiveSeconds", { inactiveSeconds: 15 }],
    ["installSeconds", { installSeconds: 29 }],
  ])("rejects a too small %s", (setting, change) => {
    const problems = galeraProblems({ ...defaults, ...change });
    expect(problems.map((problem) => problem.setting)).toEqual([setting]);
    expect(problems[0]?.message).toContain(`got ${String(change[setting])}`);
  });

  it("returns all problems", () => {
    const invalid = { ...defaults, keepaliveSeconds: 60, inactiveSeconds: 10, installSeconds: 5 };
    expect(galeraProblems(invalid)).toHaveLength(3);
  });
});
