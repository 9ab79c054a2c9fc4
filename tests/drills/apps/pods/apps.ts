import { get } from "node:http";
import { text } from "node:stream/consumers";
import { seconds } from "../../grounds/daemons/command";
import {
  addressOf,
  becomesReady,
  type Context,
  outcomeOfJob,
  type PodDrill,
  restartsIn,
  shellOf,
  statesOf,
} from "../../grounds/realNode/pods/podDrill";
import { generatedSecret, password } from "../../grounds/secrets";
import { appImage, deploy, remove, rootImage, type SampleApp } from "./sampleApp";

/** The answer on a new connection, or why there is none. */
const answerOf = (address: string, path = "/0"): Promise<string> =>
  new Promise<string>((resolve, reject) => {
    const signal = AbortSignal.timeout(60_000);
    get({ host: address, path, agent: false, signal }, (response) => {
      resolve(response.statusCode === 200 ? text(response) : `status ${response.statusCode}`);
    }).on("error", reject);
  }).catch((error: unknown) => (error as NodeJS.ErrnoException).code ?? String(error));

const cache = { name: "cache", image: appImage.name, env: { PORT: 9000, VERSION: "+cache" } };
const usesCache = { BACKEND: "http://127.0.0.1:9000/0" };

const notes = (greeting: string): SampleApp => ({
  name: "notes",
  port: 8080,
  user: 1_000,
  volumes: { "/data": 1 },
  files: { "/etc/notes/app.conf": greeting, "/etc/notes/app_conf": "other" },
  env: { ...usesCache, PLAIN: "pa$$word $HOME", USES: "$(PLAIN)!" },
  secrets: { A: { generate: 16 }, B: { config: "smtp" }, C: { vault: "token" } },
  containers: [cache],
});

export const container: PodDrill = {
  name: "container",
  description: "an application has its user, files, secrets, volume and sidecar, and no more",
  images: [appImage, rootImage],
  run: async (context) => {
    const asRoot = { image: rootImage.name, stopSeconds: 10 };
    await deploy(context, [
      notes("hello"),
      { name: "root", ...asRoot },
      { name: "baseline", ...asRoot, podSecurity: "baseline" },
    ]);
    await becomesReady(context, "notes");
    const inNotes = shellOf(context, "notes", "deployment/notes", "notes");
    const check = async (what: string, script: string, expected: string): Promise<void> => {
      context.check(what, await inNotes(script), expected);
    };
    await check("user and group", "echo $(id -u):$(id -g)", "1000:1000");
    await check(
      "privileges",
      "echo $(grep -E '^(CapBnd|NoNewPrivs|Seccomp):' /proc/1/status)",
      "CapBnd: 0000000000000000 NoNewPrivs: 1 Seccomp: 2",
    );
    await check("token of the API", "test -e /run/secrets/kubernetes.io || echo none", "none");
    await check("limit", "cat /sys/fs/cgroup/memory/memory.limit_in_bytes", `${512 * 2 ** 20}`);
    await check("files", "cat /etc/notes/app.conf /etc/notes/app_conf", "helloother");
    const write = "touch /etc/notes/app.conf 2>&1 | cut -d: -f3";
    await check("a write to a file", write, "Read-only file system");
    await check("variables", 'echo "$USES" $NOTES_PORT', "pa$$word $HOME!");
    const secrets = `${generatedSecret("notes", "A", 16)},${password},from Vault`;
    await check("secrets", 'echo "$A,$B,$C"', secrets);
    await check("a write to the volume", "echo kept >/data/note", "");
    const inCache = shellOf(context, "notes", "deployment/notes", "cache");
    context.check(
      "the sidecar has the volume, no secret",
      await inCache("cat /data/note; echo $A"),
      "kept",
    );
    const page = () => inNotes("wget -qO- http://notes.notes/0");
    await context.eventually("its Service, through the sidecar", "+cache", page);

    await deploy(context, [notes("again")]);
    await context.eventually("a changed file, and the volume", "againkept", () =>
      inNotes("cat /etc/notes/app.conf /data/note"),
    );
    await context.eventually("an image that starts as root", ["CreateContainerConfigError"], () =>
      statesOf(context, "root"),
    );
    await becomesReady(context, "baseline");
    const inBaseline = shellOf(context, "baseline", "deployment/baseline");
    const chown = "touch /tmp/a && chown 33 /tmp/a && stat -c %u /tmp/a";
    context.check("with 'baseline', it can change owners", await inBaseline(chown), "33");
    await remove(context, "notes", "root", "baseline");
  },
};

