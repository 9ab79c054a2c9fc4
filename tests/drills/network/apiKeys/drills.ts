import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { statusThrough } from "../../../../cli/health/status/clusterStatus";
import { inferenceNamespace, keySecrets } from "../../../../components/gpuInference/names";
import { mergeJson, textAt } from "../../../../base/json";
import { modelKeySecret } from "../../../../config/model/cluster/modelKey";
import { at } from "../../grounds/daemons/vault/configuration";
import { healthy } from "../../grounds/daemons/vault/stage";
import { type Drill, DrillContext } from "../../harness/drill";
import { apiKeys } from "../../harness/runbooks/services";
import { app, type KeyStage, kubeletSeconds, metricsUrl, refreshSeconds } from "./stage";

type Context = DrillContext<KeyStage>;

const clients = { NAMESPACE: inferenceNamespace, SERVICE: keySecrets.client };
const ofApp = { NAMESPACE: app, SERVICE: modelKeySecret.name };
const forceAndCheck = `${apiKeys.synchronize}\n${apiKeys.checkSecret}`;
const keyIn = (file: string): string => readFileSync(at("keys", file), "utf8").trim();

const store = (context: Context, name: string, value: string): Promise<string> =>
  context.stage.runAsAdmin(
    `printf %s "$VALUE" | bao kv patch -mount=services ${keySecrets.client} ${name}=-`,
    { VALUE: value },
  );

const answers = (context: Context, what: string, status: number, key: string): Promise<void> =>
  context.eventually(`the proxy answers ${what} with ${status}`, status, () =>
    context.stage.statusFor(key),
  );

/** Each failed object, with the operator's message. */
async function failures({ stage }: Context): Promise<Readonly<Record<string, string>>> {
  const { report } = await statusThrough(stage.api, {
    stack: "main",
    settings: stage.program.settings,
  });
  return Object.fromEntries(report.objects.map((one) => [one.name, one.problems[0]?.detail ?? ""]));
}

const failsWith = (context: Context, expected: readonly string[]): Promise<void> =>
  context.eventually(
    `the status reports ${expected.join(", ") || "no object"}`,
    expected,
    async () => Object.keys(await failures(context)),
  );

/** The names in the series that the alert SecretNotSynchronized selects. */
async function alerting(): Promise<readonly string[]> {
  const series =
    /^externalsecret_status_condition\{condition="Ready",name="([^"]+)",namespace="[^"]+",status="False"\} 1$/gm;
  const text = await (await fetch(metricsUrl)).text();
  return [...text.matchAll(series)].map(([, name = ""]) => name).toSorted();
}

const update: Drill<KeyStage> = {
  name: "update",
  description: "the application keeps the key that it had without the template",
  run: async (context) => {
    const { stage } = context;
    const { objects } = stage;
    const withoutTemplate = { spec: { target: { template: null } } };
    await stage.apply(
      objects.map((one) =>
        textAt(one, "metadata", "name") === modelKeySecret.name
          ? mergeJson(one, withoutTemplate)
          : one,
      ),
    );
    await context.eventually(
      "the generated key arrives",
      40,
      async () => (await stage.keyOfApp()).length,
    );
    const key = await stage.keyOfApp();
    await answers(context, "it", 200, key);
    await stage.apply(objects);
    await context.eventually("the template is applied", "2", async () =>
      (
        await stage.run(
          `kubectl -n ${app} get externalsecret ${modelKeySecret.name} -o jsonpath={.status.syncedResourceVersion}`,
        )
      ).slice(0, 1),
    );
    context.check("the key is the same", (await stage.keyOfApp()) === key, true);
    await failsWith(context, []);
  },
};

const client: Drill<KeyStage> = {
  name: "client",
  description: "a key is added, hashed, rotated and revoked by the manual's commands",
  run: async (context) => {
    const { stage } = context;
    await stage.runAsAdmin(apiKeys.add);
    const first = keyIn("alice.key");
    await answers(context, "the added key", 200, first);
    await stage.runAsAdmin(`${apiKeys.hash}\n${forceAndCheck}`, clients);
    const { alice = "" } = await stage.secret(inferenceNamespace, keySecrets.client);
    context.check("after the check, the Secret has the hash", alice.slice(0, 7), "sha256:");
    await sleep(2_000 * kubeletSeconds);
    await answers(context, "the hashed key", 200, first);
    await stage.runAsAdmin(apiKeys.storeBoth);
    await answers(context, "the new key", 200, keyIn("new.key"));
    await answers(context, "the old key meanwhile", 200, first);
    await stage.runAsAdmin(apiKeys.storeNew);
    await answers(context, "the old key", 401, first);
    context.check("the manual's request", await stage.run(apiKeys.checkKey), "200");
    await store(context, "büro", first);
    await stage.runAsAdmin(apiKeys.revoke);
    await context.eventually("the same after the revocation, beside the client büro", "401", () =>
      stage.run(apiKeys.checkKey),
    );
    await answers(context, "the key of büro", 200, first);
  },
};

