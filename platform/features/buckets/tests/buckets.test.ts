import { validate } from "../../../settings/validate";
import { packViolations } from "../../../../tests/features/packViolations";
import { exampleInput } from "../../../../tests/support/examples";
import { recordStack } from "../../../../tests/support/featureExamples";
import { buckets } from "..";
import { iamConfig } from "../access";

const features = { buckets };
const app = { image: "ghcr.io/me/app:1.0.0", site: "home", user: 1_000 };

const sectionsWith = (bucket: unknown) => ({
  ...exampleInput("hybrid"),
  apps: [
    { ...app, name: "wiki", bucket },
    { ...app, name: "blog" },
  ],
});

const plannedWith = (bucket: unknown) =>
  validate(sectionsWith(bucket), features).settings?.features;

it.each([true, "true", "yes"])(
  "bucket: %j switches it on, for that application only",
  (written) => {
    const [planned] = plannedWith(written) ?? [];
    expect(planned?.appExtensions).toMatchObject([
      { app: "wiki", extension: { env: { S3_BUCKET: "app-wiki" } } },
    ]);
    expect(planned?.plan.prerequisites?.[0]?.["spec"]).toMatchObject({
      ingress: [
        {
          fromEndpoints: [{ matchLabels: { "k8s:io.kubernetes.pod.namespace": "wiki" } }],
          toPorts: [{ ports: [{ port: "8333" }] }],
        },
      ],
    });
  },
);

it("is off with bucket: false", () => {
  expect(plannedWith(false)).toBeUndefined();
});

it("gives the application its key, installs no chart, and passes the pack", async () => {
  const sections = sectionsWith(true);
  const { requests } = await recordStack(sections, features);
  const secrets = requests.filter(({ type }) => type.endsWith(":Secret"));
  expect(secrets.map(({ properties }) => properties["metadata"])).toContainEqual(
    expect.objectContaining({ name: "bucket-credentials", namespace: "wiki" }),
  );
  expect(plannedWith(true)?.flatMap(({ plan }) => plan.releases ?? [])).toEqual([]);
  expect(await packViolations(sections, requests)).toEqual([]);
});

it("has no role without a host name, which is the audience", () => {
  const gitlab = { origin: "https://gitlab.com", path: "peers/alice" };
  const users = [{ namespace: "tenant-alice", buckets: "alice.*", gitlab }];
  expect(iamConfig(users, "https://s3.example.org")).toHaveProperty("roles.length", 1);
  expect(iamConfig(users, undefined)).not.toHaveProperty("roles");
});

it("rejects a site without nodes", () => {
  const { problems } = validate({ ...exampleInput("vps"), buckets: { site: "home" } }, features);
  expect(problems.map(({ path }) => path)).toEqual(["buckets.site"]);
});

it("has all buckets synced before the pod becomes ready", () => {
  expect(JSON.stringify(plannedWith(true)?.[0]?.plan.objects)).toMatch(
    /until echo \\"fs.configure -apply -locationPrefix=\/buckets\/ -fsync\\".*touch \/tmp\/ready/,
  );
});
