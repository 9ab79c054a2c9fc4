import {
  fixedFeatureProblems,
  fixedFeatureSettings,
} from "../../../../config/deployed/state/features";
import { validate } from "../../../settings/validate";
import { exampleInput } from "../../../../tests/support/examples";
import { postgres } from "..";
import { appDatabases } from "../databases";

const wiki = { name: "wiki", image: "ghcr.io/me/wiki:1.4.2", site: "vps" };
const ownImage = "ghcr.io/me/postgresql:17.12-postgis";

const validated = (shape: string, app: object, section?: object) =>
  validate(
    { ...exampleInput(shape), apps: [app], ...(section && { postgres: section }) },
    { postgres },
  );

describe("values that would fail only in the cluster", () => {
  const fixes = (database: object, section?: object): readonly string[] =>
    validated("hybrid", { ...wiki, database }, section).problems.map(({ fix }) => fix);

  it.each<[object, object | undefined, RegExp]>([
    [{}, { image: "postgres:17" }, /cloudnative-pg\/postgresql:17-standard-trixie$/],
    [{ site: "home", image: "docker.io/postgis/postgis:17-3.5" }, undefined, /for CloudNativePG/],
    [{ extensions: ["cube", "pgtrgm"] }, undefined, /extensions\[1]' pg_trgm$/],
    [{ extensions: ["postgis"] }, undefined, /name an image that has it/],
    [{ site: "home", extensions: ["postgis"] }, { image: ownImage }, /name an image that has it/],
    [{ locale: "en_UK.UTF-8" }, undefined, / en_GB\.UTF-8$/],
    [{ locale: "de_GE.utf8" }, undefined, / de_DE\.UTF-8$/],
  ])("%j with the section %j is refused: %s", (database, section, fix) => {
    expect(fixes(database, section)).toEqual([expect.stringMatching(fix)]);
  });

  it.each<[object, object?]>([
    [{ extensions: ["pgvector", "uuid-ossp", "pgaudit"], locale: "en_IN.utf8" }],
    [{ extensions: ["postgis"] }, { image: ownImage }],
    [{ extensions: ["postgis"], site: "home", image: "ghcr.io/cloudnative-pg/postgis:17-3.5" }],
    [{ locale: "scn_IT.UTF-8" }],
  ])("%j passes", (...row) => {
    expect(fixes(...row)).toEqual([]);
  });
});

describe("the place of a database", () => {
  const immich = { use: "immich", hostname: "photos.example.org", memoryLimitMiB: 2_048 };
  const nextcloud = { use: "nextcloud", hostname: "cloud.example.org" };

  it.each<[string, object, string, boolean]>([
    ["hybrid", nextcloud, "postgres", true],
    ["hybrid", { ...wiki, site: "home", database: { locale: "C" } }, "postgres", true],
    ["hybrid", { ...nextcloud, database: { site: "shared" } }, "postgres", false],
    ["hybrid", { ...nextcloud, database: { site: "home" } }, "nextcloud-db", false],
    ["hybrid", { ...nextcloud, site: "vps" }, "postgres", false],
    ["entry", nextcloud, "postgres", false],
    ["hybrid", immich, "immich-db", false],
    ["hybrid", { ...immich, database: "postgres" }, "immich-db", false],
    ["hybrid", { ...immich, database: { site: "vps" } }, "postgres", false],
    ["one-vm", immich, "immich-db", false],
    ["one-vps", immich, "postgres", false],
  ])("on the shape %s, that of %j is %s; warning: %s", (shape, app, cluster, isWarned) => {
    const { settings, warnings } = validated(shape, app);
    expect(appDatabases(settings ?? {})).toMatchObject([{ cluster }]);
    expect(warnings.some(({ message }) => message.includes("crosses the internet"))).toBe(isWarned);
  });

  it("stays when the cluster gets a home, by a fix that the owner can follow", () => {
    const fixedSettings = fixedFeatureSettings(validated("one-vps", immich).settings?.features);
    const urns = ["urn:pulumi:prod::hybrid::hybrid:feature:postgres::hybrid-postgres"];
    const fixes = (app: object): readonly string[] =>
      fixedFeatureProblems(validated("hybrid", app).settings ?? {}, { fixedSettings, urns }).map(
        ({ fix }) => fix,
      );
    expect(fixes(immich)).toEqual([
      "in the stack file, set hybrid:apps[0].database.site to shared",
    ]);
    expect(fixes({ ...immich, database: { site: "shared" } })).toEqual([]);
  });

  it("'site: shared' plans what no site does", () => {
    const planOf = (app: object) => validated("hybrid", app).settings?.features?.[0]?.plan;
    expect(planOf(nextcloud)?.fixedSettings).not.toHaveLength(0);
    expect(planOf({ ...nextcloud, database: { site: "shared" } })).toEqual(planOf(nextcloud));
  });
});
