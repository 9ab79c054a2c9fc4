import { objectAt, textAt } from "../../../../base/json";
import { gatewayName } from "../../../../config/model/network/gatewayListeners";
import type { Drill } from "../../harness/drill";
import { type Context, shellOf } from "../../grounds/realNode/pods/podDrill";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { cloudNativePg, images } from "../../../../platform/features/postgres/chart";
import { group } from "../../../../platform/features/selfService/kinds/kind";
import { docsFile, issuer, kubectlOf } from "../../grounds/realNode/selfService/setup";

const namespace = "tenant-alice";

const example = (): string =>
  /^# infra\/portfolio.yaml\n([^]*?)^```/m.exec(
    docsFile("features/tenants.md#self-service"),
  )?.[1] ?? "";

export const objectOf = (
  kind: string,
  name: string,
  spec: object = {},
  metadata: object = {},
): string =>
  JSON.stringify({ apiVersion: `${group}/v1`, kind, metadata: { name, ...metadata }, spec });

export const becomesReadyAs = (context: Context, tenant: string, object: string): Promise<void> =>
  context.eventually(`${object} is ready`, "condition met", async () =>
    (
      await kubectlOf(context, tenant)(`wait --for=condition=Ready --timeout=60s ${object}`)
    ).replace(/^\S+ (?=condition)/, ""),
  );

/** The values of a Secret, as its tenant reads them. */
export async function secretOf(
  context: Context,
  tenant: string,
  name: string,
): Promise<Record<string, string>> {
  const data = await kubectlOf(context, tenant)(`get secret/${name} -o=jsonpath={.data}`);
  const entries = Object.entries(JSON.parse(data) as Record<string, string>);
  return Object.fromEntries(entries.map(([key, value]) => [key, atob(value)]));
}

async function refusals(context: Context): Promise<void> {
  const alice = kubectlOf(context, "alice");
  const foreign = { hostname: "www.alice-b.example.org" };
  const references = [{ apiVersion: "v1", kind: "Secret", name: "hybrid-gitlab-agent" }];
  const platform = "they belong to the platform";
  const cases = [
    [
      "a site at another's host name",
      objectOf("Bucket", "a", { public: true, ...foreign }),
      "expected *.alice.example.org",
    ],
    [
      "a login that returns there",
      objectOf("LoginClient", "a", foreign),
      "expected *.alice.example.org",
    ],
    [
      "a wildcard",
      objectOf("LoginClient", "a", { hostname: "*.alice.example.org" }),
      "should match",
    ],
    [
      "a private site",
      objectOf("Bucket", "a", { hostname: "a.alice.example.org" }),
      "a site is public",
    ],
    ["a name with a dot", objectOf("Bucket", "a.b"), "name: expected 1 to 30"],
    [
      "an unknown field",
      objectOf("Database", "a", { image: "postgres:1" }),
      'unknown field "spec.image"',
    ],
    ["a smaller volume", objectOf("Database", "portfolio", { sizeGiB: 1 }), "cannot shrink"],
    [
      "references to other objects",
      objectOf("Bucket", "a", { crossplane: { resourceRefs: references } }),
      platform,
    ],
    [
      "changed references",
      objectOf("Bucket", "portfolio", { crossplane: { resourceRefs: references } }),
      platform,
    ],
    [
      "a paused object",
      objectOf("Bucket", "a", {}, { annotations: { "crossplane.io/paused": "true" } }),
      platform,
    ],
  ] as const;
  for (const [what, object, message] of cases) {
    const output = await alice("apply --dry-run=server -f -", object);
    context.check(what, output.includes(message) || output, true);
  }
  const kinds = [
    "clusters.postgresql.cnpg.io",
    "clients.openidclient.keycloak.m.crossplane.io",
    "compositions",
  ];
  for (const kind of kinds) {
    const answer = await alice(`auth can-i create ${kind}`);
    context.check(`can create ${kind}`, answer.split("\n").at(-1), "no");
  }
  const elsewhere = await context.stage
    .apply([JSON.parse(objectOf("Bucket", "a", {}, { namespace: "default" })) as never])
    .catch(String);
  context.check(
    "outside a tenant",
    String(elsewhere).includes("expected that of a tenant") || elsewhere,
    true,
  );
}

