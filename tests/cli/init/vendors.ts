import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { root } from "../../../base/root";
import { type ServedVendors, serveVendors } from "../../../simulation/http/serveVendors";
import { Store } from "../../../simulation/store";

export const tokens = {
  hetzner: "w".repeat(64),
  readOnly: "r".repeat(64),
  unknown: "u".repeat(64),
  proxmox: "0b9f6c1e-5d3a-4e7b-9c2f-8a1d4e6f7b30",
};

/** No test contacts it. */
export const publicAddress = "5.6.7.8";

export interface World extends ServedVendors {
  readonly store: Store;
  /** An empty project, in which only npm has run. */
  readonly directory: string;
  /** Leads to the simulated vendors and to a home directory of its own. */
  readonly env: NodeJS.ProcessEnv;
}

/** New simulated vendors for each test of a file. */
export function useWorld(): () => World {
  let world: World;
  let folder: string;
  beforeEach(async () => {
    folder = mkdtempSync(path.join(tmpdir(), "hybrid-init-"));
    const [state = "", directory = "", home = ""] = ["world-", "bob's project ", "my home "].map(
      (name) => mkdtempSync(path.join(folder, name)),
    );
    writeFileSync(path.join(directory, "package.json"), "{}");
    const store = new Store(state);
    const served = await serveVendors(store, {
      hetznerTokens: { [tokens.hetzner]: "read and write", [tokens.readOnly]: "read" },
      proxmoxTokens: [`hybrid@pve!pulumi=${tokens.proxmox}`],
      publicAddress,
    });
    const env = {
      // Without the tools of the clone.
      PATH: process.env["PATH"]
        ?.split(":")
        .filter((one) => !one.startsWith(root))
        .join(":"),
      HOME: home,
      PULUMI_HOME: path.join(home, ".pulumi"),
      HCLOUD_ENDPOINT: served.hetzner,
      HYBRID_PUBLIC_ADDRESS_URL: served.publicAddressUrl,
    };
    world = { ...served, store, directory, env };
  });
  afterEach(() => {
    world.close();
    world.store.close();
    rmSync(folder, { recursive: true, force: true });
  });
  return () => world;
}
