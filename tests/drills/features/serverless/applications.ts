import { fieldManager } from "../../../../base/kubernetes/fieldManager";
import { type JsonObject, textAt } from "../../../../base/json";
import { kourier, servingApi, servingNamespace } from "../../../../platform/apps/model/scaleToZero";
import { seconds } from "../../grounds/daemons/command";
import type { Drill } from "../../harness/drill";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import {
  addressOf,
  becomesReady,
  type Context,
  shellOf,
  statesOf,
} from "../../grounds/realNode/pods/podDrill";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { app, login, sectionsWith } from "../../../../platform/features/serverless/tests/stack";
import { generatedSecret } from "../../grounds/secrets";
import { renderApps } from "../../grounds/program";
import type { Sections } from "../../../support/featureExamples";
import { appImage } from "./images";
import { applyPlan } from "./installation";
import { apply, ask, becomesAvailable, fallsAsleep, openPath, stack, visit } from "./stack";

const token = generatedSecret("api", "TOKEN", 16);
const inPublic = `api at api.example.org with ${token}`;
const toCaller = `api at api.api with ${token}`;

const called = (context: Context): Promise<string> =>
  shellOf(context, "shop", "deployment/shop")("wget -q -O - http://api.api/");

/** What `HYBRID_PROXY_CIDR` states. */
const proxyAddress = "127.0.0.1";

const peerOf = async (context: Context, name: string): Promise<string> =>
  (await visit(context, `${name}.example.org`, `${openPath}?peer`)).replace(/\[::ffff:(.*)]/, "$1");

/** Kourier sends these through its own listeners. The activator answers them. */
async function checkProbes(context: Context): Promise<void> {
  const headers = { "k-network-probe": "probe", "k-network-hash": "drill" };
  const answers = new Set<string>();
  for (let count = 0; count < 10; count++) {
    answers.add(await visit(context, "api.example.org", "/healthz", headers));
    await seconds(1);
  }
  context.check("bodies of the answers", [...answers], [""]);
  context.check("pods of api", await statesOf(context, "api"), []);
}

/** Changes `api` in Pulumi's order: the new workload, the addresses, and then the removals. */
async function switchApi(context: Context, sleeps: boolean): Promise<void> {
  const kubectl = (...args: string[]) => context.stage.kubectl("-n", "api", ...args);
  const program = await stack(sleeps);
  const objects = program.objectsOf("apps");
  await applyPlan(context, program.objectsOf("feature:serverless"));
  if (sleeps) {
    await applyPlan(
      context,
      objects.filter(({ apiVersion }) => apiVersion === servingApi),
    );
    context.check("the former pod, meanwhile", await called(context), toCaller);
  }
  // The provider replaces a Service whose type changes.
  await kubectl("delete", "service/api");
  await apply(context, objects);
  await kubectl("delete", ...(sleeps ? ["deployment/api"] : ["domainmappings,ksvc", "--all"]));
  await context.eventually("its host name", inPublic, () => visit(context, "api.example.org"));
  await context.eventually("its caller", toCaller, () => called(context));
}

/** Each key that an application with `scaleToZero` can have, and the ready-made ones. */
const variants = [
  ...["litellm", "searxng", "website"].map((use) => ({ use })),
  { use: "element", env: { HOMESERVER_URL: "https://matrix.example.net" } },
  { use: "mcpo", files: { "/config/config.json": "{}" } },
  { use: "open-webui", env: { STORAGE_PROVIDER: "s3" } },
  app("root", { podSecurity: "baseline", user: 0, capabilities: ["SETUID"], port: 80 }),
  app("graphics", { gpu: true, replicas: 2, shmMiB: 128, stopSeconds: 600 }),
  app("parts", {
    env: { PORT: 8080, URL: "http://localhost:$(PORT)" },
    secrets: { KEY: { vault: "key" } },
    files: { "/etc/a": "a", "/etc/b": "b" },
    scratch: ["/tmp", "/unused"],
    mounts: ["/tmp", "/etc/a", "/etc/b"],
    pullSecret: { registry: "ghcr.io", username: "me", config: "token" },
    healthCommand: ["true"],
    containers: [{ name: "worker", port: 9000, env: { PORT: 9000 }, mounts: [] }],
    setup: [{ name: "migrate", script: "true", mounts: [] }],
  }),
  app("secret-files", {
    env: { PORT: 8080 },
    secretFiles: { "/run/secrets/token": { vault: "token" } },
    templates: { "/etc/app.conf": "port = $(PORT)" },
  }),
  app("guarded", { hostname: "guarded.example.org", login: "proxy", env: { PORT: 8080 } }),
];

function variantStack(): Sections {
  const gpu = {
    pciPath: "0000:01:00",
    deviceId: "10de:2b85",
    subsystemId: "1043:8a30",
    iommuGroup: 14,
  };
  const nodes = sectionsWith({})["nodes"] as readonly object[];
  const withGpu = {
    ...nodes.at(-1),
    name: "gpu-0",
    address: "192.168.1.99",
    vmId: 2_999,
    localPathGiB: 0,
    gpu,
  };
  const apps = variants.map((one) => ({ ...one, scaleToZero: true }));
  return sectionsWith({ nodes: [...nodes, withGpu], vault: { csi: true }, login, apps });
}

