import { symlinkSync, writeFileSync } from "node:fs";
import {
  inferenceNamespace as namespace,
  keySecrets,
  metricsPort,
  modelsClaim,
} from "../../../../components/gpuInference/names";
import { root } from "../../../../base/root";
import { runDrills } from "../../grounds/daemons/run";
import {
  addressOf,
  becomesReady,
  type Context,
  shellOf,
} from "../../grounds/realNode/pods/podDrill";
import { vault } from "../../grounds/realNode/ready-made/deployment";
import { serveName } from "../../grounds/realNode/ready-made/publicNames";
import { bearer, Visitor } from "../../grounds/realNode/ready-made/visitor";
import { runOnRealNode } from "../../grounds/realNode/run";
import { hybrid } from "../../harness/hybrid";
import {
  answerIn,
  deployModelServer,
  modelHost,
  modelServerImages,
  question,
  sectionsWith,
} from "../ready-made/modelServer";
import { prompts } from "./prompts";
import { blobHost, registryHost, registryOf } from "./registry";

/* `node start.js tests/drills/apps/models/main.ts [--only <name>] [--logs <directory>]`. Exit code 0: passed; 1: failed; 3: a prerequisite is missing. */

const project = "/run/models-project";
const hostnames = [registryHost, blobHost];
const nameOf = (short: string): string => `${registryHost}/lib/${short}:1`;
const names = ["first", "second", "third"].map(nameOf);

function writeProject({ stage }: Context): void {
  stage.giveKeys(project);
  const config = Object.entries(sectionsWith(names)).map(
    ([key, value]) => [`hybrid:${key}`, value] as const,
  );
  writeFileSync(
    `${project}/Pulumi.drill.yaml`,
    JSON.stringify({ config: Object.fromEntries(config) }),
  );
  for (const file of ["Pulumi.yaml", "package.json"]) writeFileSync(`${project}/${file}`, "{}");
  symlinkSync(`${root}/.tools`, `${project}/.tools`);
}

/** The node has no other part of the platform, so `status` always fails. */
async function expectScreen(
  context: Context,
  command: string,
  ...patterns: readonly RegExp[]
): Promise<void> {
  const options = { cwd: project, variables: { KUBECONFIG: "" } };
  const { code, stdout, stderr } = await hybrid(command.split(" "), options);
  const missing = patterns.filter((one) => !one.test(stdout.replaceAll(/\s+/g, " "))).join(" ");
  context.check(command, [code, missing && `${missing} in ${stdout}${stderr}`], [1, ""]);
}

async function run(context: Context): Promise<void> {
  const { stage } = context;
  const kubectl = (line: string): Promise<string> =>
    stage.kubectl("-n", namespace, ...line.split(" "));
  const inOllama = shellOf(context, namespace, "deployment/inference", "ollama");
  const refused = new Set(["second"]);
  const reports = (count: number): Promise<void> =>
    context.eventually(
      "models in the server's log",
      count,
      async () => {
        const log = await kubectl("logs deployment/inference -c ollama --tail=50");
        return log
          .match(/^hybrid: .*/gm)
          ?.at(-1)
          ?.match(/\/lib\//g)?.length;
      },
      420,
    );
  writeProject(context);
  await context.step("the server and a registry start", async () => {
    await deployModelServer(context);
    await becomesReady(context, namespace);
    await inOllama(
      "ollama create small -f /model/Modelfile; cd /models; mkdir store; mv blobs manifests store",
    );
    const registry = registryOf(
      `${await stage.claimDirectory(namespace, modelsClaim)}/store`,
      refused,
    );
    for (const host of hostnames) await serveName(stage.authority, host, registry);
  });
  const address = await addressOf(context, namespace);
  const answers = async (short: string): Promise<void> => {
    const call = {
      body: question(nameOf(short)),
      headers: bearer(vault[keySecrets.client].default),
    };
    const answer = await new Visitor(address, modelHost).send("/v1/chat/completions", call);
    context.check(`the ${short} model`, answerIn(answer.json()), "Paris");
  };
  await context.step("the second of three models is refused", async () => {
    await deployModelServer(context, names);
    await reports(2);
    await expectScreen(
      context,
      "status",
      /first:1 ready \S+second:1 failed \S+third:1 ready/,
      /second:1 cannot be downloaded pull model manifest: file does not exist/,
      /Ollama has found no GPU/,
    );
    refused.clear();
    for (const short of ["first", "third"]) await answers(short);
  });
  await context.step("on the processor", async () => {
    await expectScreen(
      context,
      "verify --only models",
      /answers through the proxy, and 0 % of it is on the GPU.*has found no GPU/,
    );
    const metric = await new Visitor(address, modelHost, metricsPort).send("/gpu");
    context.check("the metric of the alert", metric.body, "inference_gpu_found 0\n");
  });
  await context.step("the registry is mended", async () => {
    const pods = (): Promise<string> => kubectl("get jobs,pods -o name");
    const before = await pods();
    await deployModelServer(context, names);
    await reports(3);
    context.check("Jobs and pods", await pods(), before);
    await answers("second");
    await expectScreen(context, "status", /first:1 ready \S+second:1 ready \S+third:1 ready/);
  });
  await context.step("a restart of the server keeps an unfinished download", async () => {
    const partial = `/models/blobs/sha256-${"0".repeat(64)}-partial`;
    await inOllama(`touch -d @$(($(date +%s) - 7200)) ${partial}`);
    await kubectl("delete pod -l app.kubernetes.io/name=inference");
    await reports(3);
    context.check("its file", await inOllama(`ls ${partial}`), partial);
  });
}

runOnRealNode(__filename, { stack: "drill", images: modelServerImages, hostnames }, (stage) =>
  runDrills(stage, [
    { name: "models", description: "each model arrives, or is named", run },
    prompts,
  ]),
);
