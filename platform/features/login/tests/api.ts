import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { text } from "node:stream/consumers";
import { run } from "../../../../base/processes";
import { applyScript } from "../authentik/scripts";

/* A model of Authentik's API, with one result on a page. It stores users, keys and settings, and only records deletions. */

type Item = Record<string, unknown>;
export type Collections = Record<string, Item[]>;

export const user = (pk: number, username: string, folder: string, group = "users"): Item => ({
  pk,
  username,
  email: `${username}@example.org`,
  type: username === "hybrid-deployment" ? "service_account" : "internal",
  attributes: { settings: {} },
  path: folder,
  is_active: folder !== "hybrid-removed",
  groups_obj: [{ name: group }],
});
export const totp = { type: "authentik_stages_authenticator_totp.TOTPDevice", confirmed: true };
const ofVault = { provider: { name: "hybrid: vault" } };

export const collections = (): Collections => ({
  "/core/users/": [
    user(1, "akadmin", "users", "admins"),
    user(2, "alice", "hybrid", "admins"),
    user(3, "bob", "hybrid"),
    user(4, "carol", "hybrid-removed"),
    user(5, "dave", "hybrid-removed"),
    user(6, "erin", "hybrid"),
    user(7, "hybrid-deployment", "users"),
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
  "/core/authenticated_sessions/": ["akadmin", "alice", "bob", "erin"].map((name) => ({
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
    ["bob", "uid3-password-reset", "verification"],
    ["bob", "script", "api"],
    ["alice", "uid2-password-reset", "verification"],
    ["alice", "phone", "app_password"],
    ["akadmin", "of-akadmin", "api"],
    ["hybrid-deployment", "hybrid-deployment", "api"],
  ].map(([name, identifier, intent]) => ({ user__username: name, identifier, intent })),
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
  "/admin/settings/": [{ avatars: "gravatar,initials" }],
});

function page(stored: Collections, collection: string, query: URLSearchParams): unknown {
  const found = stored[collection]?.filter((item) =>
    [...query].every(
      ([key, value]) => ["page", "include_groups"].includes(key) || String(item[key]) === value,
    ),
  ) ?? [{}];
  if (collection === "/authenticators/admin/all/") return found;
  if (collection === "/admin/settings/") return found[0];
  const number = Number(query.get("page"));
  const next = number < found.length ? number + 1 : 0;
  return { results: found.slice(number - 1, number), pagination: { next } };
}

function store(stored: Collections, target: string, body: string): void {
  const fields = (): Item => JSON.parse(body) as Item;
  const item =
    target === "/admin/settings/"
      ? stored[target]?.[0]
      : stored["/core/users/"]?.find(({ pk }) => target === `/core/users/${String(pk)}/`);
  if (item) Object.assign(item, fields());
  if (target.endsWith("/generate/"))
    stored["/crypto/certificatekeypairs/"]?.push({ name: fields()["common_name"] });
}

export interface Options {
  readonly token?: string;
  readonly imported?: object;
  readonly stored?: Collections;
  /** Gets the status 400, with its body. */
  readonly rejected?: string;
}

/** @returns the result of `use`, its requests, and in `changes` those other than GET */
export async function withApi<Result>(
  use: (env: NodeJS.ProcessEnv) => Promise<Result>,
  {
    token = "token",
    imported = { success: true, logs: [] },
    stored = collections(),
    rejected,
  }: Options = {},
) {
  const requests: { method: string; target: string; query: string[]; body: string }[] = [];
  const server = createServer((request, response) => {
    const { method = "" } = request;
    const url = new URL(request.url ?? "", "http://127.0.0.1");
    const target = url.pathname.replace("/api/v3", "");
    void text(request).then((body) => {
      if (request.headers.authorization !== "Bearer token") return response.writeHead(403).end();
      requests.push({ method, target, query: [...url.searchParams.keys()], body });
      if (target === rejected) return response.writeHead(400).end(body);
      if (method === "GET")
        return response.end(JSON.stringify(page(stored, target, url.searchParams)));
      if (method === "DELETE" || target.endsWith("/set_password/"))
        return response.writeHead(target.includes("expired") ? 404 : 204).end();
      store(stored, target, body);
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
    const result = await use(env);
    const changes = requests.flatMap(({ method, target }) =>
      method === "GET" ? [] : `${method} ${target}`,
    );
    const bodyOf = (target: string) => requests.findLast((one) => one.target === target)?.body;
    return { ...result, requests, changes, bodyOf };
  } finally {
    server.close();
  }
}

/** The data of the ConfigMap. */
export const filesWith = (declared: object = {}): Readonly<Record<string, string>> => ({
  "apply.py": applyScript,
  "blueprint.yaml": "version: 1\n",
  "declared.json": JSON.stringify({
    signingKey: "hybrid-tokens",
    people: ["alice", "carol", "erin"],
    clients: { vault: ["admins"] },
    secondFactor: ["admins"],
    ...declared,
  }),
});

/** Runs `apply.py` as its pod does. */
export async function apply(options: Options = {}, files = filesWith(), password = "first") {
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-login-"));
  for (const [name, content] of Object.entries({ ...files, "secrets.json": '{"vault":"hunter2"}' }))
    writeFileSync(path.join(directory, name), content);
  const args = ["-S", path.join(directory, "apply.py"), directory, "0"];
  try {
    return await withApi(
      (env) => run("python3", args, { env: { ...env, AUTHENTIK_BOOTSTRAP_PASSWORD: password } }),
      options,
    );
  } finally {
    rmSync(directory, { recursive: true });
  }
}