const application: Drill<KeyStage> = {
  name: "application",
  description:
    "the application has one valid key throughout a rotation, and loses it by a revocation",
  run: async (context) => {
    const { stage } = context;
    const old = await stage.keyOfApp();
    const PAUSE = String(2 * (refreshSeconds + kubeletSeconds));
    const rotation = { hasEnded: false };
    const rotating = stage.runAsAdmin(apiKeys.rotateDefault, { PAUSE }).finally(() => {
      rotation.hasEnded = true;
    });
    const statuses = new Set<number>();
    while (!rotation.hasEnded) {
      statuses.add(await stage.statusFor(await stage.keyOfApp()));
      await sleep(200);
    }
    await rotating;
    context.check("the answers to the application", [...statuses], [200]);
    await answers(context, "its old key", 401, old);
    await answers(context, "its new key", 200, await stage.keyOfApp());

    const [one, other] = ["a".repeat(32), "b".repeat(48)];
    const hash = `sha256:${"0".repeat(64)}`;
    for (const [what, value, key] of [
      ["a final line break", `${one}\n`, one],
      ["two lines from Windows", `${one}\r\n${other}\r\n`, other],
      ["a hash and a short line", `${one}\n${hash}\nrevoked`, one],
    ] as const) {
      await store(context, "default", value);
      await context.eventually(`its key from ${what}`, key, () => stage.keyOfApp());
      await answers(context, "that key", 200, key);
    }
    const name = `ExternalSecret ${app}/${modelKeySecret.name}`;
    for (const value of [hash, "revoked"]) {
      await store(context, "default", value);
      await answers(context, `its key after ${value.slice(0, 7)}`, 401, one);
      await failsWith(context, [name]);
      const detail = (await failures(context))[name] ?? "";
      context.check("the status names the cause", detail.includes("need a key in clear"), true);
      context.check("the series of the alert", await alerting(), [modelKeySecret.name]);
      await store(context, "default", one);
      await stage.run(apiKeys.synchronize, ofApp);
      await answers(context, "a key in clear", 200, await stage.keyOfApp());
    }
  },
};

const outage: Drill<KeyStage> = {
  name: "outage",
  description: "after Vault was down, a revocation waits for the operator until it is forced",
  run: async (context) => {
    const { stage } = context;
    const { servers } = stage.vault;
    await stage.runAsAdmin(apiKeys.add);
    await answers(context, "a new key", 200, keyIn("alice.key"));
    await Promise.all(servers.map((server) => server.stop("SIGKILL")));
    const fails = (commands: string): Promise<boolean> =>
      stage.run(commands, clients).then(
        () => false,
        () => true,
      );
    const unproved = `now=1\nkubectl -n "$NAMESPACE" annotate externalsecret "$SERVICE" force-sync=1 --overwrite`;
    context.check("the check fails", await fails(`${unproved}\n${apiKeys.checkSecret}`), true);
    // The store is otherwise validated only every five minutes.
    await stage.run("kubectl annotate clustersecretstores vault force-sync=1 --overwrite");
    await failsWith(context, ["ClusterSecretStore vault"]);
    context.check("the series of the alert", (await alerting()).includes(keySecrets.client), true);
    await answers(context, "the key meanwhile", 200, keyIn("alice.key"));
    for (const server of servers) server.start();
    await healthy(new DrillContext(stage.vault, () => undefined));
    await stage.runAsAdmin(apiKeys.revoke);
    await sleep(1_000 * refreshSeconds);
    const stored = async (): Promise<string> =>
      (await stage.secret(inferenceNamespace, keySecrets.client))["alice"] ?? "";
    context.measure("revoked without force", String((await stored()) === "revoked"));
    await context.step("force and check", () => stage.run(forceAndCheck, clients));
    context.check("after the check, the Secret has the revocation", await stored(), "revoked");
    await context.eventually("the manual's request", "401", () => stage.run(apiKeys.checkKey));
    await stage.run(apiKeys.synchronize, ofApp);
    await failsWith(context, []);
  },
};

const access: Drill<KeyStage> = {
  name: "access",
  description:
    "the roles edit and admin write no ExternalSecret, and an application cannot write to Vault",
  run: async (context) => {
    const { stage } = context;
    for (const role of ["edit", "admin"]) {
      await stage.run(
        `kubectl -n ${app} create rolebinding ${role} --clusterrole=${role} --user=${role}`,
      );
      const can = (what: string): Promise<string> =>
        stage
          .run(`kubectl -n ${app} auth can-i ${what} --as=${role} || true`)
          .then((text) => text.trim());
      await context.eventually(`${role} reads ExternalSecrets`, "yes", () =>
        can("get externalsecrets"),
      );
      context.check(`${role} changes workloads`, await can("patch deployments"), "yes");
      for (const what of [
        "create externalsecrets",
        "patch externalsecrets",
        "create pushsecrets",
      ]) {
        context.check(`${role} may ${what}`, await can(what), "no");
      }
    }
    const seeds = stage.objects.filter(
      (one) =>
        ["Password", "PushSecret"].includes(textAt(one, "kind")) &&
        textAt(one, "metadata", "name") === keySecrets.client,
    );
    await stage.apply(seeds.map((one) => mergeJson(one, { metadata: { namespace: app } })));
    const states = `kubectl get pushsecrets -A --field-selector metadata.name=${keySecrets.client} -o jsonpath='{.items[*].status.conditions[0].status}'`;
    await context.eventually(`PushSecrets in ${app} and in inference`, "False True", () =>
      stage.run(states),
    );
    await stage.run(`kubectl -n ${app} delete pushsecrets --all`);
  },
};

export const drills = [update, client, application, access, outage];
