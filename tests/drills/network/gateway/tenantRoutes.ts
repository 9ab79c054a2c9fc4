import { readFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { ApiError } from "../../../../components/shared/kubernetes/connection";
import { gatewayApiChart } from "../../../../config/run/gatewayApiChart";
import { type Json, type JsonObject, objectAt, objectsAt, textAt } from "../../../../base/json";
import { run } from "../../../../base/processes";
import { root } from "../../../../base/root";
import { isRecord, toStrings } from "../../../../base/values";
import { envoyUpdates } from "../../../../platform/features/monitoring/collection/targets";
import { tenantRole } from "../../../../platform/features/tenants/role";
import { ApiClient } from "../../../../lab/kubernetes/apiClient";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import { caseHostname, caseServices, routeCases, weighted } from "../../../support/routeCases";
import { startAlone } from "../../grounds/controlPlane/alone";
import { programOf } from "../../grounds/daemons/prerequisites";
import { baseSections } from "../../grounds/gateway/stack";
import type { GatewayStage } from "../../grounds/gateway/stage";
import type { Drill, DrillContext } from "../../harness/drill";
import { RouteGenerator } from "./generatedRoutes";

type Context = DrillContext<GatewayStage>;

const namespace = "tenant-alice";
const alice = {
  name: "alice",
  memoryGiB: 1,
  sharesCookies: true,
  domain: "alice.example.org",
  hostnames: ["alice.example.net"],
};
const apiVersion = "gateway.networking.k8s.io/v1";
const manager = "drill";
const directory = "/run/tenant-routes";

const route = (name: string, spec: JsonObject): ApiObject => ({
  apiVersion,
  kind: "HTTPRoute",
  metadata: { name, namespace },
  spec,
});
const service = (name: string, spec: JsonObject = { ports: [{ port: 80 }] }): ApiObject => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name, namespace },
  spec,
});
const stored = (rules: readonly Json[], hostnames = [caseHostname]): ApiObject =>
  route("stored", { hostnames, rules });
const paused = weighted(1, 0, 0);

/** The object as the API server would store it, or the reason for its refusal. */
const admit = (api: ApiClient, object: ApiObject): Promise<ApiObject | string> =>
  api.apply(object, { manager, isDryRun: true }).catch((error: unknown) => {
    if (error instanceof ApiError) return error.message;
    throw error;
  });

/** Envoy's reasons for a rejection, and the status of the owner's host name. */
async function outcome({ stage }: Context, objects: readonly JsonObject[]) {
  const { rejections, routes } = await stage.load(objects);
  const answer = await stage.request("https://wiki.example.org/").catch(() => undefined);
  return { rejections, routes, status: answer?.status };
}

async function storedRoute(context: Context, adminKubeconfig: string): Promise<void> {
  const kubectl = async (object: ApiObject, verb = "replace"): Promise<string> => {
    const args = ["--kubeconfig", adminKubeconfig, "--cache-dir", directory, verb, "-f", "-"];
    const { output } = await run(programOf("kubectl"), args, { input: JSON.stringify(object) });
    if (/denied request: .* 1 to 1000 for next, got 0/.test(output)) return "refused";
    if (!/ (replaced|deleted)/.test(output)) return output;
    return /^Warning: .* 1 to 1000 for next, got 0/.test(output) ? "warned" : "accepted";
  };
  await context.eventually("applied again", "warned", () => kubectl(stored([paused])));
  await context.eventually("a new route with that rule", "refused", () =>
    kubectl(route(`new-${Date.now()}`, objectAt(stored([paused]), "spec")), "create"),
  );
  context.check("with a new rule", await kubectl(stored([weighted(1), paused])), "warned");
  context.check("with a changed rule", await kubectl(stored([weighted(2, 0, 0)])), "refused");
  const twice = stored([paused], [caseHostname, caseHostname]);
  context.check("with a repeated host name", await kubectl(twice), "refused");
  context.check("deleted", await kubectl(twice, "delete"), "accepted");
}

async function table(
  context: Context,
  api: ApiClient,
  objects: readonly JsonObject[],
): Promise<void> {
  const plain = await admit(api, stored([weighted(1)]));
  const parentRefs = objectsAt(plain, "spec", "parentRefs");
  const services = caseServices.map((name) => service(name));
  for (const [name, { spec, envoy, refusal = "accepted" }] of Object.entries(routeCases)) {
    const reply = await admit(api, route("case", spec));
    const text = typeof reply === "string" ? reply : "accepted";
    context.check(`${name}: admission`, text.includes(refusal) ? refusal : text, refusal);
    const verdict = async (present: readonly JsonObject[]): Promise<string> => {
      const all = [...objects, ...present, route("case", { ...spec, parentRefs })];
      const { rejections, status } = await outcome(context, all);
      if (rejections.length > 0) context.measure(name, rejections.join().slice(0, 160));
      return rejections.length === 0 && status === 200 ? "loads" : "rejects";
    };
    context.check(`${name}: Envoy`, await verdict(services), envoy === "later" ? "loads" : envoy);
    if (envoy !== "later") continue;
    context.check(`${name}: without a Service`, await verdict(services.slice(1)), "rejects");
    const metrics = await context.stage.envoy.admin("/stats/prometheus");
    const counters = envoyUpdates.flatMap(({ rejected, accepted }) => [rejected, accepted]);
    context.check(
      "missing metrics of the alert",
      counters.filter((counter) => !metrics.includes(`\n${counter}{`)),
      [],
    );
    context.check(
      "the rejection is counted",
      /^envoy_http_rds_update_rejected.* 1$/m.test(metrics),
      true,
    );
  }
}

