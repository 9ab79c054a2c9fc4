import { besideHostname, type EntryFacts, type ReadyMade, siblingOf, sleeps } from "./entry";
import { connector } from "./media";
import { clusterModels, namesOf } from "./modelApi";
import { searxngUrl } from "./searxng";

const data = "/app/backend/data";
const administrator = "admin@localhost";

const loginVariables = {
  ENABLE_OAUTH_SIGNUP: "true",
  OPENID_PROVIDER_URL: "$(OIDC_DISCOVERY_URL)",
  OPENID_REDIRECT_URI: "$(OIDC_REDIRECT_URI)",
  OAUTH_CLIENT_ID: "$(OIDC_CLIENT_ID)",
  OAUTH_CLIENT_SECRET: "$(OIDC_CLIENT_SECRET)",
  OAUTH_SCOPES: "$(OIDC_SCOPES)",
  OAUTH_CODE_CHALLENGE_METHOD: "S256",
  ENABLE_OAUTH_ROLE_MANAGEMENT: "true",
  OAUTH_ROLES_CLAIM: "$(OIDC_GROUPS_CLAIM)",
  OAUTH_ALLOWED_ROLES: "$(OIDC_ALLOWED_GROUPS)",
  OAUTH_ADMIN_ROLES: "$(OIDC_ADMIN_GROUP)",
};

/** They decide who gets a role. Without one, an account is pending, and can do nothing. */
const roleVariables = /^(ENABLE_OAUTH_ROLE_MANAGEMENT|OAUTH_\w*ROLES\w*|DEFAULT_USER_ROLE)$/i;

function webVariables(facts: EntryFacts): Record<string, string> {
  const search = searxngUrl(facts);
  const crawler = siblingOf(facts, "firecrawl")?.name;
  return {
    ...(search !== undefined && {
      ENABLE_WEB_SEARCH: "true",
      WEB_SEARCH_ENGINE: "searxng",
      SEARXNG_QUERY_URL: `${search}/search`,
    }),
    ...(crawler !== undefined && {
      WEB_LOADER_ENGINE: "firecrawl",
      FIRECRAWL_API_BASE_URL: `http://${crawler}.${crawler}`,
    }),
  };
}

/**
 * Only administrators see a model until one of them shares it. A model that has settings keeps them. The script waits for
 * the migrations, and then writes to the database, because the password of the administrator can have changed.
 */
const shareModels = `python3 - <<'EOF'
import asyncio, os, urllib.request
urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://127.0.0.1:{os.environ.get('PORT', 8080)}/health")
from open_webui.models.models import ModelForm, Models
from open_webui.models.users import Users
async def share():
    admin = await Users.get_super_admin_user()
    everybody = [{"principal_type": "user", "principal_id": "*", "permission": "read"}]
    for name in os.environ["SHARED_MODELS"].split():
        form = ModelForm(id=name, name=name, meta={}, params={}, access_grants=everybody)
        assert await Models.get_model_by_id(name) or await Models.insert_new_model(form, admin.id)
asyncio.run(share())
os._exit(0)
EOF`;

const sharing = (models: readonly string[]) => ({
  ...connector(shareModels, {}),
  env: { SHARED_MODELS: models.toSorted().join(" ") },
  memoryLimitMiB: 512,
});

/** With a database and a bucket, its directory has only caches. */
const isStateless = ({ database, variables }: EntryFacts): boolean =>
  (database || variables.includes("DATABASE_URL")) && variables.includes("STORAGE_PROVIDER");

