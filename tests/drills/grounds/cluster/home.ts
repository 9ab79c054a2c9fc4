import type { JsonObject } from "../../../../base/json";
import type { DrillContext } from "../../harness/drill";
import { prepareForLab, Owner } from "../../harness/owner";
import { checkEnd } from "../../harness/hybrid";
import { startVendors } from "./vendors";
import { homeAddress } from "./drillLab";

/** It is not contacted. A deployment refuses the domains of the documentation. */
const domain = "remove-app.test";
const token = "hybrid@pve!pulumi=00000000-0000-4000-8000-00000000f1c2";

export const app = (name: string, more: JsonObject = {}): JsonObject => ({
  name,
  image: `ghcr.io/me/${name}:1.0.0`,
  site: "home",
  user: 1_000,
  port: 8080,
  ...more,
});

/** The charts of PostgreSQL would be downloaded. */
export const up = (isConfirmed: boolean): readonly string[] => [
  "up",
  "--skip-check=charts",
  ...(isConfirmed ? ["--yes"] : []),
];

export interface Home {
  readonly context: DrillContext;
  readonly owner: Owner;
  readonly setApps: (...apps: readonly JsonObject[]) => void;
}

/** Deploys a cluster on one VM with `hybrid init` and `hybrid up`, for the duration of some work. */
export async function withHome(
  context: DrillContext,
  apps: readonly JsonObject[],
  work: (home: Home) => Promise<void>,
): Promise<void> {
  const vendors = await startVendors(context.stage.lab, {
    hetznerTokens: {},
    proxmoxTokens: [token],
    publicAddress: homeAddress,
  });
  try {
    const owner = new Owner(context.stage, vendors.variables);
    const setApps: Home["setApps"] = (...entries) => {
      owner.edit((file) => {
        file.setIn(["config", "hybrid:apps"], JSON.parse(JSON.stringify(entries)));
      });
    };
    const home = { context, owner, setApps };
    await context.step("a cluster on one VM", async () => {
      const args = ["init", "--defaults", "--shape", "one-vm", ...vendors.proxmoxOptions];
      const names = ["--domain", domain, "--email", `ops@${domain}`];
      const variables = { PROXMOX_VE_API_TOKEN: token };
      checkEnd(context, await owner.hybrid([...args, ...names], { variables }), 0);
      prepareForLab(context, owner);
      setApps(...apps);
      const end = await owner.hybrid(up(true));
      if (end.code !== 0) throw new Error(end.output);
    });
    await work(home);
  } finally {
    vendors.close();
  }
}
