// @lazyImports
import { type LineServer, serveLines } from "../../base/lineServer";
import { providers } from "./providers";
import { startPlugin } from "./serve";

/**
 * Serves the simulated plugins from this process, because the start of a plugin costs more than its work. Each
 * connection sends the arguments of a plugin, and gets the port of a new provider, which ends with the connection.
 * An engine uses it if `pluginHostVariable` has its address.
 */
export const hostPlugins = (): Promise<LineServer> =>
  serveLines(async (request, closed) => {
    const { port, stop } = await startPlugin(providers, JSON.parse(request) as string[]);
    void closed.then(stop);
    return String(port);
  });