function fieldsOf(value: unknown, at = ""): readonly string[] {
  if (Array.isArray(value)) return value.flatMap((one) => fieldsOf(one, at));
  return isRecord(value)
    ? Object.keys(value).flatMap((key) => fieldsOf(value[key], `${at}.${key}`))
    : [at];
}

function fieldsOfSchema(schema: JsonObject, at = ""): readonly string[] {
  if ("items" in schema) return fieldsOfSchema(objectAt(schema, "items"), at);
  const keys = Object.keys(objectAt(schema, "properties"));
  return keys.length === 0
    ? [at]
    : keys.flatMap((key) => fieldsOfSchema(objectAt(schema, "properties", key), `${at}.${key}`));
}

const forbiddenFields =
  /parentRefs\.port|backendRefs\.filters|cors|extensionRef|requestMirror|urlRewrite\.hostname/;

async function generated(
  context: Context,
  api: ApiClient,
  objects: readonly JsonObject[],
  schema: JsonObject,
): Promise<void> {
  const seed = process.env["SEED"] ?? "1";
  const generator = new RouteGenerator(seed);
  const count = 600;
  const accepted: ApiObject[] = [];
  for (let index = 0; index < count; index += 1) {
    const reply = await admit(api, route(`r${index}`, generator.spec(schema, `r${index}`)));
    if (typeof reply !== "string") accepted.push(reply);
    else if (reply.includes("resulted in error")) context.check("error of a policy", reply, "");
  }
  context.measure(`accepted with SEED=${seed}`, `${accepted.length} of ${count}`);
  const seen = new Set(accepted.flatMap((one) => fieldsOf(one["spec"])));
  const missing = fieldsOfSchema(schema).filter(
    (one) => !seen.has(one) && !forbiddenFields.test(one),
  );
  context.check("fields that no accepted route has", missing, []);
  const subsets = caseServices.reduce<string[][]>(
    (all, name) => all.flatMap((some) => [[...some, name], some]),
    [[]],
  );
  for (const names of subsets) {
    const services = names.map((name) => service(name, generator.serviceSpec()));
    const { rejections, status } = await outcome(context, [...objects, ...services, ...accepted]);
    const tables = await context.stage.envoy.admin("/config_dump?resource=dynamic_route_configs");
    const served = new Set(tables.match(/"r\d+\.alice\.example\.org"/g)).size;
    context.check(
      `with the Services [${names.join(", ")}]`,
      { rejections, status, served },
      { rejections: [], status: 200, served: accepted.length },
    );
  }
}

export const tenantRoutes: Drill<GatewayStage> = {
  name: "tenant-routes",
  description: "Envoy loads each route that admission accepts, also without its Services",
  run: async (context) => {
    const kinds = objectsAt(tenantRole([]) as JsonObject, "rules")
      .filter(
        ({ apiGroups, verbs }) =>
          /networking|cilium|discovery/.test(toStrings(apiGroups).join()) &&
          toStrings(verbs).includes("create"),
      )
      .flatMap(({ resources }) => toStrings(resources));
    context.check("the kinds of routes that a tenant writes", kinds, ["httproutes"]);
    const dns = { ...baseSections.dns, provider: { name: "cloudflare", zones: ["example.org"] } };
    const { objects } = await context.stage.render({ dns, tenants: [alice] });
    const file = "templates/gateway.networking.k8s.io_httproutes.yaml";
    const definition = parse(
      readFileSync(path.join(root, gatewayApiChart(), file), "utf8"),
    ) as ApiObject;
    const [version] = objectsAt(definition, "spec", "versions");
    const schema = objectAt(version, "schema", "openAPIV3Schema", "properties", "spec");
    const controlPlane = await context.step("the API server", () => startAlone(directory));
    const api = ApiClient.fromKubeconfig(controlPlane.kubeconfig);
    const create = async (pattern: RegExp): Promise<void> => {
      for (const one of objects) {
        if (pattern.test(`${textAt(one, "kind")} ${textAt(one, "metadata", "name")}`))
          await api.apply(one as ApiObject, { manager });
      }
    };
    try {
      await api.apply(definition, { manager });
      await api.awaitKind(apiVersion, "HTTPRoute");
      await create(/^Namespace tenant-/);
      await api.apply(stored([paused]), { manager });
      await create(/AdmissionPolicy(Binding)? hybrid-tenant-/);
      await context.step("a stored route", () =>
        storedRoute(context, controlPlane.adminKubeconfig),
      );
      await context.step("generated routes", () => generated(context, api, objects, schema));
      await context.step("the table of cases", () => table(context, api, objects));
    } finally {
      api.close();
      await controlPlane.stop();
    }
  },
};
