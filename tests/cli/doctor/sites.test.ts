import { runChecks } from "../../../cli/health/checks/runChecks";
import { checksFor } from "../../../cli/health/doctor";
import { withAbsentHome } from "../../../config/sections/absentKeys";
import type { Settings } from "../../../config/sections/settings";
import { homeNode, vpsNode } from "../../support/settings";
import { checkContext, secrets } from "./checkContext";
import { VendorStub } from "./vendorStub";

let stub: VendorStub;
beforeAll(async () => {
  stub = await VendorStub.open(() => ({
    hetznerTokens: { [secrets.hcloudToken]: "readWrite", [secrets.hcloudCsiToken]: "readWrite" },
    hetznerVolumes: [],
    proxmoxTokens: { [secrets.proxmoxApiToken]: ["Datastore.Audit"] },
    proxmoxDisks: [],
    objects: {},
    bucketKeyId: "none",
    skewSeconds: 0,
  }));
});
afterAll(() => {
  stub.close();
});

const ofVendors = ["hetzner", "proxmox", "clock", "prices", "volumes"];

/** The checks of vendors that report something, and the vendors whose disks are listed. */
async function reported(change: (settings: Settings) => Settings): Promise<readonly string[]> {
  const context = checkContext({ origin: stub.origin });
  const settings = change(context.settings);
  const checks = checksFor(settings).filter(({ name }) => ofVendors.includes(name));
  const results = await runChecks({ ...context, settings }, checks);
  expect(results.filter(({ outcome }) => outcome === "unknown")).toEqual([]);
  return [
    ...new Set(
      results.map(({ check, subject }) => (check === "volumes" ? `volumes of ${subject}` : check)),
    ),
  ];
}

it("does not ask Proxmox in a stack without a home", async () => {
  const found = await reported((all) =>
    withAbsentHome({
      ...all,
      nodes: [vpsNode()],
      sites: { vps: all.sites.vps } as Settings["sites"],
    }),
  );
  expect(found).toEqual(["hetzner", "clock", "prices", "volumes of hetzner"]);
});

it("does not ask Hetzner in a stack without a VPS", async () => {
  const found = await reported((all) => ({ ...all, nodes: [homeNode()] }));
  expect(found).toEqual(["proxmox", "clock", "volumes of proxmox"]);
});
