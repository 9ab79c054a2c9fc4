import {
  becomesReady,
  type Context,
  type PodDrill,
  restartsIn,
} from "../../grounds/realNode/pods/podDrill";
import { appImage, deploy, remove, type SampleApp } from "./sampleApp";
import { start, run, prints, refuses } from "../../grounds/realNode/pods/commandLines";

const counter =
  'trap exit TERM; i=0; while :; do i=$((i+1)); echo "$HOSTNAME tick $i"; sleep 0.5; done';

const pages: SampleApp = {
  name: "pages",
  port: 8080,
  user: 1_000,
  volumes: { "/data": 1 },
  stopSeconds: 10,
  setup: [
    {
      name: "migrate",
      script: "echo migrated; test ! -e /data/broken || { echo broken; exit 4; }",
    },
  ],
  containers: [{ name: "worker", command: ["sh", "-c", counter] }],
};

/** It crashes once, and then runs. */
const flaky: SampleApp = {
  name: "flaky",
  scratch: ["/tmp"],
  stopSeconds: 10,
  command: [
    "sh",
    "-c",
    "test -e /tmp/ran || { : >/tmp/ran; echo first run; exit 7; }; echo second run; exec sleep 9999",
  ],
};

const digest: SampleApp = {
  name: "digest",
  schedule: "* * * * *",
  command: ["true"],
  stopped: true,
};

/** Its path has no shell, as an image without a distribution. */
const bare: SampleApp = {
  name: "bare",
  env: { PATH: "/nowhere" },
  stopSeconds: 10,
  command: ["/busybox/sleep", "9999"],
};

const labels = { app: "db" };

/** The pods of an entry with `workloads: external`. */
const statefulSet = {
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata: { name: "db", namespace: "chart" },
  spec: {
    selector: { matchLabels: labels },
    template: {
      metadata: { labels },
      spec: {
        terminationGracePeriodSeconds: 1,
        containers: [
          { name: "db", image: appImage.name, command: ["sh", "-c", "echo up; sleep 9999"] },
        ],
      },
    },
  },
};

async function logs(context: Context): Promise<void> {
  const { lines } = await run(context, "hybrid app logs pages");
  context.check(
    "the step, then the worker",
    lines.slice(0, 2).map((one) => one.replace(/pages-\S+ /, "")),
    ["migrate | migrated", "worker  | tick 1"],
  );
  await prints(context, "hybrid app logs pages -c migrate", 0, "migrated");
  await prints(context, "hybrid app logs pages -c migrate --since 1s", 0, "pages: no lines");
  const tail = await run(context, "hybrid app logs pages --tail 3 --since 1h -t");
  context.check(
    "three lines with times",
    tail.lines.map((one) => /^worker +\| \d{4}-\S+Z pages-/.test(one)),
    [true, true, true],
  );
  await prints(
    context,
    "hybrid app logs pages -f 2>/dev/null | head -n 1",
    0,
    "migrate | migrated",
  );
  const crash = "container flaky: ended with exit code 7 (Error)";
  await prints(context, "hybrid app logs flaky", 0, "first run", crash, "second run");
  await prints(context, "hybrid app logs flaky --previous", 0, "first run", crash);
  await refuses(context, "hybrid app logs pages -c db", 2, "choose from migrate, pages, worker");
  await refuses(context, "hybrid app logs kube-system", 2, "expected a deployed application");
}

async function shell(context: Context): Promise<void> {
  await prints(context, "echo kept | hybrid app shell pages -- tee /data/page", 0, "kept");
  await prints(
    context,
    `hybrid app shell pages -c worker -- printf '%s\\n' '$HOME a' -f`,
    0,
    "$HOME a",
    "-f",
  );
  context.check(
    "the exit code",
    (await run(context, "hybrid app shell pages -- sh -c 'exit 9'")).code,
    9,
  );
  await refuses(context, "hybrid app shell pages -c migrate", 1, "does not run (it has ended)");
  await refuses(context, "hybrid app shell bare", 1, "has no shell");
  const { child, lines, ended } = start(context, "hybrid app shell -it pages", true);
  const shows = (text: string) =>
    context.eventually(`the terminal shows ${text}`, true, () =>
      lines().some((one) => one.includes(text)),
    );
  await shows("$ ");
  child.stdin.write("test -t 0 && echo terminal $((1+1)) && sleep 999\n");
  await shows("terminal 2");
  child.stdin.write("\u0003");
  await shows("^C");
  child.stdin.write("exit 5\n");
  context.check("Ctrl-C ends only the command", (await ended).code, 5);
}

