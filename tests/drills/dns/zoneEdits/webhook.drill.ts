import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parse, stringify } from "yaml";
import { charts } from "../../../../catalog";
import { dnsSolver } from "../../../../components/galeraDns/dns01";
import { apiKeySecret } from "../../../../components/galeraDns/names";
import { Connection } from "../../../../components/shared/kubernetes/connection";
import { type Json, objectAt, objectsAt, textAt, valueAt } from "../../../../base/json";
import { messageOf } from "../../../../base/messageOf";
import { ApiClient } from "../../../../lab/kubernetes/apiClient";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import { settingsInput } from "../../../support/settings";
import { startAlone } from "../../grounds/controlPlane/alone";
import { dnsNeeds, missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { objectsIn, renderProgram } from "../../grounds/program";
import { renderChart } from "../../harness/charts";
import { type Stoppable, startConfined } from "../../harness/confinedProcess";
import { tokenOf } from "../../harness/controller";
import type { Declaration } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { givenProgram } from "../../harness/givenProgram";
import { LocalPowerDns } from "./powerDns";
import { failureOf } from "../../harness/missing";

const { release, namespace, version } = charts.pdnsWebhook;
const zone = "example.org";
const challenge = `_acme-challenge.${zone}.`;

const givenWebhook = () => givenProgram("POWERDNS_WEBHOOK", "webhook", "2.5.5");

async function runSteps(context: DrillContext, started: Stoppable[]): Promise<void> {
  const given = givenWebhook();
  const { directory, networks } = context.stage.lab;
  const address = `${networks.homePrefix}.251`;
  const chart = parse(readFileSync(path.join(given.chart, "Chart.yaml"), "utf8")) as Json;
  context.check("the version of the chart", textAt(chart, "version"), version);
  const program = await renderProgram(settingsInput());
  const values = objectAt(program.releasesOf(release)[0], "values");
  const ofChart = await renderChart(charts.pdnsWebhook, given.chart, values);
  const [secret] = objectsIn([namespace], program.objectsOf("dns"));

  mkdirSync(path.join(directory, "log"), { recursive: true });
  const server = new LocalPowerDns(
    path.join(directory, "dns"),
    address,
    textAt(secret, "stringData", apiKeySecret.key),
  );
  const controlPlane = await startAlone(path.join(directory, "kubernetes"));
  started.push(server, controlPlane);
  await server.start();
  await server.api.createZone(`${zone}.`, [`ns1.${zone}.`]);
  const client = ApiClient.fromKubeconfig(controlPlane.kubeconfig);
  const objects = [
    { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
    ...[charts.certManager.release, "other"].map((name) => ({
      apiVersion: "v1",
      kind: "ServiceAccount",
      metadata: { name },
    })),
    secret as ApiObject,
    ...ofChart.filter(({ kind }) => /Role|ServiceAccount/.test(kind)),
  ];
  for (const object of objects) await client.apply(object, { manager: "drill", namespace });
  client.close();

  const pod = objectAt(
    ofChart.find(({ kind }) => kind === "Deployment"),
    "spec",
    "template",
    "spec",
  );
  const tokenFor = (serviceAccount: string) =>
    tokenOf(controlPlane.kubeconfig, { namespace, serviceAccount });
  const access = parse(controlPlane.kubeconfig) as { users: readonly object[] };
  const user = { token: await tokenFor(textAt(pod, "serviceAccountName")) };
  const kubeconfig = path.join(directory, "webhook.kubeconfig");
  writeFileSync(
    kubeconfig,
    stringify({ ...access, users: access.users.map((one) => ({ ...one, user })) }),
  );
  const flags = ["", "authentication-", "authorization-"].map(
    (kind) => `--${kind}kubeconfig=${kubeconfig}`,
  );
  const serving = [`--bind-address=${address}`, "--secure-port=8443", `--cert-dir=${directory}`];
  const variables = objectsAt(objectsAt(pod, "containers")[0], "env");
  const env = Object.fromEntries(
    variables.map((one) => [textAt(one, "name"), textAt(one, "value")]),
  );
  const logFile = path.join(directory, "log", "webhook.log");
  started.push(startConfined([given.program, ...flags, ...serving], { mounts: {}, env, logFile }));

  const { groupName, solverName, config } = dnsSolver([zone]).dns01.webhook;
  /** The request of cert-manager. @returns the outcome, and the values of the challenge */
  const ask = async (action: string, key: string, account: string = charts.certManager.release) => {
    const ca = readFileSync(path.join(directory, "apiserver.crt"), "utf8");
    const webhook = new Connection(`https://${address}:8443`, {
      ca,
      token: await tokenFor(account),
    });
    const names = {
      resolvedZone: `${zone}.`,
      resolvedFQDN: challenge,
      resourceNamespace: namespace,
    };
    const request = { action, key, ...names, config: { ...config, host: server.url } };
    const body = {
      apiVersion: "webhook.acme.cert-manager.io/v1alpha1",
      kind: "ChallengePayload",
      request,
    };
    const outcome = await webhook
      .ask({ method: "POST", path: `/apis/${groupName}/v1alpha1/${solverName}`, body })
      .then(
        (answer) => valueAt(answer, "response", "success") === true || answer,
        (error: unknown) => /forbidden/.exec(messageOf(error))?.[0] ?? messageOf(error),
      );
    webhook.close();
    return [
      outcome,
      ...(await server.answers([`${challenge} TXT`])).map((line) => line.split('"')[1]),
    ];
  };
  await context.eventually(
    "a challenge is served",
    [true, "apex"],
    () => ask("Present", "apex"),
    90,
  );
  context.check("a second one for that name", await ask("Present", "wild"), [true, "apex", "wild"]);
  context.check("another account", await ask("CleanUp", "apex", "other"), [
    "forbidden",
    "apex",
    "wild",
  ]);
  context.check("one is removed", await ask("CleanUp", "apex"), [true, "wild"]);
  context.check("both are removed", await ask("CleanUp", "wild"), [true]);
}

const drill: Declaration = {
  name: "dns-webhook",
  description:
    "the DNS-01 webhook of POWERDNS_WEBHOOK, with its chart's roles, writes challenges to real PowerDNS",
  dueAfter: "the values or the version of the webhook",
  tools: ["control-plane", "helm"],
  missing: () => [...failureOf(givenWebhook), ...missingPrerequisites(dnsNeeds)],
  run: async (context) => {
    const started: Stoppable[] = [];
    try {
      await runSteps(context, started);
    } finally {
      for (const one of started.reverse()) await one.stop();
    }
  },
};

export default drill;
