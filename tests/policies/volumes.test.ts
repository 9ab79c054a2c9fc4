import { restoreVariable } from "../../config/base/pulumi/restoreRun";
import type { StatedVolumes } from "../../config/sections/policy";
import type { StateResource } from "../../config/base/pulumi/state";
import { setCurrentStack } from "../../policies/engine/currentStack";
import { programVolumes } from "../../policies/read/volumes/programVolumes";
import { storedResource } from "../../policies/read/volumes/storedResource";
import { rules } from "../../policies/rules";
import { monthlyCostIsWithinBudget } from "../../policies/rules/cost/monthlyCostIsWithinBudget";
import { volumesAreCounted } from "../../policies/rules/storage/volumesAreCounted";
import { type Subject, urnOf, violationsOf } from "../support/violationsOf";
import { documentedWays, kubernetesWays, waySet } from "../support/volumeWays";
import { manifest, release } from "./subjects";

const driver = release("hcloud-csi", {
  storageClasses: [{ name: "hcloud-volumes", defaultStorageClass: true }],
});
const named = { storageClassName: "hcloud-volumes" };
const limits = [
  "hetzner-volumes-are-capped",
  "claims-per-site-are-bounded",
  "monthly-cost-is-within-budget",
];

async function preview(
  own: readonly Subject[],
  deployed: readonly Subject[] | "unreadable" = [],
  statedVolumes: readonly StatedVolumes[] = [],
) {
  const state =
    deployed === "unreadable"
      ? undefined
      : [driver, ...deployed].map((subject) => ({ ...subject, urn: urnOf(subject) }));
  setCurrentStack({ statedVolumes, deployed: () => state as unknown as readonly StateResource[] });
  const texts = new Map<string, string>();
  for (const rule of rules.filter(({ name }) => /volumes|claims-per|cost/.test(name)))
    texts.set(rule.name, (await violationsOf(rule, [driver, ...own])).violations.join("\n"));
  const [cost, advice] = [texts.get("monthly-cost-is-shown"), texts.get("volumes-are-counted")];
  return { refused: limits.filter((name) => texts.get(name)), cost, advice, texts };
}

describe("the reader of claims", () => {
  it.each([...kubernetesWays, ...documentedWays])(
    "counts $name",
    async ({ resources, sizes, isOpen = false, name }) => {
      const stored = [driver, ...resources].map((subject) =>
        storedResource(urnOf(subject), { type: subject.type, inputs: subject.inputs }),
      );
      const atHetzner = programVolumes(stored, []).counted.filter(({ place }) => place === "vps");
      expect(atHetzner.flatMap(({ count, gib }) => Array<unknown>(count).fill(gib))).toEqual(sizes);
      const { cost, advice } = await preview(resources);
      expect([cost?.includes("at least"), advice?.includes(name)]).toEqual([isOpen, isOpen]);
    },
  );

  it("takes the default class that the owner has added", async () => {
    const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
    const nfs = manifest("storage.k8s.io/v1:StorageClass", "nfs", {
      metadata: { annotations },
      provisioner: "nfs.csi.k8s.io",
    });
    expect(await preview([nfs, waySet("store", 5, 1_000)])).toMatchObject({
      refused: [],
      cost: "",
      advice: "",
    });
  });

  it.each([[{ toString: 1 }], [[{ toString: 1 }]]])("takes %j for no number", async (odd) => {
    const persistence = { ...named, size: "10Gi" };
    const values = { replicas: odd, persistence, cache: { persistence: { ...named, size: odd } } };
    expect((await preview([release("other", values)])).cost).toContain("at least 0.57 EUR");
  });

  it("counts an object of a YAML file once", async () => {
    const set = waySet("store", 2, 10);
    const parent = {
      type: "kubernetes:yaml/v2:ConfigGroup",
      name: "all",
      inputs: { objs: [set.inputs] },
    };
    expect((await preview([parent, { ...set, parent }])).cost).toContain("cost: 1.14 EUR");
  });

  it("takes stated volumes only for a resource that it cannot count", async () => {
    const stated = [
      { resource: "release 'other'", count: 2, sizeGiB: 10 },
      { resource: "StatefulSet 'default/store'", count: 0 },
    ];
    const { cost, advice } = await preview([release("other"), waySet("store", 1, 10)], [], stated);
    expect(cost).toContain("cost: 1.72 EUR");
    expect(advice).toMatch(/^StatefulSet 'default\/store': has an entry .* without an effect.*$/);
  });

  it("refuses stated volumes above a limit, unless their resource is deployed", async () => {
    const [own, stated] = [
      [release("other")],
      [{ resource: "release 'other'", count: 4, sizeGiB: 100 }],
    ];
    expect((await preview(own, [], stated)).refused).toEqual(limits);
    expect((await preview(own, own, stated)).refused).toEqual([]);
  });

  it("keeps a claim with a class that a statement omits", async () => {
    const own = release("other", { persistence: { ...named, size: "1000Gi" } });
    const { cost, advice } = await preview([own], [], [{ resource: "release 'other'", count: 0 }]);
    expect(cost).toContain("at least 57.20 EUR");
    expect(advice).toContain("requests more than is stated");
  });
});