async function loginClient(context: Context): Promise<void> {
  const { client } = context.stage;
  const apiVersion = "openidclient.keycloak.m.crossplane.io/v1alpha2";
  const reference = { apiVersion, kind: "Client", namespace, name: "portfolio" };
  const wanted = async () => objectAt(await client.get(reference), "spec", "forProvider");
  await context.eventually(
    "its client",
    "tenant-alice.portfolio",
    async () => (await wanted())["clientId"],
  );
  const { realmId, accessType, pkceCodeChallengeMethod, validRedirectUris } = await wanted();
  context.check(
    "is public, with PKCE",
    [realmId, accessType, pkceCodeChallengeMethod, validRedirectUris],
    ["home", "PUBLIC", "S256", ["https://portfolio.alice.example.org/*"]],
  );
  const early = await kubectlOf(
    context,
    "alice",
  )("wait --for=condition=Ready --timeout=0 loginclient/portfolio");
  context.check("is not ready before its client", early.includes("condition met"), false);
  const ready = {
    type: "Ready",
    status: "True",
    reason: "Available",
    lastTransitionTime: "2026-01-01T00:00:00Z",
  };
  await client.patch(reference, { status: { conditions: [ready] } }, "status");
  await becomesReadyAs(context, "alice", "loginclient/portfolio");
  context.check("its Secret", await secretOf(context, "alice", "login-portfolio"), {
    OIDC_CLIENT_ID: "tenant-alice.portfolio",
    OIDC_ISSUER: issuer,
  });
}

async function database(context: Context): Promise<void> {
  const { stage } = context;
  const alice = kubectlOf(context, "alice");
  await becomesReadyAs(context, "alice", "database/portfolio");
  const container = {
    name: "psql",
    image: images.postgres,
    command: ["sleep", "99999"],
    envFrom: [{ secretRef: { name: "database-portfolio" } }],
  };
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "psql", labels: { owner: "alice" } },
    spec: { containers: [container] },
  };
  context.check(
    "a pod with its Secret",
    await alice("apply -f -", JSON.stringify(pod)),
    "pod/psql created",
  );
  const shell = shellOf(context, namespace, "pod/psql");
  await context.eventually("writes with DATABASE_URL", "", () =>
    shell(`psql -q "$DATABASE_URL" -c "CREATE TABLE notes AS SELECT 'kept' AS text"`),
  );
  const before = await secretOf(context, "alice", "database-portfolio");
  const cluster = {
    apiVersion: "postgresql.cnpg.io/v1",
    kind: "Cluster",
    namespace,
    name: "db-portfolio",
  };
  const identity = async (): Promise<string> => {
    const metadata = objectAt(await stage.client.get(cluster), "metadata");
    return textAt(metadata, "uid") + textAt(metadata, "deletionTimestamp");
  };
  const first = await identity();
  await alice("delete database/portfolio --cascade=foreground");
  await context.eventually("the Secret of a deleted Database", "", () =>
    alice("get secret/database-portfolio --ignore-not-found"),
  );
  context.check("its Cluster stays", await identity(), first);
  await alice("apply -f -", objectOf("Database", "portfolio"));
  await becomesReadyAs(context, "alice", "database/portfolio");
  context.check(
    "the same name has the same Secret",
    await secretOf(context, "alice", "database-portfolio"),
    before,
  );
  context.check(
    "and the data, with libpq's variables",
    await shell("psql -At -c 'TABLE notes'"),
    "kept",
  );
  const operator = ["-n", cloudNativePg.namespace, "deployment/cnpg-controller-manager"];
  const refused = /exceeded quota[^"]*/.exec(await stage.kubectl("logs", ...operator));
  context.check("the quota refused no request of the operator", refused?.[0] ?? "", "");
}

export const kinds: Drill<RealNodeStage> = {
  name: "kinds",
  description: "a tenant applies the example of the docs, and gets nothing else",
  run: async (context) => {
    const alice = kubectlOf(context, "alice");
    await context.eventually("the example is accepted", 3, async () => {
      const output = await alice("apply -f -", example());
      return output.match(/ (created|unchanged)$/gm)?.length ?? output;
    });
    await context.step("Bucket", async () => {
      await becomesReadyAs(context, "alice", "bucket/portfolio");
      const route =
        "{.spec.hostnames[0]},{.spec.parentRefs[*].name},{.spec.rules[0].backendRefs[0].name}";
      const seen = await alice(`get httproute/bucket-portfolio -o=jsonpath=${route}`);
      context.check(
        "its route",
        seen,
        `portfolio.alice.example.org,${gatewayName},bucket-portfolio`,
      );
    });
    await context.step("LoginClient", () => loginClient(context));
    await context.step("refusals", () => refusals(context));
    await context.step("Database", () => database(context));
    const again = await alice("apply -f -", example());
    context.check(
      "the example is accepted again",
      again.match(/ (configured|unchanged)$/gm)?.length ?? again,
      3,
    );
  },
};
