import { readFileSync } from "node:fs";
import { numberAt, textAt } from "../../../../base/json";
import { seconds } from "../../grounds/daemons/command";
import { runStep } from "../../grounds/daemons/vault/configuration";
import { VaultClient } from "../../grounds/daemons/vault/server";
import { modelsUrl, opensVault, type Person, vaultUrl, wikiUrl } from "./person";
import { clientSecret, clientsIn, type Name } from "./stack";
import { type LoginContext, type LoginDrill, type LoginStage, refreshSeconds } from "./stage";

/* The rows of docs/features/login.md#failures. A token that outlasts the drill shows what stays; a short one shows what ends. */

const longSeconds = 3_600;
const shortSeconds = 15;
/** An API server remembers a valid token that long. */
const cacheSeconds = 10;

interface Session {
  readonly person: Person;
  readonly vaultToken: string;
}

const everything = ["proxy", "models", "kubectl", "vault"];

/** What a person reaches with the cookies and tokens that they have. */
async function reachOf({ person, vaultToken }: Session): Promise<readonly string[]> {
  const results = [
    (await person.request(wikiUrl)).status === 200,
    (await person.request(`${modelsUrl}/v1/models`)).status === 200,
    (await person.kubectl("get secrets -A")) === "allowed",
    await opensVault(vaultToken),
  ];
  return everything.filter((_, index) => results[index]);
}

async function logIn(stage: LoginStage, name: Name): Promise<Session> {
  const person = await stage.person(name);
  await person.visit(wikiUrl);
  await person.visit(`${modelsUrl}/oauth2/sign_in`);
  return { person, vaultToken: await person.vaultToken() };
}

/** Logs in everywhere, with tokens of this lifetime. */
async function session(context: LoginContext, name: Name, lifetime: number): Promise<Session> {
  await context.stage.keycloak.setTokenLifetime(lifetime);
  const opened = await logIn(context.stage, name);
  context.check(`${name} logs in, for ${String(lifetime)} s`, await reachOf(opened), everything);
  return opened;
}

export const rotation: LoginDrill = {
  name: "rotation",
  description: "after new client secrets at the provider, only kubectl logs in until the next run",
  run: async (context) => {
    const { stage } = context;
    const before = await session(context, "dave", longSeconds);
    for (const { login } of clientsIn(stage.settings).filter(({ isPublic }) => !isPublic)) {
      await stage.keycloak.setSecret(login.clientId, clientSecret(login.clientId, 1));
    }
    await seconds(refreshSeconds + 1);
    context.check("a valid token", await reachOf(before), everything);
    const early = await logIn(stage, "dave");
    context.check("a new login", await reachOf(early), ["kubectl"]);
    const name = async (): Promise<string> =>
      textAt(await early.person.claimsFor(stage.notesVariables), "preferred_username");
    context.check("a new login with 'login: oidc'", await name(), "");

    await stage.deploySecrets(1);
    context.check("a session from before the run", await reachOf(before), everything);
    const late = await logIn(stage, "dave");
    context.check("a new login after the run", await reachOf(late), everything);
    context.check("the same with 'login: oidc'", await name(), "dave");
  },
};

export const removal: LoginDrill = {
  name: "removal",
  description: "a removed person keeps only unexpired tokens, and those of Vault can be revoked",
  run: async (context) => {
    const { stage } = context;
    const { keycloak } = stage;
    const valid = await session(context, "erin", longSeconds);
    const expired = await session(context, "erin", shortSeconds);
    await context.step("erin leaves her groups", async () => {
      await keycloak.removeFromGroups("erin");
      await seconds(shortSeconds + cacheSeconds);
      context.check("a valid token", await reachOf(valid), ["kubectl", "vault"]);
      context.check("an expired token", await reachOf(expired), ["vault"]);
      context.check("a new login", await reachOf(await logIn(stage, "erin")), []);
    });
    const disabled = await session(context, "frank", shortSeconds);
    await context.step("frank is disabled", async () => {
      await keycloak.disable("frank");
      await seconds(shortSeconds + cacheSeconds);
      context.check("an expired token", await reachOf(disabled), ["vault"]);
      context.check("a new login", await reachOf(await logIn(stage, "frank")), []);
    });
    await context.step("the Vault token of erin", async () => {
      const vault = new VaultClient(vaultUrl, valid.vaultToken);
      const { body } = await vault.request("POST", "auth/token/renew-self", { increment: "24h" });
      const hours = Math.ceil(numberAt(body, "auth", "lease_duration") / 3_600);
      context.check("hours to which she can renew it", hours, 8);
      const page = readFileSync("docs/features/login.md", "utf8");
      const [, command = "false"] = /^ *bao (lease revoke .*)/m.exec(page) ?? [];
      await runStep(`vault ${command}`, { VAULT_TOKEN: await stage.vaultTokenOfAccount() });
      context.check("works after the revocation", await opensVault(valid.vaultToken), false);
    });
  },
};

export const outages: LoginDrill = {
  name: "outages",
  description:
    "without database or provider, valid tokens and the administrator's certificate work",
  run: async (context) => {
    const { stage } = context;
    const { keycloak, controlPlane } = stage;
    const valid = await session(context, "dave", longSeconds);
    const expired = await session(context, "dave", shortSeconds);
    const checkAdministrator = async (): Promise<void> => {
      const secrets = await controlPlane.client.request("GET", "/api/v1/secrets");
      context.check("the administrator's certificate", textAt(secrets, "kind"), "SecretList");
      const token = await stage.vaultTokenOfAccount();
      context.check("Vault by the service account", await opensVault(token), true);
    };
    const expiry = seconds(shortSeconds + cacheSeconds);
    for (const [what, stop] of [
      ["the database is down", () => keycloak.stopDatabase()],
      ["the provider is down", () => keycloak.server.end("SIGTERM")],
    ] as const) {
      await context.step(what, async () => {
        await Promise.all([stop(), expiry]);
        context.check("a valid token", await reachOf(valid), everything);
        context.check("an expired token", await reachOf(expired), ["vault"]);
        const late = await logIn(stage, "dave");
        context.check("a new login", await reachOf(late), []);
        const open = await late.person.request(`${wikiUrl}/healthz`);
        context.check("an open path", open.status, 200);
        await checkAdministrator();
      });
    }
    await context.step("API server and proxy restart meanwhile", async () => {
      const apiServer = () => controlPlane.processes.find(({ name }) => name === "kube-apiserver");
      process.kill(apiServer()?.pid ?? Number.NaN, "SIGKILL");
      await context.eventually("it has ended", undefined, () => apiServer()?.pid);
      await controlPlane.becomeReady();
      await stage.restartWikiProxy();
      context.check("a valid token", await reachOf(valid), ["models", "vault"]);
      await checkAdministrator();
    });
  },
};
