import { isReady } from "../../../components/shared/kubernetes/readiness";
import { FixableError } from "../../../base/fixableError";
import { externalProxy } from "../../../platform/apps/model/external";
import type { Pod } from "../../../base/kubernetes/kinds/builtIn";
import { formatValue } from "../../../config/problems/problem";
import { UsageError } from "../../base/command/exitCodes";
import { printable } from "../../base/terminal/printable";
import { NotYet } from "../../base/wait";
import { annotationOf, isActive, labelOf, nameOf } from "../../stack/cluster/objects";
import type { Invocation } from "../../stack/command";
import { isBrokenExec } from "./brokenExec";
import { containersIn, containersNamed, containerObstacle, type PodContainer } from "./containers";
import { preparePsql } from "./database";
import { type DeployedApp, findApp, podsOfApp, withoutPod } from "./deployedApp";

function mainContainerOf(pod: Pod): readonly PodContainer[] {
  const main =
    annotationOf(pod, "kubectl.kubernetes.io/default-container") ||
    (pod.spec?.containers?.[0]?.name ?? "");
  return containersIn(pod).filter(({ name }) => name === main);
}

/** A running container. It prefers a pod with the application's label, then a ready one, then the newest. */
async function containerFor(app: DeployedApp, wanted?: string): Promise<PodContainer> {
  const pods = (await podsOfApp(app)).filter(isActive);
  if (pods.length === 0) throw new Error(withoutPod(app));
  const rank = ({ pod }: PodContainer): number =>
    4 * Number(!nameOf(pod).startsWith(`${externalProxy.name}-`)) +
    2 * Number(labelOf(pod, "app.kubernetes.io/name") === app.name) +
    Number(isReady(pod));
  const candidates = (
    wanted === undefined
      ? pods.flatMap(mainContainerOf)
      : containersNamed(pods.flatMap(containersIn), wanted)
  ).toSorted((a, b) => rank(a) - rank(b));
  const running = candidates.findLast(({ status }) => status?.state?.running);
  if (running !== undefined) return running;
  const last = candidates.at(-1);
  const obstacle = printable((last && containerObstacle(last)) ?? "") || "it has ended";
  throw new FixableError(
    `${app.name}: the container ${last?.name ?? ""} does not run (${obstacle})`,
    `read its log with: hybrid app logs ${app.name}`,
  );
}

/** Runs the command only once: after a broken connection, nobody knows what that has done. */
export async function run(
  invocation: Invocation<{ readonly container: string | undefined; readonly database: boolean }>,
): Promise<number> {
  const { args, options, cluster, terminal, wait, interruption: signal } = invocation;
  if (options.database && options.container !== undefined) {
    throw new UsageError(
      `--container: expected none beside --database, got ${formatValue(options.container)}`,
      "remove one of them. An option of psql follows --, as in: -- -c 'SELECT 1'",
    );
  }
  const app = await findApp(invocation);
  // A terminal would change the bytes of a pipe or a file.
  const hasTerminal = terminal.isInteractive && terminal.streams.stdout.isTTY;
  const attach = async (words: readonly string[]): Promise<number> =>
    (await cluster.kubectl(words, { signal, stdio: "inherit" })).code;
  if (options.database) {
    const psql = await preparePsql(invocation, app);
    const flags = hasTerminal ? ["-t", "--quiet"] : ["--quiet"];
    return attach([...psql.toSpliced(1, 0, ...flags), ...args.slice(1)]);
  }
  const { name } = app;
  const container = await containerFor(app, options.container);
  const exec = ["exec", `--namespace=${name}`, nameOf(container.pod), "-c", container.name];
  const bestShell = async (): Promise<string | NotYet> => {
    const found = await cluster.kubectl([...exec, "--", "sh", "-c", "command -v bash"], { signal });
    if (found.stderr.includes('"sh": executable file not found')) {
      throw new FixableError(
        `${name}: the image of the container ${container.name} has no shell`,
        `name one of its programs: hybrid app shell ${name} -- <program>`,
      );
    }
    if (found.code === 0) return "bash";
    return isBrokenExec(found.stderr) ? new NotYet(found.stderr.trim()) : "sh";
  };
  const command =
    args.length > 1
      ? args.slice(1)
      : [
          await wait.until(bestShell, {
            what: `a connection to ${name}`,
            seconds: 60,
            pollSeconds: 2,
          }),
        ];
  return attach([...exec, hasTerminal ? "-it" : "-i", "--quiet", "--", ...command]);
}
