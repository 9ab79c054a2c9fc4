import type { RunOptions, RunResult } from "../../../base/processes";
import type { Cluster } from "./cluster";

const incomplete = "the pod has not received its whole input";
const attempts = 5;

/** The dot keeps the last line end. */
const ifComplete = `input=$(cat; echo .); input=\${input%.}
[ "$(printf %s "$input" | wc -c)" -eq "$1" ] || { echo '${incomplete}' >&2; exit 1; }
shift; printf %s "$input" | "$@"`;

/**
 * Runs `kubectl exec -i … -- <command>`, and starts the command only with its whole input. On a busy node, containerd
 * can close standard input early, and a client such as psql then succeeds without its statements.
 */
export async function execWithInput(
  cluster: Pick<Cluster, "kubectl">,
  args: readonly string[],
  options: RunOptions & { readonly input: string },
): Promise<RunResult> {
  if (options.input === "") return cluster.kubectl(args, options);
  const bytes = String(Buffer.byteLength(options.input));
  const guarded = args.toSpliced(args.indexOf("--") + 1, 0, "sh", "-c", ifComplete, "sh", bytes);
  for (let attempt = 1; ; attempt += 1) {
    const result = await cluster.kubectl(guarded, options);
    if (attempt === attempts || !result.stderr.split("\n").includes(incomplete)) return result;
  }
}
