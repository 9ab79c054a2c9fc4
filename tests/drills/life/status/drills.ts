import { once } from "node:events";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import path from "node:path";
import type { Report } from "../../../../cli/health/status/report";
import { type JsonObject, textAt } from "../../../../base/json";
import type { RunResult } from "../../../../base/processes";
import { siteLabelKey } from "../../../../config/names/siteLabel";
import { parseStackFile } from "../../../../platform/stackFile/stackText";
import { features } from "../../../../platform/features";
import type { Drill } from "../../harness/drill";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import { drillAddress } from "../../grounds/realNode/network";
import { nodesDirectory } from "../../grounds/realNode/node";
import type { RealNodeOptions, RealNodeStage } from "../../grounds/realNode/stage";
import { type Context, homeNode, stackFile, stackNodes } from "../verify/owner";
import { hybrid } from "../../harness/hybrid";
import { generatedSecret } from "../../grounds/secrets";
import { renderApps } from "../../grounds/program";

const image = "ghcr.io/me/app:1.2.3";
const asRoot = "ghcr.io/me/root:1.0.0";
const registryHost = "registry.drill.test";
const project = path.join(nodesDirectory, "project");

export const options: RealNodeOptions = {
  images: [
    { name: image, user: "1234" },
    { name: asRoot, user: "0" },
  ],
  nodes: [
    { name: "vps-0", labels: { [siteLabelKey]: "vps" } },
    { name: "home-0", labels: { [siteLabelKey]: "home" } },
  ],
  hostnames: [registryHost],
};

const app = (name: string, script: string, more: JsonObject = {}): JsonObject => ({
  name,
  image,
  site: "vps",
  user: 1_000,
  cpuCores: 0.01,
  memoryMiB: 32,
  stopSeconds: 10,
  command: ["sh", "-c", script],
  ...more,
});

const serve = "exec httpd -f -p 8080";
const crash = String.raw`printf '\033]0;title\007\033[2Jcannot open %s\n' "$KEY"; exit 3`;

const apps = [
  app("works", serve, { port: 8080 }),
  app("paused", serve, { stopped: true }),
  app("nightly", "true", { schedule: "0 3 1 1 *" }),
  app("scaled", serve),
  app("typo", serve, { image: `${registryHost}/me/app:1.2.4` }),
  app("crash", crash, { secrets: { KEY: { generate: 32 } } }),
  app("greedy", "exec tail /dev/zero", { memoryLimitMiB: 32 }),
  app("huge", serve, { site: "home", memoryMiB: 900_000 }),
  app("locked", serve, { secrets: { TOKEN: { vault: "token" } } }),
  app("deaf", serve, { port: 9999, startSeconds: 10 }),
  Object.fromEntries(
    Object.entries(app("root", serve, { image: asRoot })).filter(([key]) => key !== "user"),
  ),
  app("full", `dd if=/dev/zero of=/data/x bs=1M count=2 && ${serve}`, { volumes: { "/data": 1 } }),
  app("photos", serve, { site: "home", volumes: { "/data": 1 } }),
];

const text = stackFile({
  "hybrid:nodes": [
    ...stackNodes.slice(0, 1),
    // The stack file promises more memory than the node has.
    { ...homeNode("home-0", 0), memoryMiB: 1_048_576 },
  ],
  "hybrid:apps": apps,
});

const typed = (...args: readonly string[]): Promise<RunResult> =>
  hybrid(args, { cwd: project, variables: { KUBECONFIG: "", CI: "" } });

/** For each application, its state and the cause of each problem, with the start of its guess. */
async function findings(...names: readonly string[]): Promise<Record<string, string>> {
  const { stdout, stderr } = await typed("status", "--json");
  if (stdout === "") throw new Error(stderr);
  return Object.fromEntries(
    (JSON.parse(stdout) as Report).applications
      .filter(({ name }) => names.includes(name))
      .map(({ name, state, problems }) => [
        name,
        [
          state,
          ...problems.flatMap(({ cause, guess }) => [cause, guess?.split(":")[0] ?? []].flat()),
        ].join(": "),
      ]),
  );
}

const becomes = (context: Context, what: string, expected: Record<string, string>): Promise<void> =>
  context.eventually(what, expected, () => findings(...Object.keys(expected)));

/** A registry without images. */
async function serveRegistry({ stage }: Context): Promise<void> {
  const request = { subject: "CN=registry", names: [registryHost] };
  const { certificatePem: cert, privateKeyPem: key } = await stage.authority.sign(request);
  const server = createServer({ cert, key }, (_, response) => response.writeHead(404).end());
  await once(server.listen(443, drillAddress), "listening");
  const trust = `mkdir -p /etc/ssl/certs && printf %s "$0" >/etc/ssl/certs/drill.pem && echo "$1" >>/etc/hosts`;
  const host = `${drillAddress} ${registryHost}`;
  await stage.nodes[0].run("sh", "-c", trust, stage.authority.certificatePem, host);
}

