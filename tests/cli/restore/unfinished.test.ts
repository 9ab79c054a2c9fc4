import { refuseWithRecord } from "../../../cli/backups/loss/unfinished";
import { ApiError } from "../../../components/kubernetes/connection";
import type { JsonObject } from "../../../config/json";

const withRecord = (steps: JsonObject) => ({
  ask: () => Promise.resolve({ data: { recovery: "{}", ...steps } }),
});

it("refuses a change of nodes during a restore from another folder", async () => {
  await expect(refuseWithRecord("main", withRecord({ claims: "" }))).rejects.toThrow(
    "main: its restore has not ended. Nothing was changed. Fix: hybrid restore --stack main",
  );
});

it.each([
  ["whose restore has ended", withRecord({ end: "" })],
  ["that was never restored", { ask: () => Promise.reject(new ApiError(404, "NotFound", "")) }],
  ["that does not respond", { ask: () => Promise.reject(new Error("timeout")) }],
])("accepts a cluster %s", async (_, cluster) => {
  await expect(refuseWithRecord("main", cluster)).resolves.toBeUndefined();
});
