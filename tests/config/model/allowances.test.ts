import { parse } from "yaml";
import { completeAppsOf } from "../../../platform/apps/checks/appEntries";
import { keptClaimProblems } from "../../../platform/apps/deployed/keptClaims";
import { allowanceQuota, allowancesIn } from "../../../config/model/storage/allowanceQuota";
import { allowancesOf } from "../../../platform/apps/model/allowances";
import {
  type Allowance,
  allowanceLines,
  hetznerClassesOf,
  limitedClassesOf,
  missingRooms,
} from "../../../config/model/storage/allowances";
import type { Settings } from "../../../config/sections/settings";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { exampleInput } from "../../support/examples";

const storageClass = "hcloud-volumes";

const validated = (sections: object, example = "hybrid") =>
  validate({ ...exampleInput(example), apps: [], ...sections }, features);

function settingsWith(sections: object, example?: string): Settings {
  const { settings, problems } = validated(sections, example);
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  return settings;
}

const app = (name: string, site: string, volumes: object) => ({
  name,
  image: "example.org/app:1.0.0",
  site,
  user: 1000,
  volumes,
});

const wiki: Allowance = {
  namespace: "wiki",
  storageClass,
  count: 2,
  totalGiB: 12,
  sizesGiB: [10, 2],
  source: "application",
  owner: "wiki",
};

const stated = (namespace: string, count: number, totalGiB: number): Allowance => ({
  namespace,
  storageClass,
  count,
  totalGiB,
  source: "stated",
  owner: namespace,
});

describe("the allowances of a stack", () => {
  it("has the exact claims of an application on a VPS, and nothing for one at home", () => {
    const apps = [app("wiki", "vps", { "/a": 10, "/b": 2 }), app("photos", "home", { "/a": 500 })];
    expect(allowancesOf(settingsWith({ apps }))).toEqual([wiki]);
  });

  it("has the claims of a feature's chart, with the sizes of helmValues", () => {
    const harbor = { hostname: "harbor.example.org", site: "vps", sizeGiB: 15, scanner: true };
    const persistence = { persistentVolumeClaim: { trivy: { size: "12Gi" } } };
    const settings = settingsWith({ harbor, helmValues: { harbor: { persistence } } });
    expect(allowancesOf(settings)).toMatchObject([
      { namespace: "harbor", source: "feature", count: 3, totalGiB: 37, sizesGiB: [15, 10, 12] },
    ]);
  });

  it("has the claims among a feature's objects", () => {
    const settings = settingsWith({ buckets: { site: "vps", sizeGiB: 30 } });
    expect(allowancesOf(settings)).toMatchObject([{ owner: "buckets", sizesGiB: [30] }]);
  });

  it("gives a tenant on a VPS one claim for each 10 GiB, and at most five", () => {
    const tenants = [
      { name: "alice", site: "vps" },
      { name: "bob", site: "vps", storageGiB: 200 },
      { name: "carol", site: "vps", storageGiB: 0 },
      { name: "dave", site: "home" },
    ].map((tenant) => ({ ...tenant, memoryGiB: 0.25 }));
    expect(allowancesOf(settingsWith({ tenants }))).toMatchObject([
      { namespace: "tenant-alice", source: "tenant", count: 2, totalGiB: 20 },
      { namespace: "tenant-bob", source: "tenant", count: 5, totalGiB: 200 },
    ]);
  });

  it("takes the classes from the key and from the driver's chart", () => {
    const settings = settingsWith({
      hetznerVolumes: { "team/hcloud-xfs": { count: 1, totalGiB: 10 } },
      helmValues: { "hcloud-csi": { storageClasses: [{ name: storageClass }, { name: "brief" }] } },
    });
    expect(hetznerClassesOf(settings)).toEqual([storageClass, "brief", "hcloud-xfs"]);
    expect(allowancesOf(settings)).toMatchObject([
      { namespace: "team", storageClass: "hcloud-xfs" },
    ]);
  });

  it("demands no quota for a class whose name can be the end of a class at home", () => {
    const settings = settingsWith({
      hetznerVolumes: { "team/volumes": { count: 1, totalGiB: 10 } },
      helmValues: { "hcloud-csi": { storageClasses: [{ name: "fast" }, { name: "hcloud-xfs" }] } },
    });
    expect(limitedClassesOf(settings)).toEqual([storageClass, "hcloud-xfs"]);
  });

  it("has nothing without Hetzner, and warns of the key", () => {
    const sections = { hetznerVolumes: { team: { count: 1, totalGiB: 10 } } };
    const settings = settingsWith(sections, "home");
    expect([allowancesOf(settings), hetznerClassesOf(settings)]).toEqual([[], []]);
    expect(JSON.stringify(validated(sections, "home"))).toContain("no node is at Hetzner");
  });
});

