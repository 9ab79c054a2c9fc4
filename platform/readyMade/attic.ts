import type { ReadyMade } from "./entry";

const configFile = "/etc/attic/server.toml";

/** The sizes of chunks have no defaults. Other values would share no chunk with earlier uploads. */
const configuration = `listen = "0.0.0.0:8080"
api-endpoint = "$(HYBRID_URL)/"

[database]
url = "sqlite:///data/server.db?mode=rwc"

[storage]
type = "local"
path = "/data/storage"

[chunking]
nar-size-threshold = 65536
min-size = 16384
avg-size = 65536
max-size = 262144
`;

const rights =
  "pull push delete create-cache configure-cache configure-cache-retention destroy-cache"
    .split(" ")
    .map((right) => `--${right} '*'`)
    .join(" ");

export const attic: ReadyMade = {
  title: "Attic",
  purpose: "binary cache for Nix",
  repositories: ["ghcr.io/zhaofengli/attic"],
  firstLogin: {
    note: `It has tokens in place of accounts. Create one: hybrid app shell <name> -- /bin/atticadm -f ${configFile} make-token --sub admin --validity 1y ${rights}`,
  },
  settings: () => ({
    // It has no releases: its tags are commits.
    image: "ghcr.io/zhaofengli/attic:b7c905657cb81b8ec9c26b0d9f53aa2e4f231810",
    site: "home",
    port: 8080,
    args: ["--config", configFile],
    // 64 letters and digits are valid Base64.
    secrets: { ATTIC_SERVER_TOKEN_HS256_SECRET_BASE64: { generate: 64 } },
    templates: { [configFile]: configuration },
    volumes: { "/data": 100 },
    sqlite: ["/data/server.db"],
    skipBackup: ["/data"],
    scratch: ["/tmp"],
    egress: "none",
    user: 1000,
    memoryMiB: 128,
    memoryLimitMiB: 1024,
    health: "/",
  }),
};
