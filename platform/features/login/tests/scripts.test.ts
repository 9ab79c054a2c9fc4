import { run } from "../../../../base/processes";
import { exampleText } from "../../../../tests/support/examples";
import { closeFakes, deployedProject, FakeCluster } from "../../../../tests/support/fakeCluster";
import { runHybrid } from "../../../../tests/support/runHybrid";
import { linkScript } from "../authentik/scripts";
import { apply, collections, type Options, withApi } from "./api";

/* Real Python runs the scripts against a model of Authentik's API. */

const loginsOfBob = [
  "DELETE /core/authenticated_sessions/bob/",
  "DELETE /core/tokens/uid3-password-reset/",
  "DELETE /core/tokens/script/",
];

describe("the script that applies the blueprint", () => {
  it("passes the secrets, and withdraws only what the stack file had declared", async () => {
    const stored = collections();
    const { code, changes, bodyOf } = await apply({ stored });
    expect(changes).toEqual([
      "PATCH /core/users/3/",
      ...loginsOfBob,
      ...[3, 4, 5, 1].map((pk) => `PATCH /core/users/${pk}/`),
      "POST /crypto/certificatekeypairs/generate/",
      "POST /managed/blueprints/import/",
      // An administrator without a second factor
      "DELETE /core/authenticated_sessions/akadmin/",
      "DELETE /oauth2/refresh_tokens/expired/",
      "DELETE /oauth2/refresh_tokens/left-group/",
      "DELETE /core/applications/app-old/",
      "DELETE /policies/expression/b/",
      "DELETE /providers/oauth2/3/",
      "PATCH /admin/settings/",
    ]);
    expect(stored["/core/users/"]?.slice(2, 5)).toMatchObject([
      { username: "bob", is_active: false, email: "" },
      { username: "carol", is_active: true },
      { username: "dave", is_active: false, email: "" },
    ]);
    expect(stored["/admin/settings/"]).toEqual([{ avatars: "initials" }]);
    expect(bodyOf("/managed/blueprints/import/")).toContain(
      'version: 1\ncontext: {"vault": "hunter2"}\n',
    );
    expect(code).toBe(0);
  });

  it("repeats the revocation of a removed person after a refusal", async () => {
    const stored = collections();
    const rejected = "/core/authenticated_sessions/bob/";
    expect(await apply({ stored, rejected })).toMatchObject({ code: 1 });
    expect((await apply({ stored })).changes).toEqual(expect.arrayContaining(loginsOfBob));
  });

  it("fails with the reason of a rejection, which has the status 200, and prints no secret", async () => {
    const logs = [{ log_level: "warning", event: "Entry invalid: hunter2 is too short" }];
    const { code, stderr } = await apply({
      imported: { success: false, logs },
    });
    expect(stderr).toMatch(/^hybrid:login: the blueprint is rejected: Entry invalid: <secret> is/);
    expect(code).toBe(1);
  });

  it.each([
    [false, 1],
    [true, 0],
  ])("with 'imported: %s' of a valid blueprint, exits with %d", async (imported, code) => {
    expect(await apply({ imported: { success: true, imported, logs: [] } })).toMatchObject({
      code,
    });
  });

  it("keeps the avatars that the owner has chosen", async () => {
    const stored = { ...collections(), "/admin/settings/": [{ avatars: "gravatar" }] };
    expect((await apply({ stored })).changes).not.toContain("PATCH /admin/settings/");
  });

  it("fails if Authentik has not applied the blueprint with its token", async () => {
    const { code, stderr } = await apply({ token: "other" });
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

  it("prints a link at the host name, for a user name or an address, and ends all earlier logins", async () => {
    const { changes, stdout } = await login("link", "Bob@example.org");
    expect(stdout).toBe("https://login.example.org/if/flow/hybrid-set-password/?flow_token=abc\n");
    expect(changes).toEqual([
      "POST /core/users/3/recovery/",
      "POST /core/users/3/set_password/",
      ...loginsOfBob,
      "POST /core/users/3/recovery/",
    ]);
  });

  it("deletes the factors, sessions and tokens of one person", async () => {
    const { changes, stdout } = await login("reset-factor", "alice");
    expect(changes).toEqual([
      "DELETE /authenticators/admin/totp/2/",
      "DELETE /authenticators/admin/webauthn/3/",
      "DELETE /core/authenticated_sessions/alice/",
      "DELETE /oauth2/refresh_tokens/admitted/",
      "DELETE /core/tokens/phone/",
    ]);
    expect(stdout).toContain("factors of alice (2)");
  });

  const link = (name: string, options?: Options) =>
    withApi((env) => run("python3", ["-", name], { env, input: linkScript }), options);

  it("keeps the password if Authentik creates no link", async () => {
    const rejected = "/core/users/1/recovery/";
    expect(await link("akadmin", { rejected })).toMatchObject({
      code: 1,
      changes: [`POST ${rejected}`],
    });
  });

  it("never deletes its own token", async () => {
    expect((await link("hybrid-deployment")).changes.join()).not.toContain("DELETE");
  });

  it("refuses a removed person", async () => {
    const { code, stderr } = await login("link", "dave");
    expect([code, stderr]).toEqual([
      1,
      expect.stringMatching(/^username: expected an active user.*got "dave"/m),
    ]);
  });
});
