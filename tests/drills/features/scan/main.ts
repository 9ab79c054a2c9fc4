import { tmpdir } from "node:os";
import path from "node:path";
import type { JsonObject } from "../../../../base/json";
import { run } from "../../../../base/processes";
import { programOf } from "../../grounds/daemons/prerequisites";
import { runDrills } from "../../grounds/daemons/run";
import { renderProgram } from "../../grounds/program";
import type { Image } from "../../grounds/realNode/images";
import { drillAddress } from "../../grounds/realNode/network";
import type { Context } from "../../grounds/realNode/pods/podDrill";
import { runOnRealNode } from "../../grounds/realNode/run";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import type { Drill } from "../../harness/drill";
import { blocksOf } from "../../harness/runbooks/page";
import { exampleInput } from "../../../support/examples";
import {
  nucleiImage,
  templatesHost,
  templatesVersion,
} from "../../../../platform/features/scan/job";
import { namespace, type Scan } from "../../../../platform/features/scan/schema";
import { exposedFile, packReleases, redirected } from "./releases";
import {
  disconnects,
  exposing,
  firstThen,
  gatewayAnswers,
  gatewayPort,
  healthy,
  late,
  password,
  podAnswers,
  Servers,
  type Site,
} from "./servers";

/* `node start.js tests/drills/features/scan/main.ts [--only <part of a name>] [--logs <directory>]` */

const servers = new Servers();
const [blog, shop, wiki] = ["blog.example.org", "shop.example.org", "wiki.example.org"] as const;
const [unsignedRelease, damagedRelease, absentRelease] = ["v1.0.0", "v2.0.0", "v3.0.0"] as const;

const appAt = (hostname: string) => ({
  name: hostname.split(".")[0],
  image: "busybox:1.37.0",
  site: "vps",
  port: 8080,
  hostname,
});

async function deploy({ stage }: Context, scan: Partial<Scan> = {}): Promise<void> {
  const stopped = { ...appAt("archive.example.org"), stopped: true };
  const apps = [...[blog, shop, wiki].map(appAt), stopped];
  // Only the drill starts jobs.
  const sections = { ...exampleInput("one-vps"), apps, scan: { schedule: "0 0 29 2 *", ...scan } };
  await stage.apply((await renderProgram(sections)).objectsOf("feature:scan"));
}

/** The wget of Debian's BusyBox crashes with HTTPS. Unlike the static one, this BusyBox has a shell that finds another. */
const scanner: Image = { name: nucleiImage, debian: ["busybox", "wget"] };
const forwarder: Image = { name: "lab.hybrid.cluster/forwarder:1", debian: ["socat"] };

/** The Gateway listens on the node of the job. */
const gatewayPod: JsonObject = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "gateway", namespace: "kube-system" },
  spec: {
    hostNetwork: true,
    containers: [
      {
        name: "forwarder",
        image: forwarder.name,
        command: ["socat", "TCP-LISTEN:443,fork,reuseaddr", `TCP:${drillAddress}:${gatewayPort}`],
      },
    ],
  },
};

/** Runs the command of docs/features/monitoring.md#scan-your-host-names that has this comment. @returns both outputs */
async function type({ stage }: Context, comment: string): Promise<string> {
  const lines = blocksOf("../features/monitoring.md#scan-your-host-names").flatMap(({ content }) =>
    content.split("\n"),
  );
  const command = lines.find((line) => line.endsWith(`# ${comment}`));
  if (command === undefined)
    throw new Error(
      `docs/features/monitoring.md#scan-your-host-names: no command for '${comment}'`,
    );
  const PATH = `${path.dirname(programOf("kubectl"))}:${process.env["PATH"] ?? ""}`;
  const env = { PATH, HOME: tmpdir(), KUBECONFIG: stage.kubeconfigFile };
  return (await run("sh", ["-c", command], { env })).output;
}

/**
 * Starts a scan, and checks its end.
 *
 * @param problems what the log must report. Without one, the job must succeed.
 * @returns the log of the job
 */
async function expectScan(
  context: Context,
  sites: Readonly<Record<string, Site>>,
  problems: readonly string[],
): Promise<string> {
  servers.sites = sites;
  servers.requests.clear();
  const [, job = ""] = /^job.batch\/(\S+) created/.exec(await type(context, "scan now")) ?? [];
  const end = async (): Promise<string | undefined> => {
    const types = "-o=jsonpath={.status.conditions[*].type}";
    const conditions = await context.stage.kubectl("-n", namespace, "get", "job", job, types);
    return conditions.split(" ").find((name) => name === "Complete" || name === "Failed");
  };
  await context.eventually("the job ends", true, async () => (await end()) !== undefined);
  const log = (await type(context, "the results"))
    .split("\n")
    .filter((line) => line.startsWith(`[pod/${job}-`))
    .map((line) => line.replace(/^\S+ /, ""))
    .join("\n");
  const expected = problems.length > 0 ? ["Failed", problems, false] : ["Complete", [], true];
  const reported = log.match(/(?<=^scan failed: ).*|^cannot download/gm) ?? [];
  const failedChecks = context.problems.length;
  context.check("its result", [await end(), reported, log.includes("no findings")], expected);
  if (context.problems.length > failedChecks) context.measure("its log", `\n${log}`);
  return log;
}

