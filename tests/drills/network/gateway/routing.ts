import { type JsonObject, objectAt, objectsAt, textAt } from "../../../../base/json";
import type { Echo } from "../../grounds/gateway/pods";
import { baseSections } from "../../grounds/gateway/stack";
import type { GatewayStage } from "../../grounds/gateway/stage";
import type { Drill } from "../../harness/drill";

const [wiki] = baseSections.apps;
const apps = [wiki, { ...wiki, name: "blog", hostname: "blog.example.org", metrics: "/metrics" }];

const isBlog = (object: JsonObject, kind: string): boolean =>
  object["kind"] === kind && textAt(object, "metadata", "name") === "blog";

/** The route with two backends of weight 0. */
export function paused(route: JsonObject): JsonObject {
  const [rule] = objectsAt(route, "spec", "rules");
  const backend = { ...objectsAt(rule, "backendRefs")[0], weight: 0 };
  return {
    ...route,
    spec: { ...objectAt(route, "spec"), rules: [{ backendRefs: [backend, backend] }] },
  };
}

export const routing: Drill<GatewayStage> = {
  name: "routing",
  description: "each host name reaches its Service, and only a rejected route affects another name",
  run: async (context) => {
    const { stage } = context;
    const answers = (): Promise<(string | number)[]> =>
      Promise.all(
        apps.map(async ({ hostname }) => {
          const { status, body } = await stage.request(`https://${hostname}/`);
          return status === 200 ? (JSON.parse(body) as Echo).service : status;
        }),
      );
    const setUps = { "the host network": {}, "gateway.address": { address: "10.0.0.80" } };
    for (const [name, gateway] of Object.entries(setUps)) {
      const { objects } = await stage.render({ apps, gateway });
      await context.step(`on ${name}`, async () => {
        context.check("rejections", (await stage.load(objects)).rejections, []);
        context.check("who answers", await answers(), ["wiki/wiki", "blog/blog"]);
        context.check("HTTP", (await stage.request(`http://${wiki.hostname}/`)).status, 301);
        const paths = { "/metrics": 500, "/%6Detrics/": 500, "//METRICS": 500, "/metrics2": 200 };
        for (const [path, expected] of Object.entries(paths)) {
          const { status } = await stage.request(`https://blog.example.org${path}`);
          context.check(`the path ${path}`, status, expected);
        }

        await stage.load(objects, { "blog/blog": null });
        context.check("without a pod", await answers(), ["wiki/wiki", 503]);

        await stage.load(objects.filter((one) => !isBlog(one, "Service")));
        context.check("without a Service", await answers(), ["wiki/wiki", 500]);

        const { rejections } = await stage.load(
          objects.map((one) => (isBlog(one, "HTTPRoute") ? paused(one) : one)),
        );
        context.check("Envoy rejects weights of 0", /weight/i.test(rejections.join()), true);
        context.check("after that", await answers(), [404, 404]);
      });
    }
  },
};
