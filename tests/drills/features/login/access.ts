import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { get } from "node:https";
import { type Json, objectAt, textAt, valueAt } from "../../../../base/json";
import { hybridOf } from "../../harness/hybrid";
import { modelsUrl, opensVault, wikiUrl } from "./person";
import { clientsIn, hostnames } from "./stack";
import type { LoginDrill } from "./stage";

export const firstRun: LoginDrill = {
  name: "first-run",
  description: "all clients start before the provider's name resolves, and connect when it does",
  run: async (context) => {
    const { stage } = context;
    const visitor = await stage.person("alice");
    const statusOf = (url: string) => async () => (await visitor.request(url)).status;
    const job = await stage.startVaultLoginJob();
    await context.step("without the provider", async () => {
      context.check("the API server is ready", await stage.controlPlane.client.isReady(), true);
      context.check("the proxy redirects to the login", await statusOf(wikiUrl)(), 302);
      await context.eventually("the model proxy rejects", 401, statusOf(`${modelsUrl}/v1/models`));
      await context.eventually("Vault's job waits", true, () => job.log().includes("trying again"));
      context.check("Vault works", await opensVault(await stage.vaultTokenOfAccount()), true);
    });
    await context.step("the provider appears", async () => {
      const { keycloak } = stage;
      const isSettled = async () => !keycloak.server.isRunning || !!(await keycloak.adminToken());
      await context.eventually("Keycloak has started", true, isSettled);
      await keycloak.createRealm(clientsIn(stage.settings));
      stage.publishProvider();
      await context.eventually("Vault's job ends", true, () => job.log().endsWith("done\n"));
      await context.eventually("the API server accepts a login", "allowed", () =>
        visitor.kubectl("get namespaces"),
      );
    });
  },
};

const forged = {
  "X-Forwarded-User": "forged",
  "X-Forwarded-Groups": "admins,family,forged",
  "X-Forwarded-Email": "forged@example.org",
  X_Forwarded_User: "forged",
  "Remote-User": "forged",
  "X-Auth-Request-User": "forged",
  "X-Auth-Request-Groups": "admins,forged",
  "X-Authentik-Username": "forged",
};

const forgedIn = (echo: string): readonly string[] =>
  Object.entries(objectAt(JSON.parse(echo) as Json, "headers"))
    .filter(([, value]) => JSON.stringify(value).includes("forged"))
    .map(([name]) => name);

/** Without a session, and without the normalization that a browser applies to a path. */
async function reachesWiki(path: string, headers: Record<string, string> = {}): Promise<boolean> {
  const request = get({ host: hostnames.wiki, path, headers });
  const [response] = (await once(request, "response")) as [IncomingMessage];
  return response.resume().statusCode === 200;
}

export const applications: LoginDrill = {
  name: "applications",
  description:
    "only the named group passes the proxy, and no forged header reaches the application",
  run: async (context) => {
    const { stage } = context;
    const [bob, carol] = [await stage.person("bob"), await stage.person("carol")];
    const page = await bob.visit(`${wikiUrl}/page?a=1`);
    context.check("the group gets its page", [page.status, page.url], [200, `${wikiUrl}/page?a=1`]);
    const own = JSON.parse((await bob.request(wikiUrl, "GET", forged)).text) as Json;
    const header = (name: string): string => textAt(own, "headers", name);
    context.check(
      "the application gets the person",
      [
        header("remote-user"),
        header("x-forwarded-email"),
        header("remote-groups").split(",").sort(),
      ],
      ["bob", "bob@example.org", ["family", "users"]],
    );
    context.check("forged headers with a session", forgedIn(JSON.stringify(own)), []);
    context.check("another group is refused", (await carol.visit(wikiUrl)).status, 403);
    context.check("forged headers do not log in", await reachesWiki("/", forged), false);

    const open = await carol.request(`${wikiUrl}/public/a`, "GET", forged);
    context.check("an open path needs no login", open.status, 200);
    context.check("forged headers on an open path", forgedIn(open.text), []);
    const lookalikes = [
      "/healthzx",
      "/page?/healthz",
      "/public/../page",
      "/public/%2e%2e/page",
      "/public/..%2fpage",
      "/public/..;/page",
      "/public/..%5cpage",
    ];
    const passed = [];
    for (const path of ["/healthz", ...lookalikes]) if (await reachesWiki(path)) passed.push(path);
    context.check("of similar paths, only the open one passes", passed, ["/healthz"]);
    const otherUri = { "X-Forwarded-Uri": "/healthz" };
    context.check("a header does not open a path", await reachesWiki("/", otherUri), false);

    await stage.stopWikiProxy();
    context.check("a failed proxy closes it", (await bob.request(wikiUrl)).status, 503);
    await stage.restartWikiProxy();
    context.check("a session survives its restart", (await bob.request(wikiUrl)).status, 200);

    const variables = stage.notesVariables;
    const claims = await carol.claimsFor(variables);
    context.check(
      "the variables of 'login: oidc' give issuer and groups",
      [textAt(claims, "iss"), valueAt(claims, variables["OIDC_GROUPS_CLAIM"] ?? "")],
      [variables["OIDC_ISSUER"], ["users"]],
    );
  },
};

