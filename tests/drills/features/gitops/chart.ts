import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../../base/json";
import { onSite } from "../../../../config/names/siteLabel";
import { options, runDrills } from "../../grounds/daemons/run";
import type { Drill } from "../../harness/drill";
import { addressOf, type Context, shellOf } from "../../grounds/realNode/pods/podDrill";
import type { Image } from "../../grounds/realNode/images";
import { runOnRealNode } from "../../grounds/realNode/run";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { storageClass } from "../../grounds/realNode/volumes";
import { exampleInput } from "../../../support/examples";
import {
  definitionObjects,
  prometheusImages,
  prometheusPrograms,
  query,
} from "../../grounds/realNode/monitoring/operator";
import { prometheusName } from "../../../../platform/features/monitoring/prometheus";
import {
  areApplied,
  becomesHealthy,
  install,
  operatorImage,
  postgresImage,
} from "../../grounds/realNode/postgres/deployment";
import { flux } from "../../../../platform/features/gitops/chart";
import { access } from "../../../../platform/features/gitops/lab";
import { fetchNow, programs, startControllers, stateOf } from "../../grounds/realNode/gitops/flux";
import { GitServer } from "../../grounds/realNode/gitops/gitServer";
import { renderProgram } from "../../grounds/program";
import type { Sections } from "../../../support/featureExamples";
import { chartEntries, chartRepository } from "./manual";

/* `node start.js tests/drills/features/gitops/chart.ts [--logs <directory>]` */

const name = "notes";
const controllers = [...programs, "helm-controller"] as const;

/** Stores a note at each start, and serves the number of notes. */
const notes: Image = {
  ...postgresImage,
  name: "ghcr.io/me/notes:1.0.0",
  texts: {
    "/etc/passwd": "notes:x:1000:1000::/tmp:/bin/sh\n",
    "/notes": `#!/bin/sh -e
sql() { psql "$DATABASE_URL" -qAtc "$1"; }
sql "CREATE TABLE IF NOT EXISTS notes (body text); INSERT INTO notes VALUES ('started')"
date >>/data/starts
httpd -p 8080 -h /tmp
while sql "SELECT 'notes_stored ' || count(*) FROM notes" >/tmp/new; do mv /tmp/new /tmp/metrics; sleep 2; done
`,
  },
  entrypoint: ["/notes"],
};

/** The entry of the manual. Its login needs a provider, which the drill `login` has. */
function sections(): Sections {
  const example = exampleInput("one-vm") as JsonObject;
  return {
    ...example,
    nodes: objectsAt(example, "nodes").map((node) => ({ ...node, memoryMiB: 16_384 })),
    gitops: { url: "https://git.example.org/me/cluster.git", path: "cluster" },
    monitoring: {},
    apps: chartEntries().map(({ login: _login, ...entry }) => entry),
  };
}

const isOfFlux = (object: JsonObject): boolean =>
  textAt(object, "apiVersion").includes("fluxcd.io");

/** Of the monitoring's pods, the chart needs only Prometheus and its operator. */
const isLeftOut = (object: JsonObject): boolean =>
  /^(Deployment|DaemonSet)$/.test(textAt(object, "kind")) &&
  textAt(object, "metadata", "name") !== "operator";

/** What `hybrid up` creates. */
async function deploy(context: Context, directory: string): Promise<GitServer> {
  const { stage } = context;
  const program = await renderProgram(sections());
  const objects = program.objectsOf("features", "apps").filter((one) => !isLeftOut(one));
  await stage.apply([...definitionObjects(), { ...storageClass, metadata: { name: "proxmox" } }]);
  const ofPlatform = objects.filter((one) => !isOfFlux(one));
  await install(context, program, ofPlatform);
  await becomesHealthy(context, "postgres", 1);
  await areApplied(context, 1);

  const { namespace } = flux;
  const values = objectAt(program.releasesOf(flux.release)[0], "values");
  await stage.apply(access({ namespace, values }));
  const login = { username: "flux", password: "drill" };
  const server = await GitServer.start(path.join(directory, "git"), login);
  const cluster = {
    adminKubeconfig: () => readFileSync(stage.kubeconfigFile, "utf8"),
    client: () => stage.client,
  };
  const { certificateFile } = server;
  await startControllers(cluster, controllers, values, { directory, certificateFile, started: [] });
  await stage.apply([
    { apiVersion: "v1", kind: "Secret", metadata: { name: "git", namespace }, stringData: login },
    ...objects.filter(isOfFlux).map((one) =>
      one["kind"] === "GitRepository"
        ? {
            ...one,
            spec: {
              ...(one["spec"] as JsonObject),
              url: server.httpsUrl,
              secretRef: { name: "git" },
            },
          }
        : one,
    ),
  ]);
  return server;
}

