import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { text } from "node:stream/consumers";
import { run } from "../../../config/processes";
import { applyScript } from "../authentik/scripts";
import command from "../command";
import { loginSchema } from "../schema";
import { settingsWith } from "./stacks";

jest.mock("../../../cli/tools/ensureTools");

/* Real Python runs the scripts against a model of Authentik's API, which has one result on a page. */

type Item = Readonly<Record<string, string | number | boolean>>;

const collections: Readonly<Record<string, readonly Item[]>> = {
  "/core/users/": [
    { pk: 1, username: "akadmin", path: "users", is_active: true },
    { pk: 2, username: "alice", path: "hybrid", is_active: true },
    { pk: 3, username: "bob", path: "hybrid", is_active: true },
    { pk: 4, username: "carol", path: "hybrid-removed", is_active: false },
    { pk: 5, username: "dave", path: "hybrid-removed", is_active: false },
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
    [...query].every(([key, value]) => key === "page" || item[key] === value),
  ) ?? [{}];
  const number = Number(query.get("page"));
  const next = number < found.length ? number + 1 : 0;
  return { results: found.slice(number - 1, number), pagination: { next } };
}

const directory = mkdtempSync(path.join(tmpdir(), "hybrid-login-"));
beforeAll(() => {
  const files = {
    "blueprint.yaml": "version: 1\n",
    "declared.json": JSON.stringify({ people: ["alice", "carol"], clients: ["vault"] }),
    "secrets.json": JSON.stringify({ vault: "hunter2" }),
  };
  for (const [name, content] of Object.entries(files))
    writeFileSync(path.join(directory, name), content);
  // It runs the command of `kubectl exec` on this machine.
  const kubectl = '#!/bin/sh\nuntil [ "$1" = python ]; do shift; done\nshift\nexec python3 "$@"\n';
  writeFileSync(path.join(directory, "kubectl"), kubectl, { mode: 0o755 });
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
      if (request.method === "DELETE") return response.writeHead(204).end();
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

describe("hybrid login link", () => {
  const people = [{ username: "bob", email: "bob@example.org" }];
  const own = loginSchema.parse({ hostname: "login.example.org", people });
  const context = { own, directory, stack: "prod", settings: settingsWith({}) };
  const link = (name: string) =>
    withApi(async (env) => {
      const PATH = `${directory}:${env["PATH"] ?? ""}`;
      jest.replaceProperty(process, "env", { ...env, PATH });
      const interruption = new AbortController().signal;
      return { code: await command({ ...context, args: ["link", name], interruption }) };
    });
  afterEach(() => {
    jest.restoreAllMocks();
  });

  it("prints a link at the host name, for a user name or an address", async () => {
    const log = jest.spyOn(console, "log").mockImplementation();
    jest.spyOn(console, "error").mockImplementation();
    const { changes } = await link("Bob@example.org");
    expect(log.mock.calls).toEqual([
      ["https://login.example.org/if/flow/hybrid-set-password/?flow_token=abc"],
    ]);
    expect([...changes.keys()]).toEqual(["POST /core/users/3/recovery/"]);
  });

  it("refuses a removed person", async () => {
    await expect(link("dave")).rejects.toThrow(/^username: expected an active user.*got "dave"/);
  });
});
