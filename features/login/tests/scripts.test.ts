import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { text } from "node:stream/consumers";
import { run } from "../../../config/processes";
import { exampleText } from "../../../tests/support/examples";
import { closeFakes, deployedProject, FakeCluster } from "../../../tests/support/fakeCluster";
import { runHybrid } from "../../../tests/support/runHybrid";
import { applyScript } from "../authentik/scripts";

/* Real Python runs the scripts against a model of Authentik's API, which has one result on a page. */

type Item = Readonly<Record<string, unknown>>;

const user = (pk: number, username: string, folder: string, group = "users"): Item => ({
  pk,
  username,
  uid: `uid${pk}`,
  path: folder,
  is_active: folder !== "hybrid-removed",
  groups_obj: [{ name: group }],
});
const totp = { type: "authentik_stages_authenticator_totp.TOTPDevice", confirmed: true };
const ofVault = { provider: { name: "hybrid: vault" } };

const collections: Readonly<Record<string, readonly Item[]>> = {
  "/core/users/": [
    user(1, "akadmin", "users", "admins"),
    user(2, "alice", "hybrid", "admins"),
    user(3, "bob", "hybrid"),
    user(4, "carol", "hybrid-removed"),
    user(5, "dave", "hybrid-removed"),
    user(6, "erin", "hybrid"),
  ],
  "/authenticators/admin/all/": [
    { pk: "1", user: 1, ...totp, confirmed: false },
    { pk: "2", user: 2, ...totp },
    {
      pk: "3",
      user: 2,
      type: "authentik_stages_authenticator_webauthn.WebAuthnDevice",
      confirmed: true,
    },
  ],
  "/core/authenticated_sessions/": ["akadmin", "alice", "erin"].map((name) => ({
    uuid: name,
    user__username: name,
  })),
  "/oauth2/refresh_tokens/": [
    { pk: "expired", user: 1, ...ofVault },
    { pk: "admitted", user: 2, ...ofVault },
    { pk: "left-group", user: 6, ...ofVault },
    { pk: "other-client", user: 6, provider: { name: "by hand" } },
  ],
  "/core/tokens/": [
    ...["uid3-password-reset", "ak-email-stage-1", "script"].map((identifier) => ({
      identifier,
      user__username: "bob",
    })),
    { identifier: "ak-email-stage-2", user__username: "alice" },
  ],
  "/providers/oauth2/": [
    { pk: 1, name: "by hand", client_id: "other", assigned_application_slug: "other" },
    { pk: 2, name: "hybrid: vault", client_id: "vault", assigned_application_slug: "vault" },
    { pk: 3, name: "hybrid: app-old", client_id: "app-old", assigned_application_slug: "app-old" },
  ],
  "/policies/expression/": [
    { pk: "a", name: "hybrid: vault" },
    { pk: "b", name: "hybrid: app-old" },
  ],
  "/crypto/certificatekeypairs/": [],
};

function page(collection: string, query: URLSearchParams): object {
  const found = collections[collection]?.filter((item) =>
    [...query].every(
      ([key, value]) => ["page", "include_groups"].includes(key) || String(item[key]) === value,
    ),
  ) ?? [{}];
  if (collection === "/authenticators/admin/all/") return found;
  const number = Number(query.get("page"));
  const next = number < found.length ? number + 1 : 0;
  return { results: found.slice(number - 1, number), pagination: { next } };
}

const directory = mkdtempSync(path.join(tmpdir(), "hybrid-login-"));
beforeAll(() => {
  const files = {
    "blueprint.yaml": "version: 1\n",
    "declared.json": JSON.stringify({
      people: ["alice", "carol", "erin"],
      clients: { vault: ["admins"] },
      secondFactor: ["admins"],
    }),
    "secrets.json": JSON.stringify({ vault: "hunter2" }),
  };
  for (const [name, content] of Object.entries(files))
    writeFileSync(path.join(directory, name), content);
});
afterAll(() => {
  rmSync(directory, { recursive: true });
});

