import { randomBytes } from "node:crypto";
import { parse } from "yaml";
import { run } from "../../../../base/processes";
import type { Drill } from "../../harness/drill";
import {
  addressOf,
  becomesReady,
  type Context,
  shellOf,
} from "../../grounds/realNode/pods/podDrill";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { roleArnOf } from "../../../../platform/features/buckets/access";
import { namespace, serverPods } from "../../../../platform/features/buckets/requests";
import { idToken, newKeys, startServers } from "./gitlab";
import { becomesReadyAs, objectOf, secretOf } from "./kinds";
import { docsFile, kubectlOf } from "../../grounds/realNode/selfService/setup";

type Key = Readonly<Record<string, string | undefined>>;

/** The S3 API at the address of its Service. */
class Server {
  public constructor(public readonly url: string) {}

  /** @returns the status of a signed request */
  public async status(
    key: Key,
    method: string,
    path: string,
    input?: Buffer,
    header = "X-Drill: 1",
  ): Promise<number> {
    const token = key["AWS_SESSION_TOKEN"];
    const headers = [
      "x-amz-content-sha256: UNSIGNED-PAYLOAD",
      header,
      ...(token ? [`x-amz-security-token: ${token}`] : []),
    ];
    const args = [
      ["-sS", "--noproxy", "*", "-o", "/dev/null", "-w", "%{http_code}", "-X", method],
      [
        "--aws-sigv4",
        "aws:amz:us-east-1:s3",
        "-u",
        `${key["AWS_ACCESS_KEY_ID"]}:${key["AWS_SECRET_ACCESS_KEY"]}`,
      ],
      headers.flatMap((one) => ["-H", one]),
      input ? ["-H", "Content-Type: application/octet-stream", "--data-binary", "@-"] : [],
    ];
    return Number((await run("curl", [...args.flat(), this.url + path], { input })).stdout);
  }

  public anonymous = async (path: string, init?: RequestInit): Promise<number> =>
    (await fetch(this.url + path, init)).status;

  /** The key that a token gets for the role of a tenant; undefined after a refusal. */
  public async assume(tenant: string, token: string): Promise<Key | undefined> {
    const body = new URLSearchParams({
      Action: "AssumeRoleWithWebIdentity",
      Version: "2011-06-15",
      RoleArn: roleArnOf(`tenant-${tenant}`),
      RoleSessionName: "drill",
      WebIdentityToken: token,
    });
    const response = await fetch(this.url, { method: "POST", body });
    const text = await response.text();
    if (response.status >= 500) throw new Error(text);
    if (!response.ok) return undefined;
    const field = (name: string) => new RegExp(`<${name}>([^<]+)`).exec(text)?.[1];
    return {
      AWS_ACCESS_KEY_ID: field("AccessKeyId"),
      AWS_SECRET_ACCESS_KEY: field("SecretAccessKey"),
      AWS_SESSION_TOKEN: field("SessionToken"),
    };
  }
}

const text = Buffer.from("text");
const inApp = (context: Context) => shellOf(context, "wiki", "deployment/wiki");

/** Runs the job `upload` of the template with the AWS CLI, without the variables of the application. */
function upload(context: Context, project: string): Promise<string> {
  const template = parse(docsFile("pulumi/ci/gitlab-site.yml")) as {
    variables: Record<string, string>;
    upload: { script: string[] };
  };
  const variables = Object.entries({
    ...template.variables,
    ID_TOKEN: idToken(project),
    AWS_CA_BUNDLE: "/etc/ssl/certs/ca-certificates.crt",
    AWS_EC2_METADATA_DISABLED: "true",
  });
  return inApp(context)(`cd "$(mktemp -d)" && mkdir -p public/about
echo home >public/index.html; echo about >public/about/index.html; echo style >"public/my style.css"
env -i PATH="$PATH" HOME="$PWD" ${variables.map((one) => one.join("=")).join(" ")} sh -e <<'JOB'
${template.upload.script.join("\n")}
JOB`);
}

async function site(context: Context): Promise<void> {
  const output = await upload(context, "peers/alice/portfolio");
  context.check("the job uploads three files", output.match(/^upload: /gm)?.length ?? output, 3);
  const url = `http://${await addressOf(context, "tenant-alice", "bucket-portfolio")}`;
  const pages = {
    "/": "200 text/html home",
    "/about": "200 text/html about",
    "/about/": "200 text/html about",
    "/my%20style.css": "200 text/css style",
    "/callback?code=1&state=2": "200 text/html home",
    "/missing.js": "404",
  };
  for (const [path, expected] of Object.entries(pages)) {
    const response = await fetch(url + path);
    const content = response.ok
      ? [response.headers.get("content-type"), (await response.text()).trim()]
      : [];
    context.check(`the site at ${path}`, [response.status, ...content].join(" "), expected);
  }
}

/** What a key of the tenant `alice` can do. */
async function rights(context: Context, server: Server, key: Key): Promise<void> {
  const copy = "x-amz-copy-source: /alice-b.notes/a";
  const cases = [
    ["writes to its bucket", 200, "PUT", "/alice.portfolio/a", text],
    ["reads it", 200, "GET", "/alice.portfolio/a"],
    ["lists it", 200, "GET", "/alice.portfolio"],
    ["reads another tenant's", 403, "GET", "/alice-b.notes/a"],
    ["lists that", 403, "GET", "/alice-b.notes"],
    ["writes to that", 403, "PUT", "/alice-b.notes/b", text],
    ["deletes from that", 403, "DELETE", "/alice-b.notes/a"],
    ["copies from that", 403, "PUT", "/alice.portfolio/b", undefined, copy],
    ["changes its policy", 403, "DELETE", "/alice-b.notes?policy="],
    ["creates a bucket with that prefix", 403, "PUT", "/alice-b.new"],
    ["reads an application's", 403, "GET", "/app-wiki/a"],
  ] as const;
  for (const [what, status, method, path, input, header] of cases) {
    context.check(what, await server.status(key, method, path, input, header), status);
  }
}

