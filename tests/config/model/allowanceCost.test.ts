import { storageBillables } from "../../../cli/deploy/cost/storageCost";
import { sum } from "../../../base/sum";
import { allowanceBillables } from "../../../config/model/cost/allowanceCost";
import type { Billable } from "../../../config/model/cost/billable";
import { type Allowance, subjectOfKey } from "../../../config/model/storage/allowances";
import { settings } from "../../support/settings";

const open = (count: number, totalGiB: number, source: Allowance["source"] = "stated") => ({
  ...subjectOfKey("team"),
  source,
  owner: "team",
  count,
  totalGiB,
});
const exact = (...sizesGiB: readonly number[]): Allowance => ({
  ...open(sizesGiB.length, sum(sizesGiB), "application"),
  sizesGiB,
});

const gbOf = (billables: readonly Billable[]): readonly number[] =>
  billables.map((billable) => ("sizeGb" in billable ? billable.sizeGb : Number.NaN));

describe("the billed GB of the allowances of a namespace", () => {
  it.each<[string, readonly Allowance[], readonly number[]]>([
    ["the claims of an application", [exact(1, 12)], [10, 12]],
    ["one small volume", [open(1, 3)], [10]],
    ["three volumes", [open(3, 30)], [50]],
    ["no volume", [open(0, 30)], []],
    ["no size", [open(3, 0)], []],
    ["a tenant with a stated allowance", [open(2, 20, "tenant"), open(1, 10)], [50]],
    ["an application whose claim can take the stated size", [exact(10), open(1, 20)], [10, 30]],
    ["two such claims, each rounded up", [exact(10, 10), open(0, 20)], [10, 10, 21]],
  ])("for %s", (_, allowances, expected) => {
    expect(gbOf(allowanceBillables(allowances))).toEqual(expected);
  });
});

describe("the storage that a command prices", () => {
  const stack = settings({ hetznerVolumes: { team: { count: 2, totalGiB: 20 } } });
  const volume = (namespace: string, storage: string, phase = "Bound") => ({
    spec: { storageClassName: "hcloud-volumes", claimRef: { namespace }, capacity: { storage } },
    status: { phase },
  });

  it.each([
    ["no cluster", [], [30]],
    ["a volume within its allowance", [volume("team", "15Gi")], [30]],
    ["an older volume beyond it", [volume("team", "500Gi")], [500]],
    ["a volume without an allowance", [volume("other", "15Gi")], [30, 15]],
    ["a retained volume", [volume("team", "15Gi", "Released")], [30, 15]],
  ])("with %s", (_, volumes, expected) => {
    expect(gbOf(storageBillables(stack, volumes))).toEqual(expected);
  });
});