/** @returns the result of `use`, and its requests other than GET */
async function withApi<Result>(
  use: (env: NodeJS.ProcessEnv) => Promise<Result>,
  { token = "token", imported = { success: true, logs: [] as readonly object[] } } = {},
) {
  const changes = new Map<string, string>();
  const server = createServer((request, response) => {
    const url = new URL(request.url ?? "", "http://127.0.0.1");
    const target = url.pathname.replace("/api/v3", "");
    void text(request).then((body) => {
      if (request.headers.authorization !== "Bearer token") return response.writeHead(403).end();
      if (request.method === "GET")
        return response.end(JSON.stringify(page(target, url.searchParams)));
      changes.set(`${request.method ?? ""} ${target}`, body);
      if (request.method === "DELETE")
        return response.writeHead(target.includes("expired") ? 404 : 204).end();
      const link = "http://127.0.0.1:9000/if/flow/hybrid-set-password/?flow_token=abc";
      return response.end(JSON.stringify(target.endsWith("/import/") ? imported : { link }));
    });
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const env = {
    PATH: process.env["PATH"],
    HYBRID_URL: `http://127.0.0.1:${port}`,
    HYBRID_TOKEN: token,
  };
  try {
    return { ...(await use(env)), changes };
  } finally {
    server.close();
  }
}

const apply = (env: NodeJS.ProcessEnv) =>
  run("python3", ["-", directory, "0"], { env, input: applyScript });

describe("the script that applies the blueprint", () => {
  it("passes the secrets, and withdraws only what the stack file had declared", async () => {
    const { code, changes } = await withApi(apply);
    expect([...changes.keys()]).toEqual([
      "POST /crypto/certificatekeypairs/generate/",
      "PATCH /core/users/3/",
      "PATCH /core/users/4/",
      "POST /managed/blueprints/import/",
      // An administrator without a second factor
      "DELETE /core/authenticated_sessions/akadmin/",
      "DELETE /oauth2/refresh_tokens/expired/",
      "DELETE /oauth2/refresh_tokens/left-group/",
      "DELETE /core/applications/app-old/",
      "DELETE /policies/expression/b/",
      "DELETE /providers/oauth2/3/",
    ]);
    expect(changes.get("PATCH /core/users/3/")).toContain('"is_active": false');
    expect(changes.get("PATCH /core/users/4/")).toContain('"is_active": true');
    expect(changes.get("POST /managed/blueprints/import/")).toContain(
      'version: 1\ncontext: {"vault": "hunter2"}\n',
    );
    expect(code).toBe(0);
  });

  it("fails with the reason of a rejection, which has the status 200, and prints no secret", async () => {
    const logs = [{ log_level: "warning", event: "Entry invalid: hunter2 is too short" }];
    const { code, stderr } = await withApi(apply, {
      imported: { success: false, logs },
    });
    expect(stderr).toMatch(/^hybrid:login: the blueprint is rejected: Entry invalid: <secret> is/);
    expect(code).toBe(1);
  });

  it("fails if Authentik has not applied the blueprint with its token", async () => {
    const { code, stderr } = await withApi(apply, { token: "other" });
    expect(stderr).toMatch(/^hybrid:login: GET .*: 403/);
    expect(code).toBe(1);
  });
});

describe("hybrid login", () => {
  const people = [{ username: "bob", email: "bob@example.org", groups: ["admins"] }];
  const stackFile = `${exampleText("hybrid")}  hybrid:login: ${JSON.stringify({ hostname: "login.example.org", people })}\n`;
  const login = (...args: readonly string[]) =>
    withApi(async (env) =>
      runHybrid(["login", ...args], {
        directory: deployedProject(await FakeCluster.start(), stackFile),
        programs: {
          // It runs the command of `kubectl exec` on this machine.
          kubectl: (words, options) =>
            run("python3", words.slice(words.indexOf("python") + 1), { ...options, env }),
        },
      }),
    );
  afterEach(closeFakes);

  it("prints a link at the host name, for a user name or an address, and withdraws earlier ones", async () => {
    const { changes, stdout } = await login("link", "Bob@example.org");
    expect(stdout).toBe("https://login.example.org/if/flow/hybrid-set-password/?flow_token=abc\n");
    expect([...changes.keys()]).toEqual([
      "DELETE /core/tokens/uid3-password-reset/",
      "DELETE /core/tokens/ak-email-stage-1/",
      "POST /core/users/3/recovery/",
    ]);
  });

  it("deletes the factors, sessions and tokens of one person", async () => {
    const { changes, stdout } = await login("reset-factor", "alice");
    expect([...changes.keys()]).toEqual([
      "DELETE /authenticators/admin/totp/2/",
      "DELETE /authenticators/admin/webauthn/3/",
      "DELETE /core/authenticated_sessions/alice/",
      "DELETE /oauth2/refresh_tokens/admitted/",
    ]);
    expect(stdout).toContain("factors of alice (2)");
  });

  it("refuses a removed person", async () => {
    const { code, stderr } = await login("link", "dave");
    expect([code, stderr]).toEqual([
      1,
      expect.stringMatching(/^username: expected an active user.*got "dave"/m),
    ]);
  });
});