async function deploy(context: Context): Promise<void> {
  const { stage } = context;
  mkdirSync(project);
  symlinkSync(stage.kubeconfigFile, path.join(project, "kubeconfig"));
  for (const file of ["Pulumi.yaml", "package.json"]) writeFileSync(path.join(project, file), "{}");
  writeFileSync(path.join(project, "Pulumi.drill.yaml"), text);
  await becomes(context, "before the deployment", {
    works: "missing: it is in the stack file, but the cluster has no Deployment for it",
  });
  await serveRegistry(context);
  const objects = await renderApps(parseStackFile(text, features).sections);
  // The stage refuses an image that it lacks, and would fill the Secret from Vault.
  const wrongImage = objects.filter(
    (one) => one["kind"] === "Deployment" && textAt(one, "metadata", "name") === "typo",
  );
  await stage.apply(
    objects.filter((one) => one["kind"] !== "ExternalSecret" && !wrongImage.includes(one)),
  );
  for (const one of wrongImage) await stage.client.apply(one as ApiObject, { manager: "drill" });
  await stage.kubectl("-n", "scaled", "scale", "deployment", "scaled", "--replicas=0");
}

/** Gives the volume of an application a file system of 1 MiB, and replaces its pod. */
async function shrinkVolume({ stage }: Context, name: string): Promise<void> {
  const claim = await stage.client.get({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    namespace: name,
    name: "data",
  });
  const volume = await stage.client.get({
    apiVersion: "v1",
    kind: "PersistentVolume",
    name: textAt(claim, "spec", "volumeName"),
  });
  await stage.nodes[0].run(
    "mount",
    "-t",
    "tmpfs",
    "-o",
    "size=1m",
    "small",
    textAt(volume, "spec", "local", "path"),
  );
  await stage.kubectl("-n", name, "delete", "pods", "--all", "--wait=false");
}

const causes: Drill<RealNodeStage> = {
  name: "causes",
  description: "each broken application gets its cause, also while home is away",
  run: async (context) => {
    await deploy(context);
    await becomes(context, "the applications", {
      works: "ready",
      paused: "stopped",
      nightly: "scheduled",
      photos: "ready",
      scaled: "down: it is scaled down to 0, and the stack file states 1",
      typo: `down: wrong image: ${registryHost}/me/app:1.2.4 does not exist`,
      crash: "down: it crashes with exit code 3",
      greedy: "down: out of memory: it was killed at its limit of 32Mi",
      root: `down: the image ${asRoot} runs as root`,
      full: "ready",
      huge: "down: no room: no node has 900000 MiB of memory left for it",
      locked: "down: missing secret: Vault has not delivered the entry services/locked",
    });
    await shrinkVolume(context, "full");
    await context.eventually("the disks whose use the kubelets report", true, async () => {
      const { disks } = JSON.parse((await typed("status", "--json")).stdout) as Report;
      const names = disks.map(({ namespace, name }) => namespace ?? name);
      return ["vps-0", "photos"].every((one) => names.includes(one)) || names;
    });
    await context.stage.nodes[1]?.kill();
    await becomes(context, "with home away", {
      works: "ready",
      full: "down: it crashes with exit code 1: a volume is full",
      photos: "down: its volume is on home-0, which does not respond",
      deaf: "down: it does not listen on port 9999",
    });
    let screen = await typed("status");
    await context.eventually("the last line of the crash, without its secret", true, async () => {
      screen = await typed("status");
      return screen.stdout.includes(
        "    | cannot open [secret]\n    Next: hybrid app logs crash\n",
      );
    });
    context.measure("the screen", `\n${screen.output}`);
    context.check("exit code", screen.code, 1);
    context.check("control characters", screen.output.match(/(?!\n)\p{Cc}/gu), null);
    context.check(
      "the secret is shown",
      screen.output.includes(`open ${generatedSecret("crash", "KEY", 32)}`),
      false,
    );

    await context.stage.kubectl("-n", "photos", "delete", "pods", "--all", "--wait=false");
    await context.eventually(
      "pods of photos after an eviction",
      2,
      async () => (await context.stage.pods("photos")).length,
    );
    await becomes(context, "after an eviction", {
      photos: "down: its volume is on home-0, which does not respond",
    });
  },
};

export const drills = [causes];
