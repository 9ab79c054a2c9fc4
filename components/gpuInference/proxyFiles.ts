import type { CoreLogin } from "../../config/model/plans/coreLogin";
import type { Settings } from "../../config/sections/settings";
import { metricsPort, modelServerPort, oauth2Port, proxyPort } from "./names";
import { caddyConfiguration } from "./proxy/caddy";
import { keyScript } from "./proxy/keyScript";
import { nginxConfiguration } from "./proxy/nginx";
import { promptScript } from "./proxy/promptScript";
import { sessionScript } from "./proxy/sessionCookie";
import type { ProxyEnvironment } from "./proxy/settings";

export type Proxy = Settings["inference"]["proxy"];

export const noProvider =
  "hybrid:inference.proxy: expected issuerUrl, clientId and adminGroup, or hybrid:login";

/** Mount paths in the proxy container. */
export const directories = {
  files: "/etc/inference",
  keys: "/etc/inference-keys",
  state: "/run/inference",
} as const;

const clientTimeouts = { headerTimeoutSeconds: 10, bodyTimeoutSeconds: 30 } as const;

export const fileNames = { nginx: "nginx.conf", script: "keys.js", caddy: "caddy.json" } as const;

/** Configuration files of the proxy. They contain no secrets. */
export function proxyFileTexts(proxy: Proxy, login?: CoreLogin): Readonly<Record<string, string>> {
  const environment: ProxyEnvironment = {
    listen: `0.0.0.0:${String(proxyPort)}`,
    listenMetrics: `0.0.0.0:${String(metricsPort)}`,
    modelServer: `127.0.0.1:${String(modelServerPort)}`,
    stateDirectory: directories.state,
  };
  switch (proxy.kind) {
    case "nginx":
      return {
        [fileNames.nginx]: nginxConfiguration({ ...proxy, ...clientTimeouts }, environment, {
          by: "keys",
          scriptDirectory: directories.files,
          script: fileNames.script,
        }),
        [fileNames.script]: keyScript(directories.keys),
        [promptScript.name]: promptScript.text(),
      };
    case "caddy":
      return {
        [fileNames.caddy]: caddyConfiguration(
          { ...proxy, ...clientTimeouts },
          { ...environment, keys: directories.keys, reader: "readFile" },
        ),
      };
    case "oauth2-proxy": {
      const { adminGroup = login?.adminGroup } = proxy;
      if (adminGroup === undefined) throw new RangeError(noProvider);
      return {
        [fileNames.nginx]: nginxConfiguration({ ...proxy, ...clientTimeouts }, environment, {
          by: "sessions",
          oauth2Proxy: `127.0.0.1:${String(oauth2Port)}`,
          adminGroup,
          socket: `${directories.state}/models.sock`,
        }),
        [sessionScript.name]: sessionScript.text,
        [promptScript.name]: promptScript.text(),
      };
    }
  }
}
