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

async function preview(own: readonly Subject[]) {
  const texts = new Map<string, string>();
  for (const rule of rules.filter(({ name }) => /volumes|claims-per|cost/.test(name)))
    texts.set(rule.name, (await violationsOf(rule, [driver, ...own])).violations.join("\n"));
  const cost = texts.get("monthly-cost-is-shown");
  return { refused: limits.filter((name) => texts.get(name)), cost, texts };
}

describe("the reader of claims", () => {
  it.each([...kubernetesWays, ...documentedWays])(
    "counts $name",
    async ({ resources, sizes, isOpen = false }) => {
      const stored = [driver, ...resources].map((subject) =>
        storedResource(urnOf(subject), { type: subject.type, inputs: subject.inputs }),
      );
      const atHetzner = programVolumes(stored).counted.filter(({ place }) => place === "vps");
      expect(atHetzner.flatMap(({ count, gib }) => Array<unknown>(count).fill(gib))).toEqual(sizes);
      expect((await preview(resources)).cost?.includes("at least")).toBe(isOpen);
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
