import { promisify } from "node:util";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import { ResourceProviderService } from "@pulumi/pulumi/proto/provider_grpc_pb";
import { Store } from "../store";
import { Inventory } from "./inventory";
import { type Providers, withAllTypes } from "./providers";
import { providerService } from "./service";

/** Machine configurations and charts can exceed gRPC's default of 4 MiB. */
const maxMessageBytes = 400 * 1024 * 1024;

function exitWithEngine(): void {
  const engine = process.ppid;
  const watch = (): void => {
    if (process.ppid !== engine) process.exit(0);
  };
  setInterval(watch, 500).unref();
}

/** Serves one of the providers on a free port. Arguments: `<provider> <version> <world directory> [engine]`. */
export async function startPlugin(
  providers: Providers,
  [name = "", version = "", worldDirectory = ""]: readonly string[],
): Promise<{ readonly port: number; readonly stop: () => void }> {
  const load = providers[name];
  if (load === undefined || version === "" || worldDirectory === "") {
    const known = Object.keys(providers).join(" | ");
    throw new Error(`usage: main.ts <${known}> <version> <world directory>`);
  }
  const store = new Store(worldDirectory);
  const provider = withAllTypes(store, await load(store));
  const server = new Server({
    "grpc.max_receive_message_length": maxMessageBytes,
    "grpc.max_send_message_length": maxMessageBytes,
  });
  const inventory = new Inventory(store, name);
  server.addService(ResourceProviderService, providerService(provider, version, inventory));
  const bind = promisify(server.bindAsync.bind(server));
  return {
    port: await bind("127.0.0.1:0", ServerCredentials.createInsecure()),
    stop: () => {
      server.forceShutdown();
      store.close();
    },
  };
}

/** Makes this process a plugin. It prints the port, as the engine expects, and exits with the engine. */
export async function servePlugin(providers: Providers): Promise<void> {
  // The engine interrupts its plugins after the running requests have ended. Plugins have their own
  // process groups, so a Ctrl-C in the terminal does not reach them directly.
  process.on("SIGINT", () => process.exit(0));
  exitWithEngine();
  const { port } = await startPlugin(providers, process.argv.slice(2));
  process.stdout.write(`${port}\n`);
}
