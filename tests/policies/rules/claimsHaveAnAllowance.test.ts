import { resourceType } from "../../../base/pulumi/resourceTypes";
import { allowanceQuota } from "../../../config/model/storage/allowanceQuota";
import { type Allowance, type Room, subjectOfKey } from "../../../config/model/storage/allowances";
import { setCurrentStack } from "../../../policies/engine/currentStack";
import { splitOffer } from "../../../policies/engine/stackFileLine";
import { rules } from "../../../policies/rules";
import { claimsHaveAnAllowance } from "../../../policies/rules/storage/claimsHaveAnAllowance";
import { type Subject, unknown, violationsOf } from "../../support/violationsOf";
import { claim, claimSpec, cluster, deployment, manifest, release, statefulSet } from "../subjects";

type Stated = Readonly<Record<string, Room>>;

const standard = "hcloud-volumes";
const hetzner = (size: unknown) => claimSpec(standard, size);

const ofApplication = (...sizesGiB: readonly number[]): Allowance => ({
  ...subjectOfKey("apps"),
  source: "application",
  owner: "notes",
  count: sizesGiB.length,
  totalGiB: sizesGiB.reduce((total, size) => total + size),
  sizesGiB,
});
const ofTenant: Allowance = {
  ...subjectOfKey("apps"),
  source: "tenant",
  owner: "alice",
  count: 2,
  totalGiB: 20,
};

/** A cluster on one VPS, with its quotas. */
function clusterWith(stated: Stated, brought: readonly Allowance[] = []): readonly Subject[] {
  const allowances = [
    ...brought,
    ...Object.entries(stated).map(([key, room]): Allowance => ({
      ...subjectOfKey(key),
      ...room,
      source: "stated",
      owner: key,
    })),
  ];
  const classes = [...new Set([standard, ...allowances.map(({ storageClass }) => storageClass)])];
  const parent = { type: resourceType.hetznerAllowances, name: "hybrid", inputs: { classes } };
  const quotas = [...new Set(allowances.map(({ namespace }) => namespace))].map((namespace) => ({
    type: "kubernetes:core/v1:ResourceQuota",
    name: `quota-${namespace}`,
    inputs: { ...allowanceQuota(namespace, allowances) },
    parent,
  }));
  const storageClasses = [{ name: standard, defaultStorageClass: true, reclaimPolicy: "Retain" }];
  return [cluster, release("hcloud-csi", { storageClasses }), parent, ...quotas];
}

const messagesOf = async (
  rule: string,
  program: readonly Subject[],
): Promise<readonly string[]> => {
  const found = rules.find(({ name }) => name === rule);
  if (found === undefined) throw new Error(`no rule ${rule}`);
  return (await violationsOf(found, program)).violations;
};

const refusalsOf = (program: readonly Subject[]): Promise<readonly string[]> =>
  messagesOf(claimsHaveAnAllowance.name, program);

const offeredBy = (messages: readonly string[]): Stated =>
  Object.assign({}, ...messages.map((message) => splitOffer(message).offer)) as Stated;

const storageEuros = async (program: readonly Subject[]): Promise<string | undefined> =>
  /([\d.]+) +storage, included/.exec(
    (await messagesOf("monthly-cost-is-shown", program)).join(),
  )?.[1];

const operated = (spec: object, namespace = "apps"): Subject =>
  manifest("example.org/v1:Broker", "events", { spec }, namespace);

const ownClass = manifest("storage.k8s.io/v1:StorageClass", "fast", {
  provisioner: "csi.hetzner.cloud",
});

beforeEach(() => {
  setCurrentStack({ statedNodes: [], deployed: () => [] });
});