async function restart(context: Context): Promise<void> {
  const { child, lines, ended } = start(context, "hybrid app logs pages -c worker -f");
  /** The numbers that each pod has printed. */
  const ticks = (): readonly (readonly number[])[] => {
    const all = [
      ...lines()
        .join("\n")
        .matchAll(/(pages-\S+) tick (\d+)/g),
    ];
    return [...new Set(all.map(([, pod]) => pod))].map((pod) =>
      all.filter((one) => one[1] === pod).map((one) => Number(one[2])),
    );
  };
  await context.eventually("the followed pods", 1, () => ticks().length);
  await prints(context, "hybrid app restart pages", 0, "restarting pages …", "pages is restarted");
  await prints(context, "hybrid app shell pages -- cat /data/page", 0, "kept");
  await context.eventually("the followed pods", 2, () => ticks().length);
  child.kill("SIGINT");
  await ended;
  const misplaced = ticks().flatMap((all) => all.filter((one, index) => one !== index + 1));
  context.check("lines that are lost or repeated", misplaced, []);

  await context.stage.kubectl("scale", "-n", "pages", "deployment/pages", "--replicas=0");
  await prints(context, "hybrid app restart pages", 0, "restarting pages …", "pages is restarted");
}

async function stop(context: Context): Promise<void> {
  await deploy(context, [{ ...pages, stopped: true }]);
  // A pod that has ended has a log until it is deleted.
  await context.eventually("its pods", 0, async () => (await context.stage.pods("pages")).length);
  for (const line of [
    "hybrid app logs pages",
    "hybrid app shell pages",
    "hybrid app restart pages",
  ])
    await refuses(context, line, 1, "remove 'stopped: true'");
  await deploy(context, [pages]);
  await becomesReady(context, "pages");
  await prints(context, "hybrid app shell pages -- cat /data/page", 0, "kept");
}

async function external(context: Context): Promise<void> {
  await deploy(context, [
    { name: "chart", workloads: "external", image: undefined, cpuCores: undefined },
  ]);
  await context.stage.apply([statefulSet]);
  await becomesReady(context, "chart");
  await prints(context, "hybrid app shell chart -- touch /tmp/old", 0);
  await prints(context, "hybrid app restart chart", 0, "restarting chart …", "chart is restarted");
  await prints(context, "hybrid app shell chart -- ls /tmp", 0);
  await prints(context, "hybrid app logs chart", 0, "up");
}

async function failedStep(context: Context): Promise<void> {
  await prints(context, "hybrid app shell pages -- touch /data/broken", 0);
  await refuses(context, "hybrid app restart pages", 1, "migrate fails: ended with exit code 4");
  await refuses(
    context,
    "hybrid app logs pages",
    0,
    "migrate | broken\ncontainer migrate: ended with exit code 4",
  );
  await refuses(context, "hybrid app shell pages", 1, "hybrid app logs pages");
}

export const commands: PodDrill = {
  name: "commands",
  description: "hybrid app logs, shell and restart, also after a crash; 'stopped' keeps the data",
  images: [appImage],
  run: async (context) => {
    await deploy(context, [pages, flaky, bare, digest]);
    for (const { name } of [pages, flaky, bare]) await becomesReady(context, name);
    // The command learns of a crash from the pod's status, which can lag behind the node.
    await context.eventually("restarts of flaky", 1, () => restartsIn(context, "flaky"));
    await context.eventually("the second run", true, async () =>
      (await run(context, "hybrid app logs flaky")).lines.includes("second run"),
    );
    for (const part of [logs, shell, restart, stop, external, failedStep])
      await context.step(part.name, () => part(context));
    context.check("runs of a stopped job", await context.stage.pods("digest"), []);
    await remove(context, "pages", "flaky", "bare", "chart", "digest");
  },
};
