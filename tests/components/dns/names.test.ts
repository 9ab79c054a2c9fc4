import { galeraLocalAddress } from "../../../components/galeraDns/names";

test.each([
  ["10.96.0.0/12", "10.96.0.11"],
  ["10.96.1.0/24", "10.96.1.11"],
  ["10.112.7.9/16", "10.112.0.11"],
])("galeraLocalAddress returns the eleventh address of %s", (serviceCidr, address) => {
  expect(galeraLocalAddress(serviceCidr)).toBe(address);
});