async function checkVariants(context: Context): Promise<void> {
  const { client } = context.stage;
  const objects = await renderApps(variantStack());
  await context.stage.apply(
    objects.filter(({ kind }) => kind === "Namespace" || kind === "RuntimeClass"),
  );
  // As Pulumi's preview. The webhook then also tries a pod.
  const verdictOn = (service: JsonObject): Promise<string> =>
    client
      .apply(service as ApiObject, { manager: fieldManager, isDryRun: true })
      .then(() => "accepted", String);
  const services = objects.filter(({ apiVersion }) => apiVersion === servingApi);
  context.check("Knative Services", services.length, variants.length);
  for (const one of services)
    context.check(textAt(one, "metadata", "name"), await verdictOn(one), "accepted");
  const reserved = JSON.stringify(services[0]).replace(
    /"containerPort":\d+/,
    '"containerPort":9090',
  );
  context.check(
    "a port of the queue proxy is rejected",
    (await verdictOn(JSON.parse(reserved) as JsonObject)).includes("reserved port"),
    true,
  );
  // Pod Security admits this pod in the namespace of `root`.
  const asKnative = `--as=system:serviceaccount:${servingNamespace}:controller`;
  const pod = await context.stage
    .kubectl(asKnative, "-n", "root", "run", "anonymous", `--image=${appImage.name}`)
    .catch(String);
  context.check(
    "a pod of Knative without the required label, and without a dry run",
    pod.includes("lack the label owner") ? "refused" : pod,
    "refused",
  );
}

export const applications: Drill<RealNodeStage> = {
  name: "knative applications",
  description: "an application sleeps, wakes at its addresses, and keeps them when the key changes",
  async run(context) {
    await context.step("deploy the applications", async () => {
      await apply(context, (await stack(false)).objectsOf("apps"));
      for (const name of ["api", "shop"]) await becomesReady(context, name);
      await becomesAvailable(context, "wiki", "ksvc/wiki-server");
      await context.eventually("api without the key", inPublic, () =>
        visit(context, "api.example.org"),
      );
    });
    await context.step("the webhook judges other applications", () => checkVariants(context));
    await context.step("add scaleToZero", () => switchApi(context, true));
    await context.step("wait without requests", async () => {
      for (const name of ["api", "wiki"]) await fallsAsleep(context, name);
    });
    await context.step("probe it", () => checkProbes(context));
    await context.step("wake it at its host name", async () => {
      context.check("the first request", await visit(context, "api.example.org"), inPublic);
      context.check("its peer", await peerOf(context, "api"), proxyAddress);
    });
    await context.step("wake the application with a login", async () => {
      const redirect = decodeURIComponent(await visit(context, "wiki.example.org", "/private"));
      const callback = /^302 https:\/\/sso\.example\.net\/.*redirect_uri=([^&]+)/.exec(
        redirect,
      )?.[1];
      context.check(
        "the way back from the login",
        callback ?? redirect,
        "https://wiki.example.org/oauth2/callback",
      );
      context.check(
        "an open path",
        await visit(context, "wiki.example.org", openPath),
        "wiki at wiki.example.org",
      );
      context.check("its peer", await peerOf(context, "wiki"), proxyAddress);
    });
    await context.step("ask the public port for a private name", async () => {
      const address = await addressOf(context, servingNamespace, kourier.external.service);
      for (const host of ["api-server.api.svc.cluster.local", "api-server.api.private.invalid"]) {
        context.check(host, await ask(address, host), "404");
      }
    });
    await context.step("wake it by a call", async () => {
      await fallsAsleep(context, "api");
      context.check("the first request", await called(context), toCaller);
    });
  },
};

export const removal: Drill<RealNodeStage> = {
  name: "knative removal",
  description: "an application loses the key, and the feature is switched off",
  async run(context) {
    const { stage } = context;
    await context.step("remove scaleToZero", () => switchApi(context, false));
    await context.step("delete the objects in reverse order", async () => {
      await stage.kubectl("delete", "-n", "wiki", "domainmappings,ksvc", "--all", "--timeout=120s");
      for (const object of (await stack(false)).objectsOf("feature:serverless").toReversed()) {
        if (!textAt(object, "apiVersion").includes("knative.dev")) continue;
        const at = (key: string): string => textAt(object, "metadata", key);
        await stage.kubectl(
          "delete",
          "-n",
          at("namespace"),
          textAt(object, "kind"),
          at("name"),
          "--timeout=120s",
        );
      }
      await context.eventually("webhooks that are left", "", () =>
        stage.kubectl(
          "get",
          "validatingwebhookconfigurations,mutatingwebhookconfigurations",
          "-o=name",
        ),
      );
      context.check("api", await visit(context, "api.example.org"), inPublic);
      context.check(
        "the tenant's functions stay",
        (await stage.client.list(servingApi, "Service")).length > 0,
        true,
      );
    });
  },
};
