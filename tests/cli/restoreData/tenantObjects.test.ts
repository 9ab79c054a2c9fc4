import type { DataContext } from "../../../cli/backups/loss/loss";
import { savedObjects } from "../../../cli/commands/restore/data/storage";
import { restoreObjects } from "../../../cli/commands/restore/data/tenantObjects";
import { ApiError, type Call } from "../../../components/kubernetes/connection";
import type { Json } from "../../../config/json";
import { fakeContext } from "../../support/runHybrid";

jest.mock("../../../cli/commands/restore/data/storage");

const namespace = "tenant-alice";

/**
 * Restores the Secrets `a` and `b` into an empty namespace.
 *
 * @param errors the answers to the first writes
 */
async function restored(
  ...errors: Error[]
): Promise<{ readonly created: readonly string[]; readonly refusals: readonly string[] }> {
  const secrets = ["a", "b"].map((name) => ({
    apiVersion: "v1",
    kind: "Secret",
    metadata: { namespace, name },
  }));
  jest
    .mocked(savedObjects)
    .mockResolvedValue(new Map([[`/api/v1/namespaces/${namespace}/secrets`, secrets]]));
  const created: string[] = [];
  const ask = ({ method, path }: Call): Promise<Json> => {
    if (path.includes("/clusterroles/"))
      return Promise.resolve({ rules: [{ apiGroups: [""], resources: ["secrets"] }] });
    const error = method === "GET" ? new ApiError(404, "NotFound", "not found") : errors.shift();
    if (error !== undefined) return Promise.reject(error);
    created.push(path.replace(/.*\//, ""));
    return Promise.resolve({});
  };
  const context = { cluster: { ask }, wait: fakeContext().wait } as DataContext;
  return { created, refusals: await restoreObjects(context, "objects", namespace, false) };
}

describe("the restore of a tenant's objects", () => {
  it("downloads a backup once for all tenants, and again after a failure", async () => {
    const download = jest.mocked(savedObjects).mockReset().mockResolvedValue(new Map());
    download.mockRejectedValueOnce(new Error("timeout"));
    const ask: DataContext["cluster"]["ask"] = () => Promise.resolve({});
    const context = { cluster: { ask }, wait: fakeContext().wait } as DataContext;
    await expect(restoreObjects(context, "old", namespace, false)).rejects.toThrow("timeout");
    await restoreObjects(context, "old", namespace, false);
    await restoreObjects(context, "old", "tenant-bob", true);
    await restoreObjects(context, "new", namespace, true);
    expect(download.mock.calls.map(([, file]) => file)).toEqual(["old", "old", "new"]);
  });

  it("reports an object that the cluster refuses, and creates the next", async () => {
    expect(await restored(new ApiError(403, "Forbidden", "exceeded quota"))).toEqual({
      created: ["b"],
      refusals: ["Secret tenant-alice/a is not restored: exceeded quota"],
    });
  });

  it.each([404, 409, 500])("tries an object again after the status %d", async (status) => {
    expect(await restored(new ApiError(status, "", "not yet"))).toEqual({
      created: ["a", "b"],
      refusals: [],
    });
  });

  it("fails if the connection breaks, and skips no object", async () => {
    await expect(restored(new Error("socket hang up"))).rejects.toThrow("socket hang up");
  });
});
