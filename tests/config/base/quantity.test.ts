import { parseQuantity } from "../../../base/quantity";

it.each([
  ["250m", 0.25],
  ["9m", 0.009],
  ["500u", 0.0005],
  ["5n", 5e-9],
  ["1.5Gi", 1.5 * 2 ** 30],
  [".5Ki", 512],
  ["1.G", 1e9],
  ["+007k", 7_000],
  ["1Pi", 2 ** 50],
  ["2E", 2e18],
  ["2Ei", 2 ** 61],
  ["2E3", 2_000],
  ["12e-1", 1.2],
  [" 1Mi ", 2 ** 20],
  [0.5, 0.5],
  [0, 0],
])("reads the quantity %j as %d", (quantity, value) => {
  expect(parseQuantity(quantity)).toBe(value);
});

const texts = [
  "",
  "Mi",
  "1K",
  "1ki",
  "1mi",
  "1GB",
  "1GiB",
  "1 Gi",
  "1,5Gi",
  "1.2.3",
  "0x10",
  "-1Gi",
  "1e",
  "1e1.5",
  "1e3Mi",
];

it.each([...texts, null, undefined, true, Number.NaN])("rejects %j", (quantity) => {
  expect(parseQuantity(quantity)).toBeUndefined();
});

it("rejects a list with one quantity", () => {
  expect(parseQuantity(["1Gi"])).toBeUndefined();
});
