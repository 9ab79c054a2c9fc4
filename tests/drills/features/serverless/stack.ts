import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";
import { fieldManager } from "../../../../base/kubernetes/fieldManager";
import { type JsonObject, objectsAt, textAt } from "../../../../base/json";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import { addressOf, type Context } from "../../grounds/realNode/pods/podDrill";
import { adapt } from "../../grounds/realNode/adapt";
import { app, login, sectionsWith } from "../../../../platform/features/serverless/tests/stack";
import { type Program, renderProgram } from "../../grounds/program";
import { appImage, options } from "./images";

const drilled = (name: string, more: object) =>
  app(name, { image: appImage.name, env: { NAME: name }, health: "/", ...more });

const idleSeconds = 10;
export const openPath = "/cgi-bin/index.cgi";

export const stack = (apiSleeps: boolean): Promise<Program> =>
  renderProgram(
    sectionsWith({
      login,
      serverless: { idleSeconds },
      admission: { requiredLabels: ["owner"] },
      tenants: [{ name: "alice", memoryGiB: 1, domain: "alice.example.org", sharesCookies: true }],
      apps: [
        drilled("api", {
          hostname: "api.example.org",
          scaleToZero: apiSleeps,
          secrets: { TOKEN: { generate: 16 } },
          // BusyBox's httpd takes a POST request only for a script.
          subscribe: [{ type: "order.created", path: `${openPath}/order` }],
        }),
        drilled("wiki", {
          hostname: "wiki.example.org",
          scaleToZero: true,
          login: { mode: "proxy", open: [openPath] },
        }),
        drilled("shop", {
          calls: ["api"],
          sendsEvents: true,
          subscribe: ["order.paid", { schedule: "* * * * *" }],
        }),
      ],
    }),
  );

/** Waits as Pulumi does for `condition=Ready`. */
export const becomesAvailable = (
  context: Context,
  namespace: string,
  object: string,
): Promise<void> =>
  context.eventually(
    `${object} in ${namespace}`,
    "Ready",
    async () => {
      const found = JSON.parse(
        await context.stage.kubectl("get", "-n", namespace, object, "-o=json"),
      ) as JsonObject;
      const ready = objectsAt(found, "status", "conditions").find(({ type }) => type === "Ready");
      return ready?.["status"] === "True" ? "Ready" : JSON.stringify(ready);
    },
    600,
  );

/** A request to a Service with a host name. @returns the body of a success, or the status and the location */
export async function ask(address: string, host: string, path = "/", more = {}): Promise<string> {
  const sent = request({ host: address, path, headers: { host, ...more }, agent: false }).end();
  const [response] = (await once(sent, "response")) as [IncomingMessage];
  const [{ statusCode, headers }, body] = [response, await text(response)];
  return statusCode === 200 ? body : `${statusCode} ${headers.location ?? ""}`.trim();
}

/** Stands for the Gateway: sends a request to the backend of the route that has the host name. */
export async function visit(
  context: Context,
  host: string,
  path = "/",
  more = {},
): Promise<string> {
  const routes = await context.stage.client.list("gateway.networking.k8s.io/v1", "HTTPRoute");
  const route = routes.find((one) =>
    ((one["spec"] as JsonObject)["hostnames"] as readonly string[]).some(
      (name) => name === host || (name.startsWith("*") && host.endsWith(name.slice(1))),
    ),
  );
  const [rule] = objectsAt(route, "spec", "rules");
  const [backend] = objectsAt(rule, "backendRefs");
  const isMatched = objectsAt(objectsAt(rule, "matches")[0], "headers").every((header) =>
    new RegExp(textAt(header, "value")).test(host),
  );
  if (backend === undefined || !isMatched) return "no route";
  const namespace = textAt(backend, "namespace") || textAt(route, "metadata", "namespace");
  const address = await addressOf(context, namespace, textAt(backend, "name"));
  return ask(address, host, path, { "x-forwarded-proto": "https", ...more });
}

export const fallsAsleep = (context: Context, namespace: string): Promise<void> =>
  context.eventually(
    `pods of ${namespace}`,
    0,
    async () => (await context.stage.pods(namespace)).length,
  );

/** Applies objects as the program does. Routes and policies meet their definitions, although nothing acts on them. */
export async function apply({ stage }: Context, objects: readonly JsonObject[]): Promise<void> {
  const { authority, client } = stage;
  const images = options.images.map(({ name }) => name);
  const adapted = await adapt(objects, { images, authority, keepsPlacement: true });
  const inert = objects.filter((one) => /^(cilium|gateway)\./.test(textAt(one, "apiVersion")));
  for (const object of [...adapted, ...(inert as ApiObject[])]) {
    await client.awaitKind(object.apiVersion, object.kind);
    await client.apply(object, { manager: fieldManager, takesOver: true });
  }
}
