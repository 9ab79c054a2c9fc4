import { spawn } from "node:child_process";
import { once } from "node:events";
import { shellWord } from "../../cli/shared/shell";
import { program } from "../../config/root";
import { nodesDirectory } from "../realNode/node";
import { becomesReady, type Context, type PodDrill, statesOf } from "./podDrill";
import { appImage, deploy, remove, type SampleApp } from "./sampleApp";

const counter =
  'trap exit TERM; i=0; while :; do i=$((i+1)); echo "$HOSTNAME tick $i"; sleep 0.5; done';

const notes: SampleApp = {
  name: "notes",
  port: 8_080,
  user: 1_000,
  volumes: { "/data": 1 },
  stopSeconds: 10,
  setup: [
    {
      name: "migrate",
      script: "echo migrated; test ! -e /data/broken || { echo broken >&2; exit 4; }",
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

/** Starts a line of a shell, in which `hybrid` is the command. `script` gives it a terminal. */
function start({ stage }: Context, line: string, hasTerminal = false) {
  const hybrid = [process.execPath, ...program("cli/main.ts")].map(shellWord).join(" ");
  const script = `exec 2>&1; ${line.replace(/^hybrid/, "exec hybrid").replace("hybrid", hybrid)}`;
  const env = {
    ...process.env,
    KUBECONFIG: stage.kubeconfigFile,
    KUBECACHEDIR: `${nodesDirectory}/kubectl`,
    SHELL: "/bin/sh",
  };
  const child = hasTerminal
    ? spawn("script", ["-qec", script, "/dev/null"], { env })
    : spawn("sh", ["-c", script], { env });
  let output = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => (output += text));
  const lines = (): readonly string[] =>
    output.split(/\r?\n/).filter((one) => one !== "" && !one.startsWith("using the cluster"));
  const ended = once(child, "close").then(([code]) => ({
    code: code as number | null,
    lines: lines(),
  }));
  return { child, lines, ended };
}

function run(context: Context, line: string) {
  const { child, ended } = start(context, line);
  child.stdin.end();
  return ended;
}

async function prints(context: Context, line: string, code: number, ...lines: readonly string[]) {
  context.check(line, await run(context, line), { code, lines });
}

async function refuses(context: Context, line: string, code: number, text: string) {
  const result = await run(context, line);
  const said = result.lines.join("\n");
  context.check(line, [result.code, said.includes(text) ? text : said], [code, text]);
}

async function logs(context: Context): Promise<void> {
  const { lines } = await run(context, "hybrid app logs notes");
  context.check(
    "the step, then the worker",
    lines.slice(0, 2).map((one) => one.replace(/notes-\S+ /, "")),
    ["migrate | migrated", "worker  | tick 1"],
  );
  await prints(context, "hybrid app logs notes -c migrate", 0, "migrated");
  await prints(context, "hybrid app logs notes -c migrate --since 1s", 0, "notes: no lines");
  const tail = await run(context, "hybrid app logs notes --tail 3 --since 1h -t");
  context.check(
    "three lines with times",
    tail.lines.map((one) => /^worker +\| \d{4}-\S+Z notes-/.test(one)),
    [true, true, true],
  );
  await prints(
    context,
    "hybrid app logs notes -f 2>/dev/null | head -n 1",
    0,
    "migrate | migrated",
  );
  const crash = "container flaky: ended with exit code 7 (Error)";
  await prints(context, "hybrid app logs flaky", 0, "first run", crash, "second run");
  await prints(context, "hybrid app logs flaky --previous", 0, "first run", crash);
  await refuses(context, "hybrid app logs notes -c db", 2, "choose from migrate, notes, worker");
  await refuses(context, "hybrid app logs kube-system", 2, "expected a deployed application");
}

async function shell(context: Context): Promise<void> {
  await prints(context, "echo kept | hybrid app shell notes -- tee /data/page", 0, "kept");
  await prints(
    context,
    `hybrid app shell notes -c worker -- printf '%s\\n' '$HOME a' -f`,
    0,
    "$HOME a",
    "-f",
  );
  context.check(
    "the exit code",
    (await run(context, "hybrid app shell notes -- sh -c 'exit 9'")).code,
    9,
  );
  await refuses(context, "hybrid app shell notes -c migrate", 1, "does not run (it has ended)");
  const { child, lines, ended } = start(context, "hybrid app shell -it notes", true);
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
  const { child, lines, ended } = start(context, "hybrid app logs notes -c worker -f");
  /** The numbers that each pod has printed. */
  const ticks = (): readonly (readonly number[])[] => {
    const all = [
      ...lines()
        .join("\n")
        .matchAll(/(notes-\S+) tick (\d+)/g),
    ];
    return [...new Set(all.map(([, pod]) => pod))].map((pod) =>
      all.filter((one) => one[1] === pod).map((one) => Number(one[2])),
    );
  };
  await context.eventually("the followed pods", 1, () => ticks().length);
  await prints(context, "hybrid app restart notes", 0, "restarting notes …", "notes is restarted");
  await prints(context, "hybrid app shell notes -- cat /data/page", 0, "kept");
  await context.eventually("the followed pods", 2, () => ticks().length);
  child.kill("SIGINT");
  await ended;
  const misplaced = ticks().flatMap((all) => all.filter((one, index) => one !== index + 1));
  context.check("lines that are lost or repeated", misplaced, []);

  await context.stage.kubectl("scale", "-n", "notes", "deployment/notes", "--replicas=0");
  await prints(context, "hybrid app restart notes", 0, "restarting notes …", "notes is restarted");
}

async function stop(context: Context): Promise<void> {
  await deploy(context, [{ ...notes, stopped: true }]);
  await context.eventually("its pods", [], () => statesOf(context, "notes"));
  for (const line of [
    "hybrid app logs notes",
    "hybrid app shell notes",
    "hybrid app restart notes",
  ])
    await refuses(context, line, 1, "remove 'stopped: true'");
  await deploy(context, [notes]);
  await becomesReady(context, "notes");
  await prints(context, "hybrid app shell notes -- cat /data/page", 0, "kept");
}

async function failedStep(context: Context): Promise<void> {
  await prints(context, "hybrid app shell notes -- touch /data/broken", 0);
  await refuses(context, "hybrid app restart notes", 1, "migrate fails: ended with exit code 4");
  await refuses(
    context,
    "hybrid app logs notes",
    0,
    "migrate | broken\ncontainer migrate: ended with exit code 4",
  );
  await refuses(context, "hybrid app shell notes", 1, "hybrid app logs notes");
}

export const commands: PodDrill = {
  name: "commands",
  description: "hybrid app logs, shell and restart, also after a crash; 'stopped' keeps the data",
  images: [appImage],
  run: async (context) => {
    await deploy(context, [notes, flaky, digest]);
    for (const { name } of [notes, flaky]) await becomesReady(context, name);
    await context.eventually("the second run", true, async () =>
      (await run(context, "hybrid app logs flaky")).lines.includes("second run"),
    );
    for (const part of [logs, shell, restart, stop, failedStep])
      await context.step(part.name, () => part(context));
    context.check("runs of a stopped job", await context.stage.pods("digest"), []);
    await remove(context, "notes", "flaky", "digest");
  },
};