describe("claims-have-an-allowance", () => {
  const smallest = { count: 1, totalGiB: 10 };
  const fluxPatch = { patch: "spec:\n  storageClassName: fast\n" };

  it.each<[string, readonly Subject[], Stated]>([
    ["a claim", [claim("a", hetzner("12Gi"))], { apps: { count: 1, totalGiB: 12 } }],
    ["a claim of the default class", [claim("a", claimSpec(undefined))], { apps: smallest }],
    ["a part of a GiB", [claim("a", hetzner("1500Mi"))], { apps: { count: 1, totalGiB: 2 } }],
    [
      "each replica, and each namespace",
      [statefulSet("set", {}, hetzner("5Gi"), { replicas: 3 }), claim("a", hetzner("10Gi"), "")],
      { apps: { count: 3, totalGiB: 15 }, default: smallest },
    ],
    [
      "the values of a chart that is not rendered",
      [release("notes", { persistence: { storageClass: standard, size: "500Gi" } })],
      { apps: { count: 1, totalGiB: 500 } },
    ],
    [
      "a claim of an own class",
      [ownClass, claim("a", claimSpec("fast"))],
      { "apps/fast": smallest },
    ],
    ["an own class without a claim", [ownClass], { "default/fast": { count: 0, totalGiB: 0 } }],
    [
      "an unknown object with the class",
      [operated({ disks: [{ class: standard }] })],
      { apps: smallest },
    ],
    ["the class under any key", [operated({ disk: { type: standard } })], { apps: smallest }],
    [
      "the class in the values of a chart",
      [release("notes", { sc: standard })],
      { apps: smallest },
    ],
    [
      "an unknown number of replicas",
      [statefulSet("set", {}, hetzner("5Gi"), { replicas: unknown })],
      { apps: smallest },
    ],
    [
      "the first replica of a StatefulSet that an unknown operator scales",
      [statefulSet("set", {}, hetzner("10Gi")), operated({ scaleTargetRef: { name: "set" } })],
      { apps: smallest },
    ],
    [
      "an own class in a patch of Flux, for its target",
      [
        ownClass,
        manifest("kustomize.toolkit.fluxcd.io/v1:Kustomization", "team", {
          spec: { targetNamespace: "team", patches: [fluxPatch] },
        }),
      ],
      { "team/fast": smallest },
    ],
  ])("refuses %s, and accepts it with the lines that it prints", async (_, own, needed) => {
    const before = [...clusterWith({}), ...own];
    const offered = offeredBy(await refusalsOf(before));
    expect(offered).toEqual(needed);
    const after = [...clusterWith(offered), ...own];
    expect(await refusalsOf(after)).toEqual([]);
    expect(await storageEuros(before)).toBe(await storageEuros(after));
  });

  it.each<[string, readonly Subject[]]>([
    ["a claim at home", [claim("a", claimSpec("proxmox", "900Gi"))]],
    ["an unknown object without a class", [operated({ persistence: { size: "500Gi" } })]],
    ["an unknown object with a longer name", [operated({ class: `${standard}-copy` })]],
    ["a chart without a class", [release("notes")]],
  ])("accepts %s without an allowance", async (_, own) => {
    expect(await refusalsOf([...clusterWith({}), ...own])).toEqual([]);
  });

  it("takes the name of an own class for a class only under a key for it", async () => {
    const program = [...clusterWith({ "team/fast": smallest }), ownClass];
    expect(await refusalsOf([...program, operated({ mode: "fast" })])).toEqual([]);
    expect(await refusalsOf([...program, operated({ class: "fast" })])).toHaveLength(1);
  });

  it.each([
    [{ count: 2, totalGiB: 20 }, {}],
    [{ count: 1, totalGiB: 30 }, { apps: { count: 2, totalGiB: 30 } }],
    [{ count: 3, totalGiB: 19 }, { apps: { count: 3, totalGiB: 20 } }],
  ])("raises %j for two claims of 10 GiB to %j", async (apps, needed) => {
    const own = [claim("a", hetzner("10Gi")), claim("b", hetzner("10Gi"))];
    expect(offeredBy(await refusalsOf([...clusterWith({ apps }), ...own]))).toEqual(needed);
  });

  it("needs a stated allowance only for what an application does not bring", async () => {
    const program = [...clusterWith({}, [ofApplication(12)]), claim("data", hetzner("12Gi"))];
    expect(await refusalsOf(program)).toEqual([]);
    const more = await refusalsOf([...program, claim("more", hetzner("3Gi"))]);
    expect(offeredBy(more)).toEqual({ apps: { count: 1, totalGiB: 3 } });
    expect(await refusalsOf([...program, operated({ class: standard })])).toHaveLength(1);
  });

  it.each<[string, Stated, readonly Allowance[]]>([
    ["a stated allowance of nothing", { apps: { count: 0, totalGiB: 0 } }, []],
    ["the allowance of a tenant", {}, [ofTenant]],
  ])("accepts an unknown object with %s", async (_, stated, brought) => {
    const program = [...clusterWith(stated, brought), operated({ class: standard })];
    expect(await refusalsOf(program)).toEqual([]);
  });

  it("names the claims, the key and the entry", async () => {
    expect(await refusalsOf([...clusterWith({}), claim("data", hetzner("12Gi"))])).toEqual([
      "namespace 'apps': claims 1 volume of hcloud-volumes with 12 GiB, for PersistentVolumeClaim 'apps/data', " +
        'expected an allowance that covers them. Fix: write "apps": { count: 1, totalGiB: 12 } in hybrid:hetznerVolumes; or use another storage class.\n' +
        'To allow it, write in the stack file: hybrid:hetznerVolumes: {"apps":{"count":1,"totalGiB":12}}',
    ]);
  });

  it("names the settings of a program without a stack file", async () => {
    setCurrentStack({ deployed: () => [] });
    const [message] = await refusalsOf([...clusterWith({}), claim("data", hetzner("12Gi"))]);
    expect(message).toMatch(/totalGiB: 12 } in settings\.hetznerVolumes of HybridCluster; [^\n]*$/);
  });

  it("refuses a quota of the owner that grants volumes, and no other", async () => {
    const quota = (hard: object): Subject =>
      manifest("core/v1:ResourceQuota", "own", { spec: { hard } }, "apps");
    const key = `${standard}.storageclass.storage.k8s.io/requests.storage`;
    const copy = { ...quota({}), inputs: { ...allowanceQuota("apps", [ofTenant]) } };
    const counts = [
      quota({ [key]: "1Ti" }),
      copy,
      quota({ [key]: "0", "requests.storage": "1Ti" }),
    ];
    const found = [];
    for (const own of counts) found.push((await refusalsOf([...clusterWith({}), own])).length);
    expect(found).toEqual([1, 1, 0]);
    expect(await storageEuros([...clusterWith({}), copy])).toBeUndefined();
  });

  it("refuses an ephemeral volume of a class that retains, also within its allowance", async () => {
    const scratch = (storageClass: string): Subject =>
      deployment("build", {
        volumes: [{ ephemeral: { volumeClaimTemplate: { spec: claimSpec(storageClass) } } }],
      });
    const program = [...clusterWith({ apps: smallest, "apps/fast": smallest }), ownClass];
    expect(await refusalsOf([...program, scratch(standard)])).toEqual([
      expect.stringContaining("each pod would leave a paid volume behind"),
    ]);
    expect(await refusalsOf([...program, scratch("fast")])).toEqual([]);
  });

  it.each([
    [undefined, [expect.stringContaining("gets the default class hcloud-volumes")]],
    ["", []],
  ])("judges the claim of an existing volume with the class %j", async (storageClass, expected) => {
    const own = claim("films", { ...claimSpec(storageClass), volumeName: "nas" });
    expect(await refusalsOf([...clusterWith({}), own])).toEqual(expected);
  });

  it.each([{}, { name: "fast-0a1b2c3d" }])(
    "refuses a class of Hetzner with the generated name of %j",
    async (metadata) => {
      const own = { ...ownClass, inputs: { ...ownClass.inputs, metadata } };
      expect((await refusalsOf([...clusterWith({}), own])).join()).toContain("a generated name");
    },
  );

  it.each([
    ["a claim", claim("a", hetzner("10Gi"), unknown)],
    ["an unknown object", operated({ class: standard }, unknown)],
  ])("lists %s in an unknown namespace as unchecked", async (_, own) => {
    const verdict = await violationsOf(claimsHaveAnAllowance, [...clusterWith({}), own]);
    expect(verdict.violations).toEqual([]);
    expect(verdict.unchecked.join()).toContain("the namespace of");
  });

  it("has no finding in a program that creates no cluster", async () => {
    expect(await refusalsOf([claim("a", hetzner("10Gi"))])).toEqual([]);
  });
});

