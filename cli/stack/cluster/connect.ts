import { setTimeout as sleep } from "node:timers/promises";
import { accessOfFiles } from "../../../components/kubernetes/clusterAccess";
import { Connection } from "../../../components/kubernetes/connection";
import { objectsAt } from "../../../config/json";
import type { Settings } from "../../../config/schema";
import { UsageError } from "../../base/command/exitCodes";
import { nameOf } from "./objects";
import { printable } from "../../base/terminal/printable";

/** The head start of the current context. */
const headStartMilliseconds = 1_500;

/** The contexts that `hybrid credentials` writes for this cluster. Those of other clusters are never used. */
function otherContexts({ cluster, nodes }: Settings, files: string, current: string): Connection[] {
  return nodes.flatMap(({ name }) => {
    try {
      const { server, credentials } = accessOfFiles(files, `${cluster.name}-${name}`);
      return server === current ? [] : new Connection(server, credentials);
    } catch {
      return [];
    }
  });
}

/** @throws UsageError in the cluster of another stack */
export async function requireOwnNodes(
  connection: Pick<Connection, "ask">,
  { nodes }: Settings,
  files: string,
) {
  const list = await connection.ask({ method: "GET", path: "/api/v1/nodes" });
  const names = objectsAt(list, "items").map(nameOf);
  if (names.length === 0 || nodes.some(({ name }) => names.includes(name))) return;
  throw new UsageError(
    `${files}: expected the cluster of this stack, got one with the nodes ${printable(names.join(", "))}. ` +
      "Fix: name its stack with --stack, or unset KUBECONFIG and run 'hybrid credentials'",
  );
}

/**
 * Connects through the current context, or else through the first other control plane that responds.
 *
 * @param files as in KUBECONFIG
 * @throws Error of the current context, if none leads to the cluster of the stack
 */
export async function connect(settings: Settings, files: string): Promise<Connection> {
  const current = Connection.fromKubeconfigFiles(files);
  const others = otherContexts(settings, files, current.server);
  const end = new AbortController();
  const attempt = async (connection: Connection): Promise<Connection> => {
    end.signal.throwIfAborted();
    await requireOwnNodes(connection, settings, files);
    return connection;
  };
  const first = attempt(current);
  const turn = Promise.race([
    first.then(
      () => {
        end.abort();
      },
      () => undefined,
    ),
    sleep(headStartMilliseconds, undefined, { ref: false }),
  ]);
  let chosen: Connection | undefined;
  try {
    chosen = await Promise.any([first, ...others.map((one) => turn.then(() => attempt(one)))]);
    return chosen;
  } catch (error) {
    throw (error as AggregateError).errors[0];
  } finally {
    end.abort();
    for (const one of [current, ...others]) if (one !== chosen) one.close();
  }
}
