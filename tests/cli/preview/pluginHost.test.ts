import { existsSync } from "node:fs";
import path from "node:path";
import { requestLine } from "../../../base/lineServer";
import { withTemporaryFolder } from "../../../base/temporaryFolder";
import { hostPlugins } from "../../../simulation/plugins/host";

it("the host of the plugins opens a world only for a client that has its key", () =>
  withTemporaryFolder("test", async (folder) => {
    const world = path.join(folder, "world");
    const request = JSON.stringify(["random", "1.0.0", world]);
    using host = await hostPlugins();
    const [port = "", key = ""] = host.address.split(":");

    for (const address of [port, `${port}:${"0".repeat(key.length)}`])
      expect(await requestLine(address, request)).toBe("the request lacks the server's key");
    expect(existsSync(world)).toBe(false);

    expect(await requestLine(host.address, request)).toMatch(/^\d+$/);
    expect(existsSync(world)).toBe(true);
  }));