describe("hybrid:hetznerVolumes", () => {
  const room = { count: 1, totalGiB: 10 };

  it.each([
    ["Team", room, "a namespace such as 'team'"],
    ["team/", room, "a namespace such as 'team'"],
    ["team", { count: 1 }, "totalGiB"],
    ["team", { ...room, count: -1 }, "-1"],
    ["team", { ...room, totalGiB: "much" }, "much"],
    ["team/hcloud-volumes", room, "rename the entry to team"],
    ["team/local-path", room, "needs no allowance"],
  ])("rejects %s: %j", (key, value, text) => {
    const { problems } = validated({ hetznerVolumes: { [key]: value } });
    expect(problems.map(({ path, message, fix }) => `${path} ${message} ${fix}`)).toEqual([
      expect.stringContaining(text),
    ]);
  });
});

describe("the quota of a namespace", () => {
  const quota = allowanceQuota("wiki", [wiki, stated("wiki", 1, 1_012), stated("team", 1, 10)]);

  it("has the sums of its allowances, as the API server spells them", () => {
    expect(quota["spec"]).toEqual({
      hard: {
        "hcloud-volumes.storageclass.storage.k8s.io/persistentvolumeclaims": "3",
        "hcloud-volumes.storageclass.storage.k8s.io/requests.storage": "1Ti",
      },
    });
  });

  it("tells its allowances", () => {
    expect(allowancesIn(quota)).toEqual([wiki, stated("wiki", 1, 1_012)]);
    expect(allowancesIn({ metadata: { name: quota.metadata.name } })).toEqual([]);
  });
});

describe("the lines to add", () => {
  const claim = (namespace: string, totalGiB: number) => ({
    namespace,
    storageClass,
    count: 1,
    totalGiB,
  });

  it("are none for claims that fill their allowance", () => {
    expect(missingRooms([claim("wiki", 10), claim("wiki", 2)], [wiki])).toEqual([]);
  });

  it("state the whole entry, without the application's own claims", () => {
    const claims = [10, 2, 5, 0.5].map((size) => claim("wiki", size));
    expect(allowanceLines(missingRooms(claims, [wiki, stated("wiki", 1, 1)]))).toEqual([
      "hybrid:hetznerVolumes:",
      "  wiki: { count: 2, totalGiB: 6 }",
    ]);
  });

  it("never lower a stated value", () => {
    expect(missingRooms([claim("team", 40)], [stated("team", 3, 30)])).toMatchObject([
      { count: 3, totalGiB: 40 },
    ]);
  });

  it("are a valid section that covers the claims", () => {
    const claims = [claim("007", 1), { ...claim("my-team", 20), storageClass: "hcloud.xfs" }];
    const written = parse(allowanceLines(missingRooms(claims, [])).join("\n")) as object;
    const settings = settingsWith({ hetznerVolumes: Object.values(written)[0] as object });
    expect(missingRooms(claims, allowancesOf(settings))).toEqual([]);
  });

  it("quote a key in code", () => {
    expect(allowanceLines([claim("my-team", 20)], "code")).toEqual([
      "hetznerVolumes: {",
      '  "my-team": { count: 1, totalGiB: 20 },',
      "},",
    ]);
  });
});

describe("the kept claim of a removed volume", () => {
  const fixesFor = (volumes: object, others: readonly Allowance[] = [], site = "vps") => {
    const existing = ["a", "b"].map((name) => ({ name, sizeGiB: 10, site: site as "vps" }));
    const deployed = [{ name: "wiki", volumes: existing, generatedSecrets: [] }];
    const entries = completeAppsOf(settingsWith({ apps: [app("wiki", site, volumes)] }));
    return keptClaimProblems(deployed, entries, others).map(({ fix }) => fix);
  };

  it.each([{ "/a": 10, "/c": 1 }, { "/a": 11 }])("leaves no room for %j", (volumes) => {
    expect(fixesFor(volumes)).toEqual([
      expect.stringMatching(/hetznerVolumes.wiki.count 1 && .*hetznerVolumes.wiki.totalGiB 10$/),
    ]);
    expect(fixesFor(volumes, [stated("wiki", 1, 10)])).toEqual([]);
    expect(fixesFor(volumes, [], "home")).toEqual([]);
  });

  it("does not stop the removal itself, or growth without one", () => {
    expect([...fixesFor({ "/a": 10 }), ...fixesFor({ "/a": 20, "/b": 10 })]).toEqual([]);
  });
});
