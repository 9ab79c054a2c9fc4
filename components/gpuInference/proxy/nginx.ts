import { reportMount } from "../names";
import { type Authentication, clientIdVariable, sessionServers } from "./nginxAuthentication";
import { block, directive, type Directive, nginxText } from "./nginxDocument";
import { modelsServer, originVariables } from "./nginxServer";
import { importPromptScript } from "./promptScript";
import type { ClientLimits, ProxyEnvironment, ProxySettings } from "./settings";

export interface NginxSettings extends ProxySettings {
  readonly limits: ClientLimits;
  /** Time between two parts of a request body. */
  readonly bodyTimeoutSeconds: number;
}

const accessLog = {
  time: "$time_iso8601",
  client: "$client",
  method: "$request_method",
  path: "$uri",
  status: "$status",
  bytes: "$body_bytes_sent",
  seconds: "$request_time",
  modelStatus: "$upstream_status",
  firstByteSeconds: "$upstream_header_time",
} as const;

/** Defines the variables of `originVariables`. */
function originMaps(origins: readonly string[]): readonly Directive[] {
  if (origins.length === 0) return [];
  const { allowed, isPreflight } = originVariables;
  return [
    block(
      ["map", "$http_origin", `$${allowed}`],
      [directive("default", ""), ...origins.map((origin) => directive(origin, origin))],
    ),
    block(
      ["map", `$request_method:$${allowed}`, `$${isPreflight}`],
      [directive("default", "0"), directive("~^OPTIONS:.", "1")],
    ),
  ];
}

const states = ["active", "reading", "writing", "waiting"];

/** Open connections in the format of Prometheus. The access log has the requests of each client. */
const metricsText = [
  "# TYPE inference_proxy_connections gauge",
  ...states.map((state) => `inference_proxy_connections{state="${state}"} $connections_${state}`),
  "",
].join("\n");

const metricsServer = ({ listenMetrics }: ProxyEnvironment): Directive =>
  block(
    ["server"],
    [
      directive("listen", listenMetrics),
      directive("access_log", "off"),
      directive("default_type", "text/plain"),
      block(["location", "=", "/metrics"], [directive("return", "200", metricsText)]),
      block(
        ["location", "=", "/gpu"],
        [directive("root", reportMount.mountPath), directive("disable_symlinks", "on")],
      ),
      block(["location", "/"], [directive("return", "404")]),
    ],
  );

function temporaryFiles({ stateDirectory }: ProxyEnvironment): readonly Directive[] {
  return ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((kind) =>
    directive(`${kind}_temp_path`, `${stateDirectory}/${kind}`),
  );
}

function servers(
  { limits, origins }: NginxSettings,
  { listen }: ProxyEnvironment,
  authentication: Authentication,
): readonly Directive[] {
  if (authentication.by === "keys") return [modelsServer({ listen, limits, origins })];
  return [
    ...sessionServers(authentication, { listen, origins }),
    modelsServer({ listen: `unix:${authentication.socket}`, limits, origins }),
  ];
}

/** Content of `nginx.conf`. It contains no secrets, because the `keyScript` reads the keys from files. */
export function nginxConfiguration(
  settings: NginxSettings,
  environment: ProxyEnvironment,
  authentication: Authentication,
): string {
  const { limits, origins, requestMiB, silenceSeconds } = settings;
  const { headerTimeoutSeconds, bodyTimeoutSeconds } = settings;
  return nginxText([
    directive("load_module", "/usr/lib/nginx/modules/ngx_http_js_module.so"),
    directive("daemon", "off"),
    directive("worker_processes", "2"),
    directive("pid", `${environment.stateDirectory}/nginx.pid`),
    // At lower levels, the log contains complete URLs, which may contain API keys.
    directive("error_log", "stderr", "crit"),
    block(["events"], [directive("worker_connections", "1024")]),
    block(
      ["http"],
      [
        ...temporaryFiles(environment),
        ...clientIdVariable(authentication),
        importPromptScript,
        ...originMaps(origins),
        directive("log_format", "json", "escape=json", JSON.stringify(accessLog)),
        directive("access_log", "/dev/stdout", "json"),
        directive(
          "limit_req_zone",
          "$client",
          "zone=rate:1m",
          `rate=${String(limits.requestsPerMinute)}r/m`,
        ),
        directive("limit_conn_zone", "$client", "zone=concurrent:1m"),
        directive("limit_req_status", "429"),
        directive("limit_conn_status", "429"),
        directive("server_tokens", "off"),
        directive("absolute_redirect", "off"),
        directive("client_max_body_size", `${String(requestMiB)}m`),
        directive("client_body_buffer_size", "256k"),
        directive("client_header_timeout", `${String(headerTimeoutSeconds)}s`),
        directive("client_body_timeout", `${String(bodyTimeoutSeconds)}s`),
        directive("large_client_header_buffers", "4", "8k"),
        directive("keepalive_timeout", "75s"),
        directive("reset_timedout_connection", "on"),
        directive("proxy_http_version", "1.1"),
        // The model server receives only the headers below, so no API keys and no origins.
        directive("proxy_pass_request_headers", "off"),
        directive("proxy_set_header", "Host", "localhost:11434"),
        directive("proxy_set_header", "Connection", ""),
        directive("proxy_set_header", "Content-Type", "$content_type"),
        // Some clients compress requests.
        directive("proxy_set_header", "Content-Encoding", "$http_content_encoding"),
        directive("proxy_set_header", "Accept", "$http_accept"),
        // Forwards each token of a response immediately.
        directive("proxy_buffering", "off"),
        directive("proxy_cache", "off"),
        directive("proxy_connect_timeout", "5s"),
        directive("proxy_send_timeout", "60s"),
        directive("proxy_read_timeout", `${String(silenceSeconds)}s`),
        // Never repeats a request, because inference is expensive.
        directive("proxy_next_upstream", "off"),
        block(["upstream", "model_server"], [directive("server", environment.modelServer)]),
        ...servers(settings, environment, authentication),
        metricsServer(environment),
      ],
    ),
  ]);
}