describe("the limits and the budget", () => {
  const limits = [
    "hetzner-volumes-are-capped",
    "claims-per-site-are-bounded",
    "monthly-cost-is-within-budget",
  ];

  async function exceeded(program: readonly Subject[]): Promise<readonly string[]> {
    const found = [];
    for (const rule of limits) if ((await messagesOf(rule, program)).length > 0) found.push(rule);
    return found;
  }

  it.each<[string, Stated, readonly Allowance[], string, readonly (string | undefined)[]]>([
    ["three claims of an application", {}, [ofApplication(10, 10, 10)], "1.72", []],
    ["a tenant", {}, [ofTenant], "1.72", []],
    [
      "the same room as a stated allowance",
      { a: { count: 3, totalGiB: 30 } },
      [],
      "2.86",
      [limits[2]],
    ],
    ["four small volumes", { a: { count: 4, totalGiB: 4 } }, [], "2.29", [limits[0], limits[2]]],
    ["one large volume", { a: { count: 1, totalGiB: 31 } }, [], "1.77", [limits[1]]],
  ])("count %s without any claim", async (_, stated, brought, euros, refusing) => {
    const program = clusterWith(stated, brought);
    expect([await storageEuros(program), await exceeded(program)]).toEqual([euros, refusing]);
  });

  it("count a covered claim once, and give an exact sum beside a chart that is not rendered", async () => {
    const own = [statefulSet("set", {}, hetzner("10Gi"), { replicas: 2 }), release("notes")];
    const program = [...clusterWith({ apps: { count: 2, totalGiB: 20 } }), ...own];
    const [cost] = await messagesOf("monthly-cost-is-shown", program);
    expect(cost).toMatch(/^monthly cost: 1\.72 EUR/);
    expect(cost).toContain("allowance of apps (2 volumes with 20 GiB: up to 30 GB)");
    expect(await exceeded(program)).toEqual([]);
  });

  it("refuse the allowance that a claim needs before it is stated", async () => {
    const program = [...clusterWith({}), statefulSet("set", {}, hetzner("10Gi"), { replicas: 4 })];
    expect(await exceeded(program)).toEqual(limits);
    expect(await messagesOf("monthly-cost-is-within-budget", program)).toEqual([
      expect.stringContaining("is 4.00 EUR with the allowances that the claims need"),
    ]);
  });
});
