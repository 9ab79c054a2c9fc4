import type { StatedVolumes } from "../../config/sections/policy";
import { setCurrentStack } from "../../policies/engine/currentStack";
import { programVolumes } from "../../policies/read/volumes/programVolumes";
import { storedResource } from "../../policies/read/volumes/storedResource";
import { rules } from "../../policies/rules";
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

async function preview(own: readonly Subject[], statedVolumes: readonly StatedVolumes[] = []) {
  setCurrentStack({ statedVolumes, deployed: () => [] });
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
    const { cost, advice } = await preview([release("other"), waySet("store", 1, 10)], stated);
    expect(cost).toContain("cost: 1.72 EUR");
    expect(advice).toMatch(/^StatefulSet 'default\/store': has an entry .* without an effect.*$/);
  });

  it("refuses stated volumes above a limit", async () => {
    const [own, stated] = [
      [release("other")],
      [{ resource: "release 'other'", count: 4, sizeGiB: 100 }],
    ];
    expect((await preview(own, stated)).refused).toEqual(limits);
  });

  it("keeps a claim with a class that a statement omits", async () => {
    const own = release("other", { persistence: { ...named, size: "1000Gi" } });
    const { cost, advice } = await preview([own], [{ resource: "release 'other'", count: 0 }]);
    expect(cost).toContain("at least 57.20 EUR");
    expect(advice).toContain("requests more than is stated");
  });
});

describe("five claims of 1,000 GiB", () => {
  const store = waySet("store", 5, 1_000);

  it("get the same refusal with and without their class", async () => {
    const { refused, texts } = await preview([store]);
    expect(refused).toEqual(limits);
    expect(texts.get("monthly-cost-is-within-budget")).toContain('"storageEuros":286');
    expect(texts).toEqual((await preview([waySet("store", 5, 1_000, named)])).texts);
  });

  it("are refused also if the stack file requests them", async () => {
    const parent = { type: "hybrid:secrets:Vault", name: "vault" };
    expect((await preview([{ ...store, parent }])).refused).toEqual(limits);
  });
});
