import { type ReadyMade, trustedProxies } from "./entry";

const configFile = "/config/config.json";

/** It reads its key only from an argument. This keeps the key out of the list of processes. */
const start = `import os, mcpo
mcpo.app(["--config", "${configFile}", "--strict-auth", "--api-key", os.environ["API_KEY"]])`;

export const mcpo: ReadyMade = {
  title: "MCPO",
  purpose: "MCP servers as OpenAPI tools",
  repositories: ["ghcr.io/open-webui/mcpo"],
  tested: "0.0.20: a call of a tool",
  firstLogin: {
    secret: "API_KEY",
    path: "/docs",
    note: "Send it as a bearer token, or as the password of any user.",
  },
  example: {
    files: {
      [configFile]: '{"mcpServers": {"time": {"command": "uvx", "args": ["mcp-server-time"]}}}',
    },
  },
  missing: ({ files }) =>
    files.includes(configFile)
      ? []
      : [
          {
            key: "files",
            expected: "the list of MCP servers",
            edit: `set 'files: {${configFile}: {file: files/mcpo.json}}'`,
          },
        ],
  settings: (facts) => ({
    // Version 0.0.20. The images have only the tags of commits.
    image: "ghcr.io/open-webui/mcpo:git-788ff92",
    site: "home",
    port: 8000,
    command: ["python", "-c", start],
    env: {
      // uvx and npx download the servers into it.
      HOME: "/tmp",
      // Otherwise Uvicorn redirects to http://.
      FORWARDED_ALLOW_IPS: trustedProxies(facts.gatewayNetworks),
    },
    secrets: { API_KEY: { generate: 48 } },
    user: 1000,
    memoryMiB: 256,
    memoryLimitMiB: 1024,
  }),
};
