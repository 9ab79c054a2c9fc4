// @lazyImports
import path from "node:path";
import { type LineServer, serveLines } from "../../base/lineServer";
import { providers } from "./providers";
import { startPlugin } from "./serve";

/**
 * Serves the simulated plugins from this process, because the start of a plugin costs more than its work. Each
 * connection sends the arguments of a plugin, and gets the port of a new provider, which ends with the connection.
 * An engine uses it if `pluginHostVariable` has its port.
 *
 * @param directory contains each world that it may open
 */
export const hostPlugins = (directory: string): Promise<LineServer> =>
  serveLines(async (request, closed) => {
    const args = JSON.parse(request) as string[];
    const [, , world = ""] = args;
    if (path.relative(directory, world).startsWith(".."))
      throw new Error(`world: expected a directory below ${directory}, got ${world}`);
    const { port, stop } = await startPlugin(providers, args);
    void closed.then(stop);
    return String(port);
  });
