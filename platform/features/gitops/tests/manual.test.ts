import { exampleInput } from "../../../../tests/support/examples";
import { settingsWith } from "../../monitoring/tests/stack";
import { chartEntries } from "../../../../tests/drills/features/gitops/manual";

it("the entry of the manual's chart gets a database, a login and backups", () => {
  const settings = settingsWith({
    ...exampleInput("hybrid"),
    gitops: { url: "https://git.example.org/me/cluster.git" },
    login: { provider: { issuer: "https://sso.example.net/realms/main" } },
    backup: { bucket: "backups", endpoint: "https://s3.example.org" },
    monitoring: {},
    apps: chartEntries(),
  });
  const featureOf = (key: string) => settings.features?.find((one) => one.key === key);
  const extensionOf = (key: string) => featureOf(key)?.appExtensions?.[0]?.extension;
  expect(extensionOf("postgres")?.secrets).toHaveProperty("DATABASE_URL");
  expect(extensionOf("login")?.proxy).toBeDefined();
  expect(featureOf("postgres")?.plan.backups?.[0]?.bucket).toMatchObject({ bucket: "backups" });
});
