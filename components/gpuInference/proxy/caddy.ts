import { reportMount } from "../names";
import { type CaddyRoute, seconds } from "./caddyDocument";
import { errorRoutes } from "./caddyErrors";
import { keyTemplate } from "./caddyKeys";
import { type CaddyEnvironment, type CaddySettings, modelRoutes } from "./caddyRoutes";

/** Log format without headers and query strings, which may contain API keys. */
export const logEncoder = {
  format: "filter",
  wrap: { format: "json" },
  fields: {
    ...Object.fromEntries(
      ["request>headers", "resp_headers", "request>remote_port", "err_trace"].map((field) => [
        field,
        { filter: "delete" },
      ]),
    ),
    "request>uri": { filter: "regexp", regexp: "[?#].*", value: "" },
  },
};

const server = (listen: string, routes: readonly CaddyRoute[]) => ({
  listen: [listen],
  protocols: ["h1"],
  automatic_https: { disable: true },
  routes,
});

/**
 * JSON configuration of Caddy with its standard modules only. They cannot limit the requests of one
 * client.
 */
export function caddyConfiguration(settings: CaddySettings, environment: CaddyEnvironment): string {
  const { origins, headerTimeoutSeconds, requestSeconds } = settings;
  const socket = `${environment.stateDirectory}/authentication.sock`;
  const config = {
    admin: { disabled: true, config: { persist: false } },
    storage: { module: "file_system", root: environment.stateDirectory },
    logging: { logs: { default: { writer: { output: "stdout" }, encoder: logEncoder } } },
    apps: {
      http: {
        servers: {
          models: {
            ...server(environment.listen, modelRoutes(settings, environment, socket)),
            read_header_timeout: seconds(headerTimeoutSeconds),
            read_timeout: seconds(requestSeconds),
            idle_timeout: "75s",
            max_header_bytes: 8_192,
            logs: {},
            errors: { routes: errorRoutes(origins) },
          },
          authentication: server(`unix/${socket}`, [
            {
              handle: [
                { handler: "templates", mime_types: ["text/plain"], file_root: environment.keys },
                {
                  handler: "static_response",
                  headers: { "Content-Type": ["text/plain"] },
                  body: keyTemplate(environment.reader),
                },
              ],
            },
          ]),
          metrics: server(environment.listenMetrics, [
            { match: [{ path: ["/metrics"] }], handle: [{ handler: "metrics" }], terminal: true },
            // Caddy's file server would follow a link from the model server to the keys.
            ...[0, 1].map((found) => ({
              match: [
                {
                  path: ["/gpu"],
                  file: { root: reportMount.mountPath, try_files: [`gpu.${found}`] },
                },
              ],
              handle: [{ handler: "static_response", body: `inference_gpu_found ${found}\n` }],
            })),
          ]),
        },
      },
    },
  };
  return `${JSON.stringify(config, undefined, 2)}\n`;
}
