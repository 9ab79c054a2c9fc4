import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { hostPlugins } from "../../simulation/plugins/host";
import { transitServer } from "./transit";

/* One process with the simulated plugins of all engine tests, and with the secrets provider of `transit.ts`. */

async function serveTransit(): Promise<number> {
  const server = transitServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

void Promise.all([hostPlugins(), serveTransit()]).then(([{ address }, transitPort]) =>
  process.send?.([address, transitPort]),
);

process.on("disconnect", () => process.exit(0));
