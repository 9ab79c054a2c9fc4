import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import type { NodeContext } from "../../cli/deploy/nodes/context";
import { checkRequirements } from "../../cli/deploy/up/checks";
import { checksFor } from "../../cli/health/doctor";
import type { DeployedNode } from "../../cli/stack/cluster/fromState";
import { extended } from "../../cli/stack/context";
import { hetznerRefusals, prepareServerDeletion } from "../../cli/commands/replace-node/hetzner";
import { secretSignature, signatureKey } from "../../base/pulumi/engineValues";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { setUpVendors } from "../../simulation/setUpVendors";
import { HetznerCloud } from "../../simulation/hetzner/cloud";
import { unassignPrimaryIp } from "../../simulation/hetzner/primaryIps";
import { type ServedVendors, serveVendors } from "../../simulation/http/serveVendors";
import { Store } from "../../simulation/store";
import { settings } from "../../tests/support/settings";
import { checkContext, outcomes, runCheck, secrets } from "../../tests/cli/doctor/checkContext";

const stackSettings = settings({});
const [first, second] = [1_000_001, 1_000_002];
const node = stackSettings.nodes[0] as DeployedNode;

let directory: string;
let cloud: HetznerCloud;
let vendors: ServedVendors;
const context = () => checkContext({ origin: new URL(vendors.hetzner).origin });
const stack = (resources: readonly object[] = [], base = context()) =>
  extended(base, { resources }) as unknown as NodeContext;
const findings = () => runCheck(context(), "addresses");

beforeEach(async () => {
  directory = mkdtempSync(path.join(tmpdir(), "hybrid-addresses-"));
  cloud = new HetznerCloud(new Store(directory));
  setUpVendors(cloud.store, stackSettings);
  const hetznerTokens = { [secrets.hcloudToken]: "read and write" } as const;
  vendors = await serveVendors(cloud.store, { hetznerTokens, proxmoxTokens: [] });
});

afterEach(() => {
  vendors.close();
  rmSync(directory, { recursive: true });
});

describe("an existing primary IP", () => {
  it("is reported by the doctor while it has auto delete", async () => {
    expect((await findings()).map(({ fix }) => fix)).toEqual(
      [first, second].map(
        (id) =>
          `hcloud primary-ip update ${id} --auto-delete=false && hcloud primary-ip enable-protection ${id} delete`,
      ),
    );
  });

  it("is no warning of a deployment to the lab, and neither is the lab's Proxmox", async () => {
    const warned = async (isSimulated: boolean): Promise<readonly string[]> => {
      const doctor = extended(context(), { isSimulated });
      const skipped = checksFor(doctor.settings)
        .map(({ name }) => name)
        .filter((name) => !["addresses", "volumes"].includes(name));
      const results = await checkRequirements(doctor, skipped, new AbortController().signal);
      return results.map(({ check }) => check);
    };
    expect(await warned(false)).toEqual(expect.arrayContaining(["addresses", "volumes"]));
    expect(await warned(true)).toEqual([]);
  });

  it("outlives the server that a replacement deletes", async () => {
    cloud.change("primary_ip", first, { assigneeId: 7 });
    expect(await hetznerRefusals(stack(), node)).toEqual([]);
    await prepareServerDeletion(stack(), node);
    unassignPrimaryIp(cloud, 7);
    expect((await findings())[0]?.fix).toBe(`hcloud primary-ip enable-protection ${first} delete`);
    cloud.change("primary_ip", first, { protection: { delete: true } });
    expect(outcomes(await findings())).toEqual(["ok talos-vps-cp-0", "problem talos-vps-cp-1"]);
  });

  it("stops the replacement if it does not exist", async () => {
    cloud.remove("primary_ip", first);
    expect(await hetznerRefusals(stack(), node)).toEqual([
      expect.stringContaining("no longer has"),
    ]);
    await expect(prepareServerDeletion(stack(), node)).rejects.toThrow("cannot be switched off");
    expect((await findings())[0]?.seen).toContain(`no primary IP ${first}`);
  });

  it("is reported by the doctor if its ID belongs to another address", async () => {
    cloud.change("primary_ip", first, { ip: "198.51.100.9", autoDelete: false });
    expect((await findings())[0]?.fix).toContain("hybrid:nodes[0].primaryIpv4");
  });
});

describe.each([
  ["with", node],
  ["without", { ...node, primaryIpv4: undefined } as DeployedNode],
])("the replacement of a server %s a primary IP", (_, server) => {
  it.each([
    ["rejected", {}, "is invalid"],
    ["read-only", { [secrets.hcloudToken]: "read" }, "read-only"],
  ] as const)("is refused with a %s token", async (_kind, hetznerTokens, cause) => {
    expect(await hetznerRefusals(stack(), server)).toEqual([]);
    vendors.close();
    vendors = await serveVendors(cloud.store, { hetznerTokens, proxmoxTokens: [] });
    expect(await hetznerRefusals(stack(), server)).toEqual([expect.stringContaining(cause)]);
  });
});

describe("the replacement of a server", () => {
  it.each([
    ["revoked", {}, [expect.stringContaining("previous token, which is invalid")]],
    ["read-only", { old: "read" }, [expect.stringContaining("previous token, which is read-only")]],
    ["valid", { old: "read and write" }, []],
  ] as const)("checks a %s token in the state", async (_kind, old, expected) => {
    vendors.close();
    const hetznerTokens = { [secrets.hcloudToken]: "read and write", ...old } as const;
    vendors = await serveVendors(cloud.store, { hetznerTokens, proxmoxTokens: [] });
    const { server } = resourceType;
    const type = "pulumi:providers:hcloud";
    const token = { [signatureKey]: secretSignature, plaintext: '"old"' };
    const provider = { urn: `${type}::hetzner`, id: "1", type, inputs: { token } };
    const resources = [
      provider,
      { urn: `node$${server}::${node.name}`, type: server, provider: `${provider.urn}::1` },
    ];
    expect(await hetznerRefusals(stack([provider]), node)).toEqual(expected);
    expect(await hetznerRefusals(stack(resources), node)).toEqual(expected);
  });

  it.each([
    [429, "/servers"],
    [503, "/primary_ips"],
  ])("is refused after HTTP status %i for %s", async (status, failing) => {
    const server = createServer(({ url = "" }, response) => {
      response.writeHead(url.includes(failing) ? status : 200).end("{}");
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const found = await hetznerRefusals(stack([], checkContext({ origin })), node).finally(() =>
      server.close(),
    );
    expect(found).toEqual([expect.stringContaining(`got HTTP status ${status}. Fix:`)]);
  });
});
