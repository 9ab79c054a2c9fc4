import { unreachableServer } from "../../../config/checks/common/unreachableServer";
import { editFix, settingFix } from "../../../config/problems/fix";
import { topologyOf } from "../../../config/model/nodes/topology";
import { formatValue, type Problem } from "../../../config/problems/problem";
import type { CoreSettings } from "../../../config/sections/settings";
import type { ValidParts } from "../../../config/sections/values/validParts";
import { collectionProblems } from "../monitoring/collection/collection";
import { authorizationKey, namespace, nodePort, type Telemetry } from "./schema";

const path = "telemetry.endpoint";

function endpointProblem(text: string): Problem | undefined {
  if (/[@?]/.test(text)) {
    const message = "expected a URL without a user or a query, got one with it (not shown)";
    const fix = `remove it, set 'authorization: true', and store the header in the secret hybrid:${authorizationKey}`;
    return { path, message, ...editFix(fix) };
  }
  const url = URL.parse(text);
  const got = `got ${formatValue(text)}`;
  if (url === null || !/^https?:$/.test(url.protocol)) {
    const message = `expected a URL that begins with https:// or http://, ${got}`;
    return { path, message, ...editFix("write it like https://otel.example.org:4318") };
  }
  const base = text.replace(/\/v1\/(logs|metrics|traces)\/?$/, "");
  if (base !== text) {
    const message = `expected the base URL of all signals, ${got}`;
    return { path, message, ...settingFix(path, base) };
  }
  if (url.port !== "4317") return undefined;
  const message = `expected OTLP over HTTP, ${got}, which has the port of gRPC`;
  return { path, message, ...settingFix(path, text.replace(":4317", ":4318")) };
}

export const checkTelemetry = (
  { endpoint, site }: ValidParts<Telemetry>,
  core: ValidParts<CoreSettings>,
): readonly Problem[] =>
  collectionProblems({ namespace, nodePort }, site, core).concat(
    (endpoint === undefined ? undefined : endpointProblem(endpoint)) ?? [],
    unreachableServer(path, URL.parse(endpoint ?? "")?.hostname, core, {
      name: "the collector",
      site: site ?? topologyOf(core).bulkSite,
    }),
  );
