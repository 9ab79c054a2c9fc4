import { planCost } from "../../../cli/deploy/guard/prices";
import { readPlan } from "../../../cli/deploy/guard/readPlan";
import { unknownValue } from "../../../base/pulumi/engineValues";
import { planText, type PlannedInput } from "./plans";

const today = "2026-11-21";

/** Monthly cost before and after, rounded like in the summary, and the resources without a price. */
function cost(...resources: readonly PlannedInput[]) {
  const { before, after, missing } = planCost(readPlan(planText(resources)), today);
  return { before: before.toFixed(2), after: after.toFixed(2), missing };
}

const claimInputs = (storage: unknown, storageClassName: unknown = "hcloud-volumes") => ({
  spec: { storageClassName, resources: { requests: { storage } } },
});

const claim = (inputs: object, more: Partial<PlannedInput> = {}): PlannedInput => ({
  type: "kubernetes:core/v1:PersistentVolumeClaim",
  name: "data",
  inputs: inputs as Readonly<Record<string, unknown>>,
  ...more,
});

const chart = (name: string, values: unknown, more: Partial<PlannedInput> = {}): PlannedInput => ({
  type: "kubernetes:helm.sh/v3:Release",
  name,
  inputs: { chart: name, values },
  ...more,
});

describe("the cost of a volume that a plan requests from Kubernetes", () => {
  it("counts while its claim exists", () => {
    const inputs = claimInputs("20Gi");
    // 20 × 0.0572 = 1.144
    expect(cost(claim(inputs))).toEqual({ before: "1.14", after: "1.14", missing: [] });
    expect(cost(claim(inputs, { action: "create" }))).toMatchObject({
      before: "0.00",
      after: "1.14",
    });
    expect(cost(claim(inputs, { action: "delete" }))).toMatchObject({
      before: "1.14",
      after: "0.00",
    });
  });

  it("stays if its claim is retained", () => {
    const retained = claim(claimInputs("20Gi"), { action: "delete", retainOnDelete: true });
    expect(cost(retained)).toMatchObject({ before: "1.14", after: "1.14" });
  });

  it("increases if its claim grows", () => {
    const grown = { action: "update", changed: ["spec"], oldInputs: claimInputs("20Gi") } as const;
    // 40 × 0.0572 = 2.288
    expect(cost(claim(claimInputs("40Gi"), grown))).toMatchObject({
      before: "1.14",
      after: "2.29",
    });
  });

  it("counts for each replica of a chart whose values name the storage class", () => {
    const values = {
      server: {
        ha: { enabled: true, replicas: 3 },
        dataStorage: { size: "10Gi", storageClass: "fast" },
      },
    };
    const classes = chart("hcloud-csi", { storageClasses: [{ name: "fast" }] });
    // 3 × 10 × 0.0572 = 1.716
    expect(cost(classes, chart("vault", values))).toMatchObject({ after: "1.72" });
    expect(cost(chart("vault", values))).toMatchObject({ after: "0.00" });
  });

  it("counts a claim without a class where the default one is at Hetzner", () => {
    const classes = chart("hcloud-csi", {
      storageClasses: [{ name: "fast", defaultStorageClass: true }],
    });
    expect(cost(classes, claim(claimInputs("20Gi", null)))).toMatchObject({
      after: "1.14",
      missing: [],
    });
  });

  it("is zero for a volume at home", () => {
    expect(cost(claim(claimInputs("500Gi", "proxmox")))).toMatchObject({ after: "0.00" });
  });

  it.each([
    {
      unknown: "the size",
      resource: claim(claimInputs(unknownValue)),
      missing: "size of the volume of data",
    },
    {
      unknown: "the storage class",
      resource: claim(claimInputs("10Gi", unknownValue)),
      missing: "volumes that data may claim",
    },
    {
      unknown: "all values of a chart",
      resource: chart("vault", "[secret]"),
      missing: "volumes that vault may claim",
    },
  ])("is reported as missing if the plan does not contain $unknown", ({ resource, missing }) => {
    expect(cost(resource).missing).toContain(missing);
  });

  it("is known even if the plan masks an unrelated secret", () => {
    const values = {
      auth: { password: "[secret]" },
      persistence: { enabled: true, storageClassName: "hcloud-volumes" },
    };
    expect(cost(chart("grafana", values))).toMatchObject({ after: "0.57", missing: [] });
  });
});