export const kubectl: LoginDrill = {
  name: "kubectl",
  description: "each group gets its role with the kubeconfig of 'hybrid credentials', and no other",
  run: async (context) => {
    const commands = [
      "get secrets -A",
      "get pods -n wiki",
      "get secrets -n wiki",
      "get pods -n notes",
    ];
    const allowed = { alice: commands, bob: ["get pods -n wiki"], carol: [], mallory: [] };
    for (const name of ["alice", "bob", "carol", "mallory"] as const) {
      const person = await context.stage.person(name);
      const results = [];
      for (const command of commands) results.push(await person.kubectl(command));
      const own: readonly string[] = allowed[name];
      const expected = commands.map((command) => (own.includes(command) ? "allowed" : "forbidden"));
      context.check(`the rights of ${name}`, results, expected);
    }

    const bob = await context.stage.person("bob");
    const backupsOf = (app: string) => bob.run(hybridOf(), ["app", "backups", app]);
    const [first, second] = [await backupsOf("wiki"), await backupsOf("notes")];
    context.check(
      "a command of hybrid logs in once",
      [first.hasOpenedBrowser, second.hasOpenedBrowser],
      [true, false],
    );
    const match = (text: string, part: string): string => (text.includes(part) ? part : text);
    for (const [what, { output }, part] of [
      ["it reads what the role allows", first, "wiki: has no volume backup"],
      ["it is refused elsewhere", second, 'User "oidc:bob" cannot get'],
    ] as const) {
      context.check(what, match(output, part), part);
    }
  },
};

export const vault: LoginDrill = {
  name: "vault-login",
  description:
    "administrators get into Vault by its command line and its web login, and nobody else",
  run: async (context) => {
    const { stage } = context;
    // The job of the core must not remove the login.
    await stage.initializeVault();
    for (const name of ["alice", "bob"] as const) {
      const person = await stage.person(name);
      const tokens = [await person.vaultToken(), await person.vaultTokenByPage()];
      const results = await Promise.all(tokens.map(opensVault));
      context.check(`${name} gets in`, results, [name === "alice", name === "alice"]);
      if (name === "bob") context.check("he gets no token at all", tokens, ["", ""]);
    }
  },
};

export const models: LoginDrill = {
  name: "models",
  description: "users use the models, administrators manage them, and others are refused",
  run: async (context) => {
    const claimed = { ...forged, "X-Session-User": "alice", "X-Session-Groups": "admins" };
    const expected = { alice: [200, 200], carol: [200, 403], mallory: [401, 401] };
    for (const name of ["alice", "carol", "mallory"] as const) {
      const person = await context.stage.person(name);
      await person.visit(`${modelsUrl}/oauth2/sign_in`);
      const list = await person.request(`${modelsUrl}/v1/models`, "GET", claimed);
      const pull = await person.request(`${modelsUrl}/api/pull`, "POST", claimed);
      context.check(
        `${name} lists and pulls, with forged headers`,
        [list.status, pull.status],
        expected[name],
      );
    }
  },
};