const clean: Drill<RealNodeStage> = {
  name: "no-finding",
  description: "the scan succeeds, and runs only the templates that the manual promises",
  run: async (context) => {
    await deploy(context);
    context.check(
      "the targets",
      await type(context, "what it scans"),
      `${blog}\n${shop}\n${wiki}\n`,
    );
    const sites = { [blog]: firstThen(late, healthy), [wiki]: podAnswers(403) };
    const log = await expectScan(context, sites, []);
    const version = /Current nuclei version: (\S+)/.exec(log)?.[1];
    context.measure("program", `Nuclei ${version}, built from its Go module`);
    const paths = ["/", `/${exposedFile.id}`, `/${redirected.id}`];
    context.check(
      "the requests",
      [...servers.requests].sort(),
      [blog, shop, wiki].flatMap((host) => paths.map((asked) => `${host}${asked}`)),
    );
  },
};

const finding: Drill<RealNodeStage> = {
  name: "exposed-file",
  description: "a finding fails each scan, until it is fixed or accepted",
  run: async (context) => {
    await deploy(context);
    const log = await expectScan(context, { [shop]: exposing }, ["findings: 1"]);
    const line = `[${exposedFile.id}] [http] [medium] https://${shop}/${exposedFile.id}`;
    context.check("the log has the finding", log.split("\n").includes(line), true);
    context.check("the log has the password", log.includes(password), false);
    await context.step("a second scan", () =>
      expectScan(context, { [shop]: exposing }, ["findings: 1"]),
    );
    await context.step("the application is fixed", () => expectScan(context, {}, []));
    await context.step("the finding is accepted", async () => {
      await deploy(context, { ignore: [exposedFile.id] });
      await expectScan(context, { [shop]: exposing }, []);
    });
  },
};

const down: Drill<RealNodeStage> = {
  name: "targets-down",
  description: "a host name that was not scanned fails the scan, and hides no finding of another",
  run: async (context) => {
    await deploy(context);
    await context.step("one has no pod, and one is denied", () =>
      expectScan(
        context,
        { [blog]: gatewayAnswers(503), [shop]: exposing, [wiki]: gatewayAnswers(403) },
        [
          `${blog} does not answer, got status 503`,
          "findings: 1",
          `the Gateway itself answers 403 for ${wiki}`,
        ],
      ),
    );
    await context.step("one fails during the scan", () =>
      expectScan(context, { [shop]: firstThen(healthy, podAnswers(502)) }, [
        `${shop} does not answer, got status 502`,
      ]),
    );
    await context.step("every connection is closed", () =>
      expectScan(
        context,
        { [blog]: disconnects, [shop]: disconnects, [wiki]: disconnects },
        [blog, shop, wiki].map((host) => `${host} does not answer`),
      ),
    );
  },
};

const withoutTemplates: Drill<RealNodeStage> = {
  name: "no-templates",
  description: "a scan without templates fails",
  run: async (context) => {
    const cases = [
      ["the release does not exist", absentRelease, ["cannot download"]],
      ["its archive is cut off", damagedRelease, ["cannot download"]],
      ["none is signed", unsignedRelease, ["Nuclei ended with code 1", "no template was loaded"]],
    ] as const;
    for (const [name, templates, problems] of cases) {
      await context.step(name, async () => {
        await deploy(context, { templates });
        await expectScan(context, { [shop]: exposing }, problems);
      });
    }
  },
};

runOnRealNode(
  __filename,
  {
    images: [scanner, forwarder],
    importsImagesLater: true,
    hostnames: [templatesHost],
    needs: { programs: ["nuclei"] },
  },
  async (stage) => {
    const signer = await stage.authority.sign({ subject: "CN=drill", names: [templatesHost] });
    const { complete, unsigned } = await packReleases(signer);
    servers.releases
      .set(templatesVersion, complete)
      .set(unsignedRelease, unsigned)
      .set(damagedRelease, complete.subarray(0, complete.length / 2));
    await servers.listen(signer);
    await stage.importImage(forwarder);
    await stage.importImage({
      ...scanner,
      files: { "/usr/local/bin/nuclei": programOf("nuclei") },
      env: { NUCLEI_USER_CERTIFICATE: signer.certificatePem },
    });
    await stage.apply([gatewayPod]);
    const ready = ["--for=condition=Ready", "--timeout=5m"];
    await stage.kubectl("-n", "kube-system", "wait", "pod/gateway", ...ready);
    return runDrills(stage, [clean, finding, down, withoutTemplates]);
  },
);