export const probes: PodDrill = {
  name: "probes",
  description: "a slow health path is enough; a failing one takes the pod out, without a restart",
  images: [appImage],
  run: async (context) => {
    const web = { port: 8080, health: "/healthz", stopSeconds: 10 };
    await deploy(context, [
      { name: "slow", ...web, env: { VERSION: "up", HEALTH_MILLISECONDS: 1_500 } },
      { name: "deaf", ...web, env: { PORT: 1234 }, startSeconds: 10 },
    ]);
    await becomesReady(context, "slow");
    const inSlow = shellOf(context, "slow", "deployment/slow");
    const page = () => inSlow("timeout 5 wget -qO- http://slow.slow/0 2>/dev/null");
    await context.eventually("its Service", "up", page);
    await inSlow("touch /tmp/ill");
    await context.eventually("while the path fails", ["Running"], () => statesOf(context, "slow"));
    await context.eventually(
      "its Service has no answer",
      false,
      async () => (await page()) === "up",
    );
    await inSlow("rm /tmp/ill");
    await context.eventually("afterwards", "up", page);
    context.check("restarts", await restartsIn(context, "slow"), 0);
    const isRestarted = async () => (await restartsIn(context, "deaf")) > 0;
    await context.eventually("a pod that misses startSeconds restarts", true, isRestarted);
    await remove(context, "slow", "deaf");
  },
};

/** Replaces the pod of an application under load. @returns the different answers */
async function answersDuringUpdate(context: Context, app: SampleApp, paths: readonly string[]) {
  const address = await addressOf(context, app.name);
  await context.eventually(`${app.name} answers`, "1+cache", () => answerOf(address));
  const answers: Promise<string>[] = [];
  const load = setInterval(() => answers.push(...paths.map((one) => answerOf(address, one))), 100);
  try {
    await seconds(0.5);
    await deploy(context, [{ ...app, env: { ...app.env, VERSION: "2" } }]);
    await context.eventually("the new version", "2+cache", () => answerOf(address));
    await becomesReady(context, app.name);
  } finally {
    clearInterval(load);
  }
  context.measure("requests", String(answers.length));
  return [...new Set(await Promise.all(answers))].toSorted();
}

export const stop: PodDrill = {
  name: "stop",
  description: "an update loses no request, also if the request needs another container",
  images: [appImage],
  run: async (context) => {
    const web = { port: 8080, env: { ...usesCache, VERSION: "1" } };
    const short = { name: "short", ...web, containers: [cache] };
    const long = { name: "long", ...web, containers: [{ ...cache, sidecar: true }] };
    await deploy(context, [short, long]);
    const both = ["1+cache", "2+cache"];
    context.check("short requests", await answersDuringUpdate(context, short, ["/200"]), both);
    const answers = await answersDuringUpdate(context, long, ["/0", "/12000"]);
    context.check("with 'sidecar', also long requests", answers, both);
    await remove(context, "short", "long");
  },
};

export const jobs: PodDrill = {
  name: "jobs",
  description: "a job starts by its schedule, repeats after a failure, and ends with its sidecar",
  images: [appImage],
  run: async (context) => {
    const script = `[ -e /data/tried ] || { touch /data/tried; exit 1; }
      until wget -qO- ${usesCache.BACKEND}; do sleep 1; done`;
    await deploy(context, [
      {
        name: "report",
        schedule: "* * * * *",
        user: 1_000,
        volumes: { "/data": 1 },
        command: ["sh", "-c", script],
        containers: [{ ...cache, sidecar: true }],
      },
    ]);
    await context.eventually("its first run", "Complete", () => outcomeOfJob(context, "report"));
    const log = await context.stage.kubectl("logs", "-n=report", "-c=report", "-l=job-name");
    context.check("its log has the answer of the sidecar", log.includes("+cache"), true);
    await remove(context, "report");
  },
};
