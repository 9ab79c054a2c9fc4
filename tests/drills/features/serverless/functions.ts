import { writeFileSync } from "node:fs";
import path from "node:path";
import { kourier, servingApi, servingNamespace } from "../../../../platform/apps/model/scaleToZero";
import type { Drill } from "../../harness/drill";
import { addressOf, type Context } from "../../grounds/realNode/pods/podDrill";
import { nodesDirectory } from "../../grounds/realNode/node";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { appImage } from "./images";
import { ask, becomesAvailable, fallsAsleep, visit } from "./stack";

const namespace = "tenant-alice";
const owner = { owner: "alice" };

/** @returns the output of kubectl, or its error */
const asAlice = ({ stage }: Context, ...args: readonly string[]): Promise<string> =>
  stage.kubectl("--as=oidc:alice", "--as-group=oidc:alice", "-n", namespace, ...args).catch(String);

function create(context: Context, object: object, ...flags: readonly string[]): Promise<string> {
  const file = path.join(nodesDirectory, "object.json");
  writeFileSync(file, JSON.stringify(object));
  return asAlice(context, "apply", "-f", file, "-o=name", ...flags);
}

interface Variant {
  readonly labels?: object;
  readonly container?: object;
  readonly pod?: object;
}

/** What `kn service apply <name> --image … --env NAME=<name> --label owner=alice` sends. */
const serviceOf = (name: string, { labels = owner, container, pod }: Variant = {}) => ({
  apiVersion: servingApi,
  kind: "Service",
  metadata: { name, labels },
  spec: {
    template: {
      metadata: { labels: "owner" in labels ? owner : {} },
      spec: {
        ...pod,
        containers: [{ image: appImage.name, env: [{ name: "NAME", value: name }], ...container }],
      },
    },
  },
});

/** What `func deploy` adds. */
const ofFunc: Variant = {
  labels: { ...owner, "function.knative.dev/name": "greet" },
  container: {
    livenessProbe: { httpGet: { path: "/" } },
    readinessProbe: { httpGet: { path: "/" } },
    securityContext: {
      privileged: false,
      allowPrivilegeEscalation: false,
      runAsNonRoot: true,
      capabilities: { drop: ["ALL"] },
      seccompProfile: { type: "RuntimeDefault" },
    },
  },
};

async function checkLimits(context: Context): Promise<void> {
  const refuses = async (what: string, object: object, reason: RegExp): Promise<void> => {
    const answer = await create(context, object);
    context.check(what, reason.test(answer) ? "refused" : answer, "refused");
  };
  const ref = { apiVersion: servingApi, kind: "Service", name: "hello" };
  const mapping = {
    apiVersion: "serving.knative.dev/v1beta1",
    kind: "DomainMapping",
    spec: { ref },
  };
  await refuses(
    "a mapping of a host name",
    { ...mapping, metadata: { name: "api.example.org" } },
    /forbidden/i,
  );
  const trigger = {
    apiVersion: "eventing.knative.dev/v1",
    kind: "Trigger",
    metadata: { name: "all" },
  };
  await refuses("a trigger", trigger, /forbidden/i);
  const unlabelled = await create(
    context,
    serviceOf("anonymous", { labels: {} }),
    "--dry-run=server",
  );
  context.check(
    "a service without the required label, which its pods get",
    unlabelled.trim(),
    "service.serving.knative.dev/anonymous",
  );
  const trial = await create(context, serviceOf("trial"), "--dry-run=server");
  context.check("a dry run, as by Flux", trial.trim(), "service.serving.knative.dev/trial");
  const conditionsOf = (name: string) =>
    asAlice(context, "get", `ksvc/${name}`, "-o=jsonpath={.status.conditions[*].message}");
  const memory = { memory: "2Gi" };
  await create(
    context,
    serviceOf("large", { container: { resources: { requests: memory, limits: memory } } }),
  );
  await context.eventually("a service above the quota", "exceeded quota", async () => {
    const text = await conditionsOf("large");
    return /exceeded quota/.exec(text)?.[0] ?? text;
  });
  await asAlice(context, "delete", "ksvc/large");
}

export const functions: Drill<RealNodeStage> = {
  name: "knative functions",
  description: "a tenant deploys services below its domain, and within its limits",
  async run(context) {
    // A quota refuses a new kind until its controller has counted it, which takes up to five minutes.
    const used = String.raw`-o=jsonpath={.status.used.count/services\.serving\.knative\.dev}`;
    await context.eventually(
      "the quota counts services",
      "0",
      () => asAlice(context, "get", "resourcequota/hybrid-tenant", used),
      360,
    );
    await context.step("deploy as kn and func do", async () => {
      const hidden = { labels: { ...owner, "networking.knative.dev/visibility": "cluster-local" } };
      const variants = Object.entries({ hello: {}, greet: ofFunc, hidden });
      for (const [name, variant] of variants) {
        const answer = await create(context, serviceOf(name, variant));
        context.check(`create ${name}`, answer.trim(), `service.serving.knative.dev/${name}`);
      }
      for (const [name] of variants) await becomesAvailable(context, namespace, `ksvc/${name}`);
      const urls = await asAlice(
        context,
        "get",
        "routes.serving.knative.dev",
        "-o=jsonpath={.items[*].status.url}",
      );
      context.check("their URLs", urls.split(" "), [
        "https://greet.alice.example.org",
        "https://hello.alice.example.org",
        "http://hidden.tenant-alice.svc.cluster.local",
      ]);
    });
    await context.step("try to pass the limits", () => checkLimits(context));
    await context.step("wake them", async () => {
      await fallsAsleep(context, namespace);
      for (const name of ["hello", "greet"]) {
        const host = `${name}.alice.example.org`;
        context.check(host, await visit(context, host), `${name} at ${host}`);
      }
      context.check("the private service", await visit(context, "hidden.alice.example.org"), "404");
    });
    await context.step("put a private name before the tenant's domain", async () => {
      const host = "api.api:.alice.example.org";
      const address = await addressOf(context, servingNamespace, kourier.external.service);
      context.check(
        "Kourier would serve it",
        (await ask(address, host)).startsWith("api at"),
        true,
      );
      context.check("the route", await visit(context, host), "no route");
    });
    await context.step("deploy three more revisions", async () => {
      for (const value of ["b", "c", "d"]) {
        await create(
          context,
          serviceOf("hello", { container: { env: [{ name: "NAME", value }] } }),
        );
        const host = "hello.alice.example.org";
        await context.eventually(`revision ${value}`, `${value} at ${host}`, () =>
          visit(context, host),
        );
      }
      const selector = "-l=serving.knative.dev/service=hello";
      await context.eventually(
        "revisions that stay",
        3,
        async () =>
          (await asAlice(context, "get", "revisions", selector, "-o=name")).trim().split("\n")
            .length,
      );
    });
  },
};
