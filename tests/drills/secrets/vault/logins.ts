import { oidcSteps, redirectUris } from "../../../../components/vault/configurationSteps";
import { accounts, externalSecretsAccounts } from "../../../../components/vault/names";
import { policyNames } from "../../../../components/vault/policies";
import { textAt, valueAt } from "../../../../base/json";
import { toStrings } from "../../../../base/values";
import { externalVault, flavor, groups } from "../../grounds/daemons/vault/configuration";
import { VaultClient } from "../../grounds/daemons/vault/server";
import { oidcProvider } from "../../grounds/daemons/vault/services";
import { healthy, type VaultDrill, type VaultStage } from "../../grounds/daemons/vault/stage";

/** Requests, and the roles that may send them. Vault rejects them for all other roles. */
const requests: readonly (readonly [string, string, object | undefined, readonly string[]])[] = [
  ["GET", "services/data/app", undefined, ["admin", "editor", "reader", "seeder"]],
  ["POST", "services/data/app", { data: { key: "new" } }, ["admin", "editor", "seeder"]],
  ["LIST", "services/metadata/", undefined, ["admin", "editor", "viewer"]],
  ["POST", "services/metadata/app", { custom_metadata: {} }, ["admin", "seeder"]],
  ["PUT", "services/destroy/app", { versions: [1] }, ["admin", "editor"]],
  ["GET", "break-glass/recovery-key", undefined, ["admin"]],
  ["GET", "sys/storage/raft/snapshot", undefined, ["admin", "snapshot"]],
  ["PUT", "sys/policies/acl/new", { policy: "" }, ["admin", "configuration"]],
  ["POST", "auth/token/create", { policies: ["admin"] }, ["admin"]],
];

/** Returns the token of a login; empty if Vault rejects it. */
async function logIn(stage: VaultStage, role: string, jwt: string): Promise<string> {
  const { body } = await stage.client().request("POST", "auth/kubernetes/login", { role, jwt });
  return textAt(body, "auth", "client_token");
}

/** The same for the OIDC user of a group, with the requests that a browser sends. */
async function logInWithOidc(stage: VaultStage, role: string, group: string): Promise<string> {
  const start = { role, redirect_uri: redirectUris[1] };
  const { body } = await stage.client().request("POST", "auth/oidc/oidc/auth_url", start);
  const authUrl = textAt(body, "data", "auth_url");
  if (authUrl === "") return "";
  const target = `auth/userpass/login/${group}`;
  const user = await new VaultClient(externalVault.url).request("POST", target, {
    password: group,
  });
  const provider = new VaultClient(externalVault.url, textAt(user.body, "auth", "client_token"));
  const authorize = `${oidcProvider}/authorize${new URL(authUrl).search}`;
  const { body: consent } = await provider.request("GET", authorize);
  const callback = `code=${textAt(consent, "code")}&state=${textAt(consent, "state")}`;
  const login = await stage.client().request("GET", `auth/oidc/oidc/callback?${callback}`);
  return textAt(login.body, "auth", "client_token");
}

export const logins: VaultDrill = {
  name: "logins",
  description: "service accounts and OIDC groups get their own role and no other rights",
  run: async (context) => {
    const { stage } = context;
    await healthy(context);
    const tokens = new Map<string, string>();
    const checkRoles = async (own: string, logInAs: (role: string) => Promise<string>) => {
      const accepted = [];
      for (const role of policyNames) {
        const token = await logInAs(role);
        if (token === "") continue;
        accepted.push(role);
        tokens.set(role, token);
      }
      context.check(`the client of the role ${own} gets no other role`, accepted, [own]);
    };
    for (const account of Object.values({ ...accounts, ...externalSecretsAccounts })) {
      const jwt = await stage.issueToken(account);
      await checkRoles(account.replace("vault-", ""), (role) => logIn(stage, role, jwt));
    }
    for (const [own, group] of Object.entries(groups)) {
      await checkRoles(own, (role) => logInWithOidc(stage, role, group.join()));
    }
    context.check("each policy has a login", [...tokens.keys()].toSorted(), policyNames.toSorted());

    await (await stage.admin()).request("POST", "services/data/app", { data: { key: "first" } });
    for (const [method, target, body, expected] of requests) {
      const allowed = [];
      for (const [role, token] of tokens) {
        const { status } = await stage.client(token).request(method, target, body);
        if (status !== 403) allowed.push(role);
      }
      context.check(`${method} ${target}: allowed roles`, allowed.toSorted(), expected);
    }
    const metrics = await stage.client().request("GET", "sys/metrics?format=prometheus");
    context.check("metrics need no token", metrics.status, 200);
  },
};

export const loginJob: VaultDrill = {
  name: "provider down",
  description: "the request of the login job fails without the provider, and the server logs why",
  run: async (context) => {
    const { stage } = context;
    const { active } = await healthy(context);
    const oidc = stage.settings.oidc && { ...stage.settings.oidc, issuer: "https://127.0.0.1:1" };
    const target = "auth/oidc/config";
    const step = oidcSteps(flavor, oidc, undefined, true).find(({ path }) => path === target);
    const request = { ...step?.body, oidc_client_secret: "unused" };
    const { body } = await (await stage.admin()).request("POST", target, request);
    // OpenBao appends the cause.
    const [error] = toStrings(valueAt(body, "errors"));
    context.check("the response", error?.split(":")[0], "error checking oidc discovery URL");
    await context.eventually("the log", true, () =>
      /auth\.oidc.*connection refused/.test(active.log),
    );
  },
};