describe("five claims of 1,000 GiB", () => {
  const store = waySet("store", 5, 1_000);
  afterEach(() => Reflect.deleteProperty(process.env, restoreVariable));

  it("get the same refusal with and without their class", async () => {
    const { refused, texts } = await preview([store]);
    expect(refused).toEqual(limits);
    expect(texts.get("monthly-cost-is-within-budget")).toContain('"storageEuros":286');
    expect(texts).toEqual((await preview([waySet("store", 5, 1_000, named)])).texts);
  });

  it.each([{}, named])(
    "stop no further small claim with %j once they are deployed",
    async (more) => {
      const { refused, advice } = await preview([store, waySet("small", 1, 10, more)], [store]);
      expect(refused).toEqual([]);
      expect(advice).toMatch(
        /286\.57 EUR with the volumes of StatefulSet 'default\/store'.*"storageEuros":287/,
      );
    },
  );

  it.each([
    ["more replicas", [waySet("store", 6, 1_000)]],
    ["a larger size", [waySet("store", 5, 1_001)]],
    ["a second set", [store, waySet("second", 5, 1_000)]],
  ])("excuse not %s", async (_what, own) => {
    expect((await preview(own, [store])).refused).toEqual(limits);
  });

  it("stay refused with their class, which earlier releases counted", async () => {
    const own = [waySet("store", 5, 1_000, named)];
    expect((await preview(own, own)).refused).toEqual(limits);
  });

  it("cannot be reached in steps that each fit", async () => {
    const first = waySet("first", 3, 10);
    expect((await preview([first, waySet("second", 3, 10)], [first])).refused).toEqual(limits);
  });

  it("stop no claim that registers between them", async () => {
    const [first, last] = [waySet("first", 3, 1_000), waySet("last", 2, 1_000)];
    expect((await preview([first, waySet("small", 1, 10), last], [first, last])).refused).toEqual(
      [],
    );
  });

  it("get one advisory for each of two equal budgets", async () => {
    const config = { budgetEuros: 100, storageBudgetEuros: 100, vpsBudgetEuros: 1_000 };
    await preview([store], [store]);
    await violationsOf(monthlyCostIsWithinBudget, [driver, store], config);
    const { violations } = await violationsOf(volumesAreCounted, [driver, store]);
    expect(violations.map((violation) => violation.split(":")[0])).toEqual([
      "monthly cost",
      "monthly cost of storage",
    ]);
  });

  it("are refused with the cause if the state cannot be exported", async () => {
    const { refused, advice } = await preview([store], "unreadable");
    expect(refused).toEqual(limits);
    expect(advice).toMatch(/^the state: cannot be exported, so deployed claims count as new.*$/);
    expect((await preview([store])).advice).toBe("");
  });

  it("stop no restore", async () => {
    process.env[restoreVariable] = "true";
    expect((await preview([store])).refused).toEqual([]);
  });

  it("refuse no stack file", async () => {
    const parent = { type: "hybrid:secrets:Vault", name: "vault" };
    const { refused, advice } = await preview([{ ...store, parent }]);
    expect(refused).toEqual([]);
    expect(advice).toContain("286.00 EUR");
  });
});
