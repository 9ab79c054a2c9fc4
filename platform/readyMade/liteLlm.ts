import { besideHostname, type ReadyMade, trustedProxies } from "./entry";
import { clusterModels } from "./modelApi";

const configFile = "/etc/litellm/config.yaml";

/** Each model of the server is `local/<its name>`. */
const withClusterModels = `model_list:
  - model_name: local/*
    litellm_params:
      model: openai/*
      api_base: os.environ/LOCAL_API_BASE
      api_key: os.environ/LOCAL_API_KEY
litellm_settings:
  check_provider_endpoint: true
`;

const loginVariables = {
  GENERIC_CLIENT_ID: "$(OIDC_CLIENT_ID)",
  GENERIC_CLIENT_SECRET: "$(OIDC_CLIENT_SECRET)",
  GENERIC_AUTHORIZATION_ENDPOINT: "$(OIDC_AUTHORIZATION_URL)",
  GENERIC_TOKEN_ENDPOINT: "$(OIDC_TOKEN_URL)",
  GENERIC_USERINFO_ENDPOINT: "$(OIDC_USERINFO_URL)",
  GENERIC_SCOPE: "$(OIDC_SCOPES)",
  // The default is the user name, which can change.
  GENERIC_USER_ID_ATTRIBUTE: "sub",
  GENERIC_USER_DISPLAY_NAME_ATTRIBUTE: "name",
  GENERIC_ROLE_MAPPINGS_GROUP_CLAIM: "$(OIDC_GROUPS_CLAIM)",
  GENERIC_ROLE_MAPPINGS_ROLES: '{"proxy_admin": ["$(OIDC_ADMIN_GROUP)"]}',
  // This role creates no key, which could spend the owner's money.
  GENERIC_ROLE_MAPPINGS_DEFAULT_ROLE: "internal_user_viewer",
};

export const liteLlm: ReadyMade = {
  title: "LiteLLM",
  purpose: "one API with keys and budgets for many models",
  repositories: [
    "ghcr.io/berriai/litellm-non_root",
    "ghcr.io/berriai/litellm",
    "ghcr.io/berriai/litellm-database",
    "docker.litellm.ai/berriai/litellm",
  ],
  lowestSafe: [
    {
      versions: ["1.108.21", "1.111.1"],
      advisory: "GHSA-pr9m-xfj5-j534",
      impact: "anyone who reaches it can become an administrator",
    },
    {
      versions: ["1.100.4", "1.101.3", "1.102.2", "1.103.1"],
      advisory: "GHSA-7hp6-4w63-5g45",
      impact: "a user can become an administrator and run code",
    },
  ],
  tested: "1.108.33: a chat answer, without PostgreSQL",
  database: "postgres",
  peakConnections: () => 10,
  hasOwnDatabase: ({ variables }) => variables.includes("DATABASE_URL"),
  login: { mode: "oidc", redirects: ["/sso/callback"] },
  lanObstacle: besideHostname("returns each login to HTTPS"),
  firstLogin: {
    user: "admin",
    secret: "UI_PASSWORD",
    path: "/fallback/login",
    note: "Add your providers under Models, and create a key for each client under Virtual Keys.",
  },
  limits: () => ({ user: "its migrations write to directories of user 65534" }),
  settings(facts) {
    const models = clusterModels(facts, "LOCAL_API_BASE", "LOCAL_API_KEY");
    const hasModels = models.env !== undefined || facts.variables.includes("LOCAL_API_BASE");
    return {
      image: "ghcr.io/berriai/litellm-non_root:v1.108.34",
      site: "home",
      port: 4000,
      args: ["--config", configFile, "--port", "4000", "--telemetry", "False"],
      env: {
        // Without it, every request is accepted.
        LITELLM_MASTER_KEY: "sk-$(MASTER_KEY)",
        PROXY_BASE_URL: "$(HYBRID_URL)",
        // Otherwise Uvicorn redirects /ui to http://.
        FORWARDED_ALLOW_IPS: trustedProxies(facts.gatewayNetworks),
        STORE_MODEL_IN_DB: "True",
        ...models.env,
        ...(facts.login && loginVariables),
      },
      secrets: {
        MASTER_KEY: { generate: 48 },
        LITELLM_SALT_KEY: { generate: 48 },
        UI_PASSWORD: { generate: 24 },
        ...models.secrets,
      },
      files: { [configFile]: hasModels ? withClusterModels : "model_list: []\n" },
      user: 65_534,
      memoryMiB: 1024,
      memoryLimitMiB: 4096,
      startSeconds: 600,
      health: "/health/liveliness",
    };
  },
};