const release = {
  apiVersion: "helm.toolkit.fluxcd.io/v2",
  kind: "HelmRelease",
  namespace: name,
  name,
};

/** @param directory has the files of Flux and of the Git server */
const chart = (directory: string): Drill<RealNodeStage> => ({
  name: "chart",
  description: "the chart of the manual, in its entry without pods",
  run: async (context) => {
    const { stage } = context;
    const server = await context.step("the platform", () => deploy(context, directory));
    const push = async (files = chartRepository()): Promise<void> => {
      await server.commit(files);
      await fetchNow(stage.client);
    };
    const becomes = (state: RegExp): Promise<void> =>
      context.eventually("the state of the HelmRelease", true, async () => {
        const seen = await stateOf(stage.client, release);
        return state.test(seen) || seen;
      });
    const answers = async (count: number): Promise<void> => {
      const url = `http://${await addressOf(context, name, "hybrid-http")}/metrics`;
      await context.eventually("the answer at the entry's Service", `notes_stored ${count}\n`, () =>
        fetch(url).then((response) => response.text()),
      );
    };
    const ask = (expr: string, ...labels: string[]) =>
      query(context, prometheusName, expr, ...labels);
    const inPod = shellOf(context, name, `deployment/${name}`);

    await context.step("a push installs the chart", async () => {
      await push();
      await becomes(/^True: Helm install succeeded/);
      await answers(1);
      await context.eventually("its series", [`${name} ${name}`], () =>
        ask("notes_stored == 1", "job", "namespace"),
      );
      context.check("its alert", await ask('ALERTS{alertname="TooManyNotes"}', "alertstate"), []);
    });
    await context.step("rows in the database raise its alert", async () => {
      await inPod(`psql -c "INSERT INTO notes SELECT generate_series(1, 1000)"`);
      await context.eventually("its alert", ["firing"], () =>
        ask('ALERTS{alertname="TooManyNotes"}', "alertstate"),
      );
    });
    await context.step("a push changes the chart, and its data stays", async () => {
      const files = chartRepository();
      const template = `charts/${name}/templates/app.yaml`;
      await push({ ...files, [template]: files[template]?.replace("256Mi", "300Mi") ?? "" });
      await becomes(/^True: Helm upgrade succeeded/);
      await answers(1_002);
      context.check("starts on its volume", (await inPod("wc -l </data/starts")).trim(), "2");
    });
  },
});

runOnRealNode(
  __filename,
  {
    images: [notes, postgresImage, operatorImage("cloudnative-pg"), ...prometheusImages()],
    nodes: [{ name: "home-0", labels: onSite("home") }],
    needs: {
      commands: { git: "git", openssl: "openssl", "ssh-keygen": "openssh-client" },
      programs: [...controllers, ...prometheusPrograms, "cloudnative-pg", "sshd"],
    },
  },
  async (stage) => {
    // A controller has a `/run` of its own.
    const directory = mkdtempSync(path.join(tmpdir(), "hybrid-flux-"));
    const logs = path.join(directory, "log");
    mkdirSync(logs);
    try {
      return await runDrills(stage, [chart(directory)]);
    } finally {
      if (options.logs !== undefined) cpSync(logs, options.logs, { recursive: true });
      rmSync(directory, { recursive: true });
    }
  },
);
