import { caddyConfiguration } from "../../../../components/gpuInference/proxy/caddy";
import { keyScript } from "../../../../components/gpuInference/proxy/keyScript";
import { nginxConfiguration } from "../../../../components/gpuInference/proxy/nginx";
import { promptScript } from "../../../../components/gpuInference/proxy/promptScript";
import { sessionScript } from "../../../../components/gpuInference/proxy/sessionCookie";
import type { ClientLimits } from "../../../../components/gpuInference/proxy/settings";
import { host, ports } from "./client";

/** Directories of a running proxy. */
interface Directories {
  readonly configuration: string;
  readonly keys: string;
  readonly state: string;
}

/** Settings in which a scenario differs from production. */
export interface ProxyOptions {
  /** Limits of one client, nginx only. */
  readonly limits?: ClientLimits;
  readonly origins?: readonly string[];
  /** Time for a client to send its headers, and its body. */
  readonly clientSeconds?: number;
  /** Whether oauth2-proxy authenticates clients instead of keys, nginx only. */
  readonly usesSessions?: true;
}

export interface Proxy {
  readonly name: "nginx" | "caddy";
  /** The files that the program renders. */
  readonly files: (at: Directories, options: ProxyOptions) => Readonly<Record<string, string>>;
  /** Runs in the directory of the files. */
  readonly command: readonly string[];
}

const common = ({ origins = [], clientSeconds = 10 }: ProxyOptions) => ({
  requestMiB: 32,
  silenceSeconds: 600,
  origins,
  headerTimeoutSeconds: clientSeconds,
});
const place = ({ state }: Directories) => ({
  listen: `${host}:${ports.proxy}`,
  listenMetrics: `${host}:${ports.metrics}`,
  modelServer: `${host}:${ports.modelServer}`,
  stateDirectory: state,
});
const noLimits = { requestsPerMinute: 6_000_000, burst: 100_000, concurrent: 1_000 };

export const nginx: Proxy = {
  name: "nginx",
  files: (at, options) => ({
    "keys.js": keyScript(at.keys),
    [sessionScript.name]: sessionScript.text,
    [promptScript.name]: promptScript.text(),
    "nginx.conf": nginxConfiguration(
      {
        ...common(options),
        limits: options.limits ?? noLimits,
        bodyTimeoutSeconds: options.clientSeconds ?? 30,
      },
      place(at),
      options.usesSessions
        ? {
            by: "sessions",
            adminGroup: "admins",
            socket: `${at.state}/models.sock`,
            oauth2Proxy: `${host}:${ports.oauth2Proxy}`,
          }
        : { by: "keys", scriptDirectory: at.configuration, script: "keys.js" },
    ),
  }),
  command: ["sh", "-c", 'exec nginx -e stderr -c "$PWD/nginx.conf"'],
};

export const caddy: Proxy = {
  name: "caddy",
  files: (at, options) => ({
    "caddy.json": caddyConfiguration(
      { ...common(options), requestSeconds: options.clientSeconds ?? 300 },
      // Debian's release does not have `readFile`.
      { ...place(at), keys: at.keys, reader: "include" },
    ),
  }),
  command: ["caddy", "run", "--config", "caddy.json"],
};
