import { spawn } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { type JsonObject, objectsAt, textAt } from "../../../../base/json";
import { upstreamHeader } from "../../../../platform/apps/model/upstreamHeader";
import { proberFiles } from "../../../../platform/features/monitoring/collection/exporters";
import type { Sections } from "../../../support/featureExamples";
import { run } from "../../grounds/daemons/command";
import { listen } from "../../grounds/gateway/pods";
import { baseSections } from "../../grounds/gateway/stack";
import type { GatewayStage } from "../../grounds/gateway/stage";
import { layerOf, type Packages } from "../../grounds/realNode/layers";
import type { Drill, DrillContext } from "../../harness/drill";
import {
  directory,
  gatewayAddress,
  network,
  proxyAddress,
  reportOf,
  startCluster,
  startProxy,
} from "./healthSetUp";
import { paused } from "./routing";

type Context = DrillContext<GatewayStage>;

const prober = "prometheus-blackbox-exporter";
export const proberPackage: Packages = { source: "debian", names: [prober] };
const proberAddress = "127.0.0.1:9115";

const forwards = `proxy_http_version 1.1; proxy_pass https://${gatewayAddress};`;
const hides = `${forwards} proxy_hide_header ${upstreamHeader};`;
/** What nginx does for each application. The front page of `api` and of `hidden-api` is a 404. */
const locations = {
  api: forwards,
  hidden: hides,
  "hidden-api": hides,
  media: `proxy_pass https://${gatewayAddress};`,
  wiki: `proxy_http_version 1.1; proxy_pass http://${gatewayAddress};`,
} as const;
type Name = keyof typeof locations;
const names = Object.keys(locations) as readonly Name[];
const hostOf = (name: string): string => `${name}.example.org`;

const direct: Sections = {
  ...(JSON.parse(JSON.stringify(baseSections).replaceAll("10.0.0", network)) as Sections),
  apps: names.map((name) => ({ ...baseSections.apps[0], name, hostname: hostOf(name) })),
  gateway: { address: gatewayAddress },
};
const proxied: Sections = {
  ...direct,
  gateway: { address: gatewayAddress, proxy: { address: proxyAddress } },
};

function resolveTo(address: string): void {
  writeFileSync(
    `${directory}/hosts`,
    `127.0.0.1 localhost\n${address} ${names.map(hostOf).join(" ")}\n`,
  );
}

/** The inputs of `HostnameDown`: the success, the status, and whether Envoy's header is missing. */
async function probe(name: string): Promise<string> {
  const response = await fetch(
    `http://${proberAddress}/probe?module=hostname&target=https://${hostOf(name)}/`,
  );
  const text = await response.text();
  return ["success", "http_status_code", "failed_due_to_regex"]
    .map((metric) => new RegExp(`^probe_${metric} (.*)`, "m").exec(text)?.[1])
    .join(" ");
}

/** @param expected for each name, the finding of `hybrid verify` and the result of `probe` */
async function expectVisits(
  context: Context,
  sections: Sections,
  exitCode: number,
  expected: (name: Name) => readonly [RegExp, string],
): Promise<void> {
  const [code, findings] = await reportOf(sections, ["verify", "--only", "https"], "findings");
  context.check("exit code of verify", code, exitCode);
  for (const name of names) {
    const finding = findings.find(({ subject }) => subject === hostOf(name));
    const line = ["outcome", "seen", "fix"].map((key) => textAt(finding, key)).join(": ");
    const [pattern, probed] = expected(name);
    context.check(`verify, ${name}`, pattern.test(line) || line, true);
    context.check(`probe, ${name}`, await probe(name), probed);
  }
}

async function failuresOfStatus(): Promise<readonly string[]> {
  const [, objects] = await reportOf(direct, ["status"], "objects");
  return objects
    .flatMap((one) => objectsAt(one, "problems"))
    .map((one) => `${textAt(one, "kind")} ${textAt(one, "state")}`);
}

const behindProxy: Readonly<Record<Name, readonly [RegExp, string]>> = {
  api: [/^ok.*status 404: $/, "1 404 0"],
  hidden: [/^ok.*hides who answered/, "0 200 1"],
  "hidden-api": [/^unknown.*hides who/, "0 404 1"],
  media: [/^problem.*426.*proxy_http_version 1.1/, "0 426 0"],
  wiki: [/^problem.*404.*forward to port 443/, "0 404 1"],
};

async function judge(context: Context, objects: readonly JsonObject[]): Promise<void> {
  const { stage } = context;
  const notFound = (body: string): Promise<number> =>
    listen(createServer((_, response) => response.writeHead(404).end(body)));
  const backends = {
    "api/api": await notFound(""),
    "hidden-api/hidden-api": await notFound("no page"),
  };
  await context.step("healthy, also with a 404 as the front page", async () => {
    await stage.load(objects, backends);
    await expectVisits(context, direct, 0, (name) => [
      /^ok/,
      name.endsWith("api") ? "1 404 0" : "1 200 0",
    ]);
    context.check("status", await failuresOfStatus(), []);
  });
  await context.step("one route has only weights of 0", async () => {
    const routes = objects.filter(
      (one) => one["kind"] === "HTTPRoute" && textAt(one, "metadata", "name") === "wiki",
    );
    await stage.load([...objects, ...routes.map(paused)], backends);
    await expectVisits(context, direct, 1, () => [/^problem.*404.*has not loaded/, "0 404 1"]);
    context.check("status", await failuresOfStatus(), ["route down"]);
  });
  await context.step(
    "nginx: correct, without Envoy's header, with HTTP/1.0, to port 80",
    async () => {
      resolveTo(proxyAddress);
      await stage.load((await stage.render(proxied)).objects, backends);
      await expectVisits(context, proxied, 1, (name) => behindProxy[name]);
    },
  );
}

export const health: Drill<GatewayStage> = {
  name: "health",
  description: "verify, status and the probes tell an error of the Gateway from an application's",
  run: async (context) => {
    const { stage } = context;
    mkdirSync(directory);
    resolveTo(gatewayAddress);
    await startProxy(
      stage.authority,
      names.map((name) => [hostOf(name), locations[name]]),
    );
    await run("tar", [
      "-xf",
      layerOf(proberPackage).file,
      "-C",
      directory,
      "--wildcards",
      `*usr/bin/${prober}`,
    ]);
    writeFileSync(`${directory}/prober.yaml`, proberFiles["prober.yaml"]);
    const { objects } = await stage.render(direct);
    const controlPlane = await startCluster(objects);
    await run("mount", ["--bind", `${directory}/hosts`, "/etc/hosts"]);
    const args = [
      `--config.file=${directory}/prober.yaml`,
      `--web.listen-address=${proberAddress}`,
    ];
    const exporter = spawn(`${directory}/usr/bin/${prober}`, args, { stdio: "ignore" });
    try {
      await judge(context, objects);
    } finally {
      exporter.kill();
      await controlPlane.stop();
      await run("umount", ["/etc/hosts"]);
    }
  },
};
