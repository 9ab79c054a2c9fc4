import { type EntryFacts, type ReadyMade, siblingOf } from "./entry";

const configFile = "/app/config.json";

/** The owner's server, or else the Synapse of the stack. */
function serverOf(facts: EntryFacts): string | undefined {
  if (facts.variables.includes("HOMESERVER_URL")) return "$(HOMESERVER_URL|json)";
  const hostname = siblingOf(facts, "synapse")?.hostname;
  return hostname === undefined ? undefined : `https://${hostname}`;
}

export const element: ReadyMade = {
  title: "Element",
  purpose: "Matrix client for the browser",
  repositories: ["docker.io/vectorim/element-web", "ghcr.io/element-hq/element-web"],
  lowestSafe: [
    {
      versions: ["1.12.32"],
      advisory: "CVE-2026-119407",
      impact: "a crafted link can log a user out",
    },
  ],
  lanObstacle: () => "needs HTTPS: browsers give its encryption only to a secure page",
  missing: (facts) =>
    serverOf(facts) !== undefined || facts.files.includes(configFile)
      ? []
      : [
          {
            key: "env.HOMESERVER_URL",
            expected: "the URL of a Matrix server, or an application with 'use: synapse'",
            edit: "add HOMESERVER_URL to 'env', such as https://matrix.example.org,",
          },
        ],
  example: { env: { HOMESERVER_URL: "https://matrix.example.net" } },
  limits: () => ({ user: "only user 101 can configure its nginx", port: "ELEMENT_WEB_PORT" }),
  settings: (facts) => ({
    image: "docker.io/vectorim/element-web:v1.12.32",
    site: "home",
    port: 8080,
    env: { ELEMENT_WEB_PORT: "8080" },
    templates: {
      [configFile]: JSON.stringify({
        default_server_config: { "m.homeserver": { base_url: serverOf(facts) } },
        disable_guests: true,
        setting_defaults: { "UIFeature.registration": false },
      }),
    },
    egress: "none",
    // The image names its user: nginx.
    user: 101,
    memoryMiB: 32,
    memoryLimitMiB: 128,
    health: "/config.json",
  }),
};