async function tokens(context: Context, server: Server): Promise<void> {
  const own = "peers/alice/portfolio";
  await rights(context, server, (await server.assume("alice", idToken(own))) ?? {});
  const refused = {
    "another group": idToken("peers/alice-b/portfolio"),
    "a group with the same end": idToken("other/peers/alice/portfolio"),
    "an unprotected branch": idToken(own, { ref_protected: "false" }),
    "another audience": idToken(own, { aud: "https://vault.example.org" }),
    "another issuer": idToken(own, { iss: "https://drill.test" }),
    "an expired token": idToken(own, { exp: Math.floor(Date.now() / 1_000) - 3_600 }),
    "another signature": idToken(own, {}, newKeys().privateKey),
  };
  for (const [what, token] of Object.entries(refused)) {
    context.check(`no role for ${what}`, await server.assume("alice", token), undefined);
  }
  const headers = { authorization: `Bearer ${refused["another group"]}` };
  const direct = await server.anonymous("/alice.portfolio/c", {
    method: "PUT",
    headers,
    body: "c",
  });
  context.check("a token in place of a key", direct, 403);
}

async function quota(context: Context, server: Server, key: Key, other: Key): Promise<void> {
  const write = (): Promise<number> => server.status(other, "PUT", "/alice-b.notes/b", text);
  context.check(
    "12 MiB are accepted",
    await server.status(other, "PUT", "/alice-b.notes/large", randomBytes(12 << 20)),
    200,
  );
  await context.eventually("above its limit, a tenant cannot write", 403, write);
  context.check(
    "another one can",
    await server.status(key, "PUT", "/alice.portfolio/a", text),
    200,
  );
  context.check("it can delete", await server.status(other, "DELETE", "/alice-b.notes/large"), 204);
  await context.eventually("and then write again", 200, write);
}

async function lifecycle(context: Context, server: Server, key: Key): Promise<void> {
  const alice = kubectlOf(context, "alice");
  const page = "/alice.portfolio/index.html";
  await alice("apply -f -", objectOf("Bucket", "portfolio"));
  await context.eventually("a bucket that is no longer public", 403, () => server.anonymous(page));
  await becomesReadyAs(context, "alice", "bucket/portfolio");
  await alice("apply -f -", objectOf("Bucket", "portfolio", { public: true }));
  await context.eventually("and public again", 200, () => server.anonymous(page));
  await alice("delete bucket/portfolio");
  await context.eventually("a deleted Bucket is private", 403, () => server.anonymous(page));
  await context.eventually("a deleted Bucket leaves no object", "", () =>
    alice("get secrets,jobs,deployments,httproutes,services -o=name").then(
      (names) => names.match(/.*bucket-.*/g)?.join(" ") ?? "",
    ),
  );
  await context.stage.kubectl("-n", namespace, "delete", "pods", "--all");
  await becomesReady(context, namespace);
  await context.eventually("its data stays, also after a restart", 200, () =>
    server.status(key, "GET", page),
  );
}

export const storage: Drill<RealNodeStage> = {
  name: "storage",
  description: "a key and a token of GitLab open the buckets of their tenant, and no other",
  run: async (context) => {
    const address = await addressOf(context, namespace);
    const server = new Server(`http://${address}:${serverPods.port}`);
    await startServers(context.stage, address);
    await kubectlOf(context, "alice-b")("apply -f -", objectOf("Bucket", "notes"));
    await becomesReadyAs(context, "alice-b", "bucket/notes");
    const key = await secretOf(context, "alice", "bucket-portfolio");
    const other = await secretOf(context, "alice-b", "bucket-notes");
    context.check(
      "another tenant writes",
      await server.status(other, "PUT", `/${other["S3_BUCKET"]}/a`, text),
      200,
    );
    await context.step("an application", async () => {
      await becomesReady(context, "wiki");
      const output = await inApp(context)(`export HOME=/tmp AWS_EC2_METADATA_DISABLED=true
echo text | aws s3 cp - "s3://$S3_BUCKET/a" && aws s3 cp "s3://$S3_BUCKET/a" - && aws s3 ls s3://alice-b.notes`);
      context.check(
        "uses its bucket and no other",
        /^text\n[^]*AccessDenied/.test(output) || output,
        true,
      );
    });
    await context.step("the pipeline", () => site(context));
    await context.step("without a key", async () => {
      context.check("a public object", await server.anonymous("/alice.portfolio/index.html"), 200);
      for (const path of ["/alice.portfolio", "/alice-b.notes/a", "/app-wiki/a", "/"]) {
        context.check(path, await server.anonymous(path), 403);
      }
      context.check(
        "a write",
        await server.anonymous("/alice.portfolio/c", { method: "PUT", body: "c" }),
        403,
      );
    });
    await context.step("the key of a tenant", () => rights(context, server, key));
    await context.step("ID tokens", () => tokens(context, server));
    await context.step("the quota", () => quota(context, server, key, other));
    await context.step("changes", () => lifecycle(context, server, key));
  },
};
