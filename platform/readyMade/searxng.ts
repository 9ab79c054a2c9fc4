import { type EntryFacts, type ReadyMade, siblingOf, sleeps } from "./entry";

const port = 8080;

/** Open WebUI and Firecrawl ask for JSON, which the default settings refuse. */
const settingsFile = `use_default_settings: true
server:
  image_proxy: true
search:
  formats: [html, json]
`;

/** Its URL for another application. Port 80 may have the proxy of the login. */
export function searxngUrl(facts: EntryFacts): string | undefined {
  const sibling = siblingOf(facts, "searxng");
  if (sibling === undefined) return undefined;
  return `http://${sibling.name}.${sibling.name}${sleeps(sibling) ? "" : `:${port}`}`;
}

export const searxng: ReadyMade = {
  title: "SearXNG",
  purpose: "metasearch engine",
  repositories: ["docker.io/searxng/searxng", "ghcr.io/searxng/searxng"],
  login: "proxy",
  openToStrangers: "search through it, until the search engines block your address",
  staysAwake(facts) {
    const caller = siblingOf(facts, "open-webui") ?? siblingOf(facts, "firecrawl");
    return facts.login && caller !== undefined
      ? `Knative serves one port, and '${caller.name}' could not pass the login there; without 'hostname', it has no login`
      : undefined;
  },
  limits: () => ({ port: "(SEARXNG|GRANIAN)_PORT" }),
  settings: (facts) => ({
    image: "docker.io/searxng/searxng:2026.8.29-d226b78bc",
    site: "home",
    port,
    ...(!sleeps(facts) && { ports: [{ port }] }),
    env: {
      SEARXNG_BASE_URL: "$(HYBRID_URL)/",
      GRANIAN_HOST: "0.0.0.0",
      ...(facts.own["user"] === 0 && { FORCE_OWNERSHIP: "false" }),
    },
    secrets: { SEARXNG_SECRET: { generate: 48 } },
    files: { "/etc/searxng/settings.yml": settingsFile },
    user: 977,
    memoryMiB: 256,
    memoryLimitMiB: 1024,
    health: "/healthz",
  }),
};
