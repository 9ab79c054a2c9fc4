import type { Recovery } from "../../../cli/backups/loss/record";
import { bucketContextOf } from "../../../cli/backups/recovery/context";
import type { RestoreRun } from "../../../cli/commands/restore/context";
import { pendingEditsOf } from "../../../cli/commands/restore/pendingEdits";
import { proposalText } from "../../../cli/commands/restore/proposal";
import { foreignLan } from "../../../cli/deploy/nodes/newMachines";
import type { Resource } from "../../../cli/stack/state/resources";
import { repositoryKey } from "../../../platform/backups/components/key";
import { deriveKey } from "../../../base/secrets/derive";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { settingsWith } from "../restoreData/fixtures";
import { orderLabels } from "../../../config/model/cost/serverOrder";
import { settings as heldSettings } from "../../support/settings";

const recovery: Recovery = {
  id: "1",
  isNewCluster: true,
  volumes: [],
  stores: [],
  waiting: [],
  namespaces: [],
  claims: [],
  databases: [],
  adopted: [],
  leftOut: [],
  withSurvivors: [],
  optedIn: [],
  withoutBackup: [],
};
const app = (name: string, version = "1.0.0") => ({
  name,
  image: `ghcr.io/me/${name}:${version}`,
  user: 1_000,
});
const resource = (type: string, name: string, more: object): Resource => ({
  type: type.replace(/.*\$/, ""),
  urn: `urn:pulumi:main::hybrid::${type}::${name}`,
  ...more,
});
const deployed = ({ name, image }: ReturnType<typeof app>): readonly Resource[] => [
  resource(resourceType.app, name, { inputs: { app: name } }),
  resource(`${resourceType.app}$kubernetes:apps/v1:Deployment`, name, {
    inputs: {
      metadata: { name, namespace: name },
      spec: { template: { spec: { containers: [{ name, image }] } } },
    },
  }),
];

describe("the edits since the last deployment", () => {
  const settings = settingsWith([app("wiki", "2.0.0"), app("same"), app("shop")]);

  it("are added and removed applications, and other images", () => {
    const resources = ["wiki", "same", "blog"].flatMap((name) => deployed(app(name)));
    expect(pendingEditsOf(settings, resources, recovery)).toEqual([
      "shop is added",
      "blog is removed, unless custom/ declares it",
      "wiki 1.0.0 → 2.0.0",
    ]);
  });

  it("are unknown after 'hybrid destroy'", () => {
    expect(pendingEditsOf(settings, [], recovery)).toEqual([]);
  });
});

it.each([
  ["production", true, true],
  ["production", false, false],
  ["staging", true, false],
])(
  "with %s and a new cluster: %s, the plan names the limit of Let's Encrypt: %s",
  (environment, isNewCluster, isNamed) => {
    const base = settingsWith([]);
    const settings = settingsWith([], { certificates: { ...base.certificates, environment } });
    const journal = { recovery, isNewCluster, lostNodes: [], lostResources: [] };
    const proposal = {
      journal,
      edits: { changes: [], secrets: {} },
      created: [],
      resources: [],
      notes: [],
      pending: ["shop is added"],
    };
    const text = proposalText({ stack: "main", settings }, proposal);
    expect(text.includes("Let's Encrypt issues 5 a week")).toBe(isNamed);
    expect(text).toContain("differ from the deployed ones\n  shop is added");
  },
);

it("prices a lost server as a new order, and a surviving one by its labels", () => {
  const settings = heldSettings();
  const serverOf = (name: string, labels: object) => ({
    urn: `urn:pulumi:main::hybrid::${resourceType.server}::${name}`,
    type: resourceType.server,
    outputs: { name, serverType: "cpx31", labels },
  });
  const costWith = (labels: object): string | undefined => {
    const proposal = {
      journal: { recovery, isNewCluster: false, lostNodes: [], lostResources: [] },
      edits: { changes: [], secrets: {} },
      created: ["talos-vps-cp-0"],
      resources: [serverOf("talos-vps-cp-0", {}), serverOf("talos-vps-cp-1", labels)],
      notes: [],
      pending: [],
    };
    return /Cost: .*/.exec(proposalText({ stack: "main", settings }, proposal))?.[0];
  };
  expect(costWith({})).toMatch(/^Cost: 101.49 EUR a month, net; 52.00 with/);
  expect(costWith({ [orderLabels.created]: "2026-11-21" })).toMatch(/150.98 EUR.*; 101.49 with/);
});

describe("the LAN of a new VM", () => {
  const settings = settingsWith([]);
  const {
    lanCidr,
    proxmox: { bridge },
  } = settings.sites.home;
  const problems = (
    interfaces: readonly object[],
    created = settings.nodes.map(({ name }) => name),
  ) =>
    foreignLan(
      {
        settings,
        proxmox: { interfaces: () => Promise.resolve(interfaces) },
      } as unknown as RestoreRun,
      created,
    );
  const foreign = { iface: bridge, cidr: "172.31.7.2/24" };

  it("is refused if the bridge is in another network", async () => {
    expect((await problems([foreign])).join()).toContain(
      `is in 172.31.7.0/24, got "${lanCidr}". Fix:`,
    );
  });

  it("is accepted if the host is in it, if the bridge has no address, and without a new VM", async () => {
    const all = [
      problems([foreign, { iface: "eno2", cidr: lanCidr }]),
      problems([{ iface: bridge }]),
      problems([foreign], []),
    ];
    expect((await Promise.all(all)).flat()).toEqual([]);
  });
});

it("takes the keys of the repositories from the deployed Secret, or else from the generated values", () => {
  const base64 = Buffer.alloc(32, 1).toString("base64");
  const random = (type: string, name: string, outputs: object): Resource =>
    resource(`${resourceType.persistentAuth}$random:index/${type}`, `auth-${name}`, { outputs });
  const generated = [
    random("randomBytes:RandomBytes", "seed", { base64 }),
    random("randomPassword:RandomPassword", "app-backups", { result: "old" }),
  ];
  const secret = resource("kubernetes:core/v1:Secret", "backup", {
    outputs: {
      metadata: { namespace: "hybrid-backup", name: "backup" },
      data: { key: btoa("own") },
    },
  });
  const keysIn = (resources: readonly Resource[]) =>
    bucketContextOf({ settings: settingsWith([]) } as RestoreRun, resources).repositoryKeys;
  expect(keysIn(generated)).toEqual({
    key: deriveKey(base64, ...repositoryKey).toString("hex"),
    oldPassword: "old",
  });
  expect(keysIn([...generated, secret])?.key).toBe("own");
});
