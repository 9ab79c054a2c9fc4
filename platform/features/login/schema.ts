import { z } from "zod";
import { valueAt } from "../../../base/values";
import { cleanForm } from "../../../config/sections/values/cleanForm";
import { rootKeys } from "../../../config/sections/values/rootKeys";
import { dnsLabel, dnsName, httpsUrl } from "../../../config/sections/values/formats";
import { spelt, words } from "../../../config/sections/values/spellings";

/** Lists of groups are separated by commas in variables and headers. */
export const groupName = z
  .string()
  .trim()
  .regex(/^[^\p{C},]{1,150}$/u, "a group name without a comma, such as 'family'");

const scope = z
  .string()
  .regex(/^[\x21\x23-\x2B\x2D-\x5B\x5D-\x7E]+$/, "a scope without spaces such as 'profile'");

const provider = z.strictObject({
  issuer: z
    .string()
    .trim()
    .describe(
      "Issuer URL, exactly as the provider states it. Keycloak: `https://<host>/realms/<realm>`. Authentik has one for each client: `https://<host>/application/o/{client}/`.",
    ),
  endpoints: z
    .strictObject({
      authorization: httpsUrl.describe("`authorization_endpoint` of the discovery document."),
      token: httpsUrl.describe("`token_endpoint` of the discovery document."),
      userinfo: httpsUrl.describe("`userinfo_endpoint` of the discovery document."),
      jwks: httpsUrl.describe("`jwks_uri` of the discovery document."),
      logout: httpsUrl.optional().describe("`end_session_endpoint` of the discovery document."),
    })
    .optional()
    .describe("Required for a provider other than Keycloak and Authentik."),
  groupsClaim: z
    .string()
    .regex(/^[\w:/.-]+$/, "a claim such as 'groups'")
    .default("groups")
    .describe("Claim of the ID token that lists the groups of a person."),
  scopes: z
    .array(scope)
    .default([])
    .describe("Scopes that every client requests besides `openid`, `profile` and `email`."),
  restrictedClients: z
    .array(z.string().trim().min(1))
    .optional()
    .describe(
      "Ids of the clients that you have restricted to their groups at the provider, such as `app-gitlab`. The preview refuses each other client that does not check its groups itself (docs/features/login.md#restrict-a-client).",
    ),
  caFile: rootKeys.caFile,
  ca: z
    .string()
    .optional()
    .describe(
      "Root certificates of the provider in PEM, in place of `caFile`. Default: the public roots.",
    ),
});

const person = z.strictObject({
  username: z
    .string()
    .regex(/^[a-z0-9][a-z0-9._@-]{0,62}$/, "a user name in lower case, such as 'alice'")
    .regex(/^(?!(akadmin|hybrid-deployment)$)/, "a user name that Authentik does not have already")
    .describe("Name for the login. A new name is a new person."),
  email: z.email("an e-mail address").describe("Applications identify the person by it."),
  name: z.string().trim().min(1).optional().describe("Full name. Default: the user name."),
  groups: z
    .array(groupName)
    .optional()
    .describe("Groups of the person. Default: the group of users."),
});

const kubectl = z.strictObject({
  enabled: z.boolean().default(true).describe("Whether the API servers accept the login."),
  roles: z
    .array(
      z.strictObject({
        group: groupName.describe("The group that gets the role."),
        role: z.enum(["view", "edit", "admin", "cluster-admin"]).describe("A role of Kubernetes."),
        apps: z
          .array(dnsLabel)
          .min(1)
          .optional()
          .describe("Applications in whose namespaces it applies. Default: the whole cluster."),
      }),
    )
    .default([])
    .describe("Roles besides `cluster-admin` for the administrators."),
});

const defaultAdminGroup = "admins";

/** The administrators' group of a stack file before its validation, which reports an invalid name. */
export const adminGroupIn = (sections: unknown): string =>
  groupName.safeParse(cleanForm(groupName, valueAt(sections, "login", "adminGroup"))).data ??
  defaultAdminGroup;

export const loginSchema = z
  .strictObject({
    hostname: dnsName.optional().describe("Host name of Authentik. Required without `provider`."),
    provider: provider.optional().describe("Another OIDC provider in place of Authentik."),
    adminGroup: groupName.default(defaultAdminGroup).describe("The group of administrators."),
    userGroup: groupName.default("users").describe("The group of all other people."),
    secondFactor: z
      .enum(["admins", "everyone", "optional"])
      .optional()
      .describe("Who needs a passkey or a code at Authentik. Default: `admins`."),
    people: z.array(person).default([]).describe("People in Authentik."),
    kubectl: kubectl
      .prefault({})
      .describe("`kubectl` by person (docs/features/login.md#kubectl-and-vault-by-person)."),
  })
  .describe("One login for applications, Vault and kubectl (docs/features/login.md).");

export type LoginSettings = z.infer<typeof loginSchema>;
export type Person = z.infer<typeof person>;

const options = z.strictObject({
  mode: z
    .enum(["oidc", "proxy"])
    .describe("`oidc`: the application logs people in. `proxy`: a proxy in front of it does."),
  groups: z
    .array(groupName)
    .min(1)
    .optional()
    .describe("Groups that may log in. Default: administrators and users."),
  redirects: z
    .array(
      z
        .string()
        .regex(
          /^(\/|[a-z][a-z0-9+.-]*:\/)[^\s*#]*$/,
          "a path such as '/oauth/callback', or a URI such as 'app.example:/callback'",
        ),
    )
    .min(1)
    .optional()
    .describe(
      "With `oidc`: redirect paths on its host names, or whole URIs. Default: every path on its host names.",
    ),
  scopes: z
    .array(scope)
    .optional()
    .describe("With `oidc`: scopes besides `openid`, `profile` and `email`."),
  open: z
    .array(
      z
        .string()
        .regex(
          /^(?!.*\/\.\.?(\/|$))(\/[\w.~@:+-]+)+(\/|\/\*)?$/,
          "a path such as '/healthz', or '/api/*' for all paths below it",
        ),
    )
    .optional()
    .describe("With `proxy`: paths that need no login. `/api/*` stands for all paths below it."),
});

export type AppLogin = z.infer<typeof options>;

/** The key `login` of an application. */
export const appLoginSchema = z
  .union(
    [
      spelt(
        z.literal(["oidc", "proxy", false]),
        words({ oidc: "oidc", proxy: "proxy", false: false, no: false, off: false }),
      ),
      options,
    ],
    "'oidc', 'proxy', false, or a map such as {mode: proxy, groups: [admins]}",
  )
  .optional()
  .describe(
    "`oidc` gives it a client of the login. `proxy` puts the login in front of it (docs/features/login.md).",
  );

export interface LoginKey {
  readonly login?: z.infer<typeof appLoginSchema>;
}
