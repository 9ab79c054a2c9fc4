import type { Client } from "../clients";
import type { LoginSettings } from "../schema";
import { blueprintText, type Entry, find, isMember, keyOf, Tag } from "./entries";
import { defaults, flowModel, passwordFlows } from "./flows";
import { loginFlow } from "./loginFlow";

export const firstAdministrator = "akadmin";
/** The account whose token applies the blueprint. */
export const serviceAccount = "hybrid-deployment";
/** The folder of the people of the stack file. */
export const peoplePath = "hybrid";
/** Begins the names of the providers and policies that the stack file declares. */
export const prefix = "hybrid: ";
export const signingKey = "hybrid-tokens";
/** The scopes that keep the mappings of Authentik. */
export const managedScopes = ["openid", "profile", "offline_access"].map(
  (scope) => `goauthentik.io/providers/oauth2/scope-${scope}`,
);

/** Authentik gives it to its first administrator. Applications know that account by it. */
export const firstAddress = "root@example.com";

const groupModel = "authentik_core.group";
const userModel = "authentik_core.user";
const mappingModel = "authentik_providers_oauth2.scopemapping";
const groupKey = (name: string): Tag => keyOf(`group ${name}`);

function accounts(own: LoginSettings, clients: readonly Client[]): readonly Entry[] {
  const { adminGroup, userGroup, people } = own;
  const named = [...people, ...clients].flatMap(({ groups = [] }) => groups);
  return [
    ...[...new Set([adminGroup, userGroup, ...named])].map((name) => ({
      model: groupModel,
      id: `group ${name}`,
      identifiers: { name },
      attrs: { is_superuser: name === adminGroup },
    })),
    {
      model: userModel,
      conditions: [find(userModel, "username", firstAdministrator)],
      identifiers: { username: firstAdministrator },
      attrs: { groups: [groupKey(adminGroup)] },
    },
    // Anyone could have a link mailed to that address. One that the owner has set stays.
    {
      model: userModel,
      conditions: [
        new Tag("Find", [userModel, ["username", firstAdministrator], ["email", firstAddress]]),
      ],
      identifiers: { username: firstAdministrator },
      attrs: { email: "" },
    },
    // Without `is_active`: a person whom an administrator has deactivated stays so.
    ...people.map(({ username, email, name = username, groups = [userGroup] }) => ({
      model: userModel,
      identifiers: { username },
      attrs: { name, email, path: peoplePath, groups: groups.map(groupKey) },
    })),
  ];
}

/** People cannot change their address, so it counts as verified. */
const mappings = ({ adminGroup }: LoginSettings): readonly Entry[] =>
  Object.entries({
    email: `default = "${firstAddress}" if request.user.username == "${firstAdministrator}" else ""
return {"email": request.user.email or default, "email_verified": True}`,
    profile: `return {"roles": ["admin" if ${isMember([adminGroup])} else "user"]}`,
  }).map(([scope, expression]) => ({
    model: mappingModel,
    id: `scope ${scope}`,
    identifiers: { name: `${prefix}${scope}` },
    attrs: { scope_name: scope, expression },
  }));

const redirect = (uri: string) =>
  uri.endsWith("*")
    ? {
        matching_mode: "regex",
        url: `${uri.slice(0, -1).replaceAll(/[^\w/:-]/g, String.raw`\$&`)}.*`,
      }
    : { matching_mode: "strict", url: uri };

function clientEntries(client: Client, key: string): readonly Entry[] {
  const { login, title, groups, redirectUris, url, isPublic } = client;
  const { clientId } = login;
  const name = `${prefix}${clientId}`;
  const [provider, application, policy] = ["provider", "application", "policy"].map(
    (kind) => `${kind} ${clientId}`,
  ) as [string, string, string];
  return [
    {
      model: "authentik_providers_oauth2.oauth2provider",
      id: provider,
      identifiers: { name },
      attrs: {
        client_id: clientId,
        client_type: isPublic ? "public" : "confidential",
        ...(!isPublic && { client_secret: new Tag("Context", clientId) }),
        // Without them, every login fails.
        grant_types: ["authorization_code", "refresh_token"],
        redirect_uris: redirectUris.map(redirect),
        authorization_flow: find(flowModel, "slug", defaults.authorization),
        invalidation_flow: find(flowModel, "slug", defaults.invalidation),
        signing_key: find("authentik_crypto.certificatekeypair", "name", key),
        property_mappings: [
          ...managedScopes.map((managed) => find(mappingModel, "managed", managed)),
          keyOf("scope email"),
          keyOf("scope profile"),
        ],
        // The default depends on the database, so applications would know nobody after a rebuild.
        sub_mode: "user_username",
        issuer_mode: "per_provider",
        include_claims_in_id_token: true,
        access_token_validity: "minutes=5",
        refresh_token_validity: "days=30",
        // By default each refresh revokes its token, which fails the parallel requests of a browser.
        refresh_token_threshold: "days=7",
      },
    },
    {
      model: "authentik_core.application",
      id: application,
      identifiers: { slug: clientId },
      attrs: {
        name: title,
        provider: keyOf(provider),
        meta_launch_url: url ?? "",
        meta_hide: url === undefined,
        policy_engine_mode: "all",
      },
    },
    // One policy, because the binding of a group would outlive its line in the stack file.
    {
      model: "authentik_policies_expression.expressionpolicy",
      id: policy,
      identifiers: { name },
      attrs: { expression: `return ${isMember(groups)}` },
    },
    {
      model: "authentik_policies.policybinding",
      identifiers: { target: keyOf(application), policy: keyOf(policy), order: 0 },
      attrs: { enabled: true, negate: false, failure_result: false },
    },
  ];
}

/** All that the stack file declares. Authentik applies it in one transaction. The client secrets are its context. */
export const blueprintOf = (
  own: LoginSettings,
  clients: readonly Client[],
  hasRelay: boolean,
  key: string,
): string =>
  blueprintText("hybrid", [
    ...accounts(own, clients),
    ...passwordFlows(hasRelay),
    ...loginFlow(own),
    ...mappings(own),
    ...clients.flatMap((client) => clientEntries(client, key)),
  ]);

/**
 * The worker applies it whenever the file changes. A bootstrap token would count only in an empty database, not
 * in one that is restored or kept.
 */
export const accessBlueprint = (token: string): string =>
  blueprintText("hybrid access", [
    {
      model: groupModel,
      id: "group",
      identifiers: { name: serviceAccount },
      attrs: { is_superuser: true },
    },
    {
      model: userModel,
      id: "user",
      identifiers: { username: serviceAccount },
      attrs: { name: serviceAccount, type: "service_account", groups: [keyOf("group")] },
    },
    {
      model: "authentik_core.token",
      identifiers: { identifier: serviceAccount },
      attrs: { user: keyOf("user"), intent: "api", expiring: false, key: token },
    },
  ]);
