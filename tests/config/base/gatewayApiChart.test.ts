import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { gatewayApiChart } from "../../../config/run/gatewayApiChart";

const checkout = mkdtempSync(path.join(tmpdir(), "hybrid-chart-"));
afterAll(() => {
  rmSync(checkout, { recursive: true });
});

test("rejects a missing or outdated chart, and names the command that creates it", () => {
  expect(() => gatewayApiChart(checkout)).toThrow("got none. Fix: hybrid tools");
  const directory = path.join(checkout, gatewayApiChart());
  mkdirSync(directory, { recursive: true });
  writeFileSync(path.join(directory, "Chart.yaml"), '{"version": "1.2.0"}');
  expect(() => gatewayApiChart(checkout)).toThrow("got 1.2.0. Fix: hybrid tools");
});