export const openWebUi: ReadyMade = {
  title: "Open WebUI",
  purpose: "chat with language models",
  repositories: ["ghcr.io/open-webui/open-webui", "docker.io/openwebui/open-webui"],
  lowestSafe: [
    {
      versions: ["0.13.5"],
      advisory: "see its release notes",
      impact: "it has vulnerabilities whose details are not published",
    },
  ],
  tested: "0.12.4: a chat answer, PostgreSQL, login",
  database: { extensions: ["vector"] },
  peakConnections: (env) => ("DATABASE_POOL_SIZE" in env ? NaN : 45),
  isDatabaseOptional: true,
  hasOwnDatabase: ({ variables }) => variables.includes("DATABASE_URL"),
  login: { mode: "oidc", redirects: ["/oauth/oidc/login/callback"] },
  groupGap({ variables }, groups, adminGroup) {
    const own = variables.find((name) => roleVariables.test(name));
    if (own !== undefined) return { reason: `your ${own} decides whom Open WebUI admits` };
    if (groups.includes(adminGroup)) return undefined;
    return {
      reason: `Open WebUI also admits ${adminGroup}`,
      edit: `add ${adminGroup} to 'groups'`,
    };
  },
  lanObstacle: besideHostname("sends its cookies only over HTTPS"),
  firstLogin: { user: administrator, secret: "WEBUI_ADMIN_PASSWORD" },
  staysAwake: (facts) =>
    isStateless(facts)
      ? undefined
      : "its volume has its data, unless it has a database and a bucket for uploads (STORAGE_PROVIDER in 'env')",
  // Each start replaces its files.
  cleans: {
    directories: ["/app/backend/open_webui/static"],
    startedMark: `\${DATA_DIR:-${data}}/uploads`,
  },
  limits: () => ({ data: "DATA_DIR", port: "PORT" }),
  settings(facts) {
    const { database, login, hostname, variables } = facts;
    const models = clusterModels(facts, "OPENAI_API_BASE_URL", "OPENAI_API_KEY");
    return {
      image: "ghcr.io/open-webui/open-webui:v0.13.5",
      site: "home",
      port: 8080,
      env: {
        WEBUI_URL: "$(HYBRID_URL)",
        // The first account is the administrator, whatever `ENABLE_SIGNUP` is. This creates it before the port opens.
        WEBUI_ADMIN_EMAIL: administrator,
        ENABLE_SIGNUP: "false",
        ...(hostname !== undefined && {
          CORS_ALLOW_ORIGIN: [facts.own["hostname"]]
            .flat()
            .map((name) => `https://${String(name)}`)
            .join(";"),
          WEBUI_SESSION_COOKIE_SECURE: "true",
        }),
        ...(facts.hasLanAddress && {
          // The first start stores it, and it would outlast a later host name. Without it, the request's address counts.
          WEBUI_URL: "",
          CORS_ALLOW_ORIGIN: "$(HYBRID_URL)",
          // The image trusts every address.
          FORWARDED_ALLOW_IPS: "$(HYBRID_PROXY_CIDR)",
        }),
        ENABLE_OLLAMA_API: String(variables.some((name) => name.startsWith("OLLAMA_BASE_URL"))),
        // The image's is that of root.
        HOME: data,
        // PyTorch fails for a user without a name.
        USER: "app",
        ...(database && { VECTOR_DB: "pgvector", PGVECTOR_CREATE_EXTENSION: "false" }),
        ...models.env,
        ...webVariables(facts),
        ...(login && loginVariables),
      },
      secrets: {
        WEBUI_SECRET_KEY: { generate: 48 },
        WEBUI_ADMIN_PASSWORD: { generate: 24 },
        // Firecrawl ignores it, but an empty key is an invalid header.
        ...(siblingOf(facts, "firecrawl") && { FIRECRAWL_API_KEY: { generate: 16 } }),
        ...models.secrets,
      },
      ...(models.env && facts.models?.length && { containers: [sharing(facts.models)] }),
      calls: namesOf(facts, "searxng", "firecrawl", "litellm", "mcpo"),
      ...(sleeps(facts) && isStateless(facts) ? { scratch: [data] } : { volumes: { [data]: 10 } }),
      ...(!facts.database && { sqlite: [`${data}/webui.db`, `${data}/vector_db/*.sqlite3`] }),
      user: 1000,
      memoryMiB: 1024,
      memoryLimitMiB: 4096,
      // The first start downloads the model for embeddings.
      startSeconds: 900,
      health: "/health",
    };
  },
};
