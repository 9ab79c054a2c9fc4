import { type Money, type PriceTable, type ServerPrice } from "./priceTable";

const eur = (amount: number): Money => ({ currency: "EUR", amount });
const usd = (amount: number): Money => ({ currency: "USD", amount });

/** Since this date, new orders and type changes cost more. Unchanged servers keep their price. */
const priceIncrease = "2026-06-15";

const productPages = "product pages and price cards of September and October 2026";
const priceAdjustment = `price adjustment of ${priceIncrease}; ${productPages}`;
const priceApi = "price list of the API, 2026-09-09";

const usServer = (type: string, price: Money, options: Partial<ServerPrice> = {}): ServerPrice => ({
  type,
  regions: ["us"],
  from: priceIncrease,
  price,
  source: priceAdjustment,
  ...options,
});

const euServer = (type: string, euros: number, includedTrafficTb = 20): ServerPrice => ({
  type,
  regions: ["eu"],
  from: priceIncrease,
  price: eur(euros),
  includedTrafficTb,
  source: "product pages of 2026-10-28, as recorded by MoveInfra (moveinfra.eu)",
});

/** Monthly net prices of Hetzner Cloud. */
export const hetznerPrices: PriceTable = {
  asOf: "2026-10-01",
  eurosPerDollar: { rate: 62.49 / 73.49, source: "EUR and USD price of the CPX31" },
  servers: [
    usServer("cpx21", usd(37.49)),
    usServer("cpx31", eur(62.49), { includedTrafficTb: 3 }),
    {
      type: "cpx31",
      regions: ["us"],
      price: usd(24.99),
      includedTrafficTb: 3,
      source: `orders before ${priceIncrease}; ${productPages}`,
    },
    usServer("cpx41", usd(141.49)),
    usServer("ccx13", usd(50.99)),
    usServer("ccx23", usd(102.99)),
    euServer("cx23", 5.49),
    euServer("cx33", 8.49),
    euServer("cx43", 15.99),
    euServer("cx53", 29.49),
    euServer("cpx22", 19.49),
    euServer("cpx32", 35.49),
    euServer("cpx42", 69.49),
    euServer("cpx52", 100.49),
    euServer("cpx62", 129.99),
    euServer("ccx13", 42.99),
    euServer("ccx23", 85.99),
    euServer("ccx33", 138.49, 30),
  ],
  loadBalancers: [{ type: "lb11", regions: ["eu"], price: eur(7.49), source: productPages }],
  backups: { shareOfServer: 0.2, source: priceApi },
  primaryIpv4: [{ regions: "everywhere", price: eur(0.5), source: productPages }],
  floatingIpv4: [{ regions: "everywhere", price: usd(3.5), source: productPages }],
  volumeGb: [{ regions: "everywhere", price: eur(0.0572), source: priceApi }],
  snapshotGb: [{ regions: "everywhere", price: eur(0.0143), source: priceApi }],
  trafficTb: [
    { regions: ["eu"], price: eur(1), source: productPages },
    { regions: ["us"], price: usd(1.2), source: productPages },
  ],
};
