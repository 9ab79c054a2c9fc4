import { gzipSync } from "node:zlib";
import { Encrypter } from "age-encryption";
import type { DataContext } from "../../../cli/backups/loss/loss";
import { restoreObjects } from "../../../cli/commands/restore/data/tenantObjects";
import { extended } from "../../../cli/stack/context";
import { ApiError } from "../../../components/shared/kubernetes/connection";
import { ageKeyPair } from "../../../base/secrets/ageIdentity";
import { tenantObjectsRole } from "../../../platform/backups/model/objects";
import { closeFakes, deployedProject, FakeCluster } from "../../support/fakeCluster";
import { fakeContext, ran } from "../../support/runHybrid";
import { settings } from "../../support/settings";

const namespace = "tenant-alice";
const { identity, recipient } = ageKeyPair("1".repeat(64));
const group = "gateway.networking.k8s.io";
const routesPath = `/apis/${group}/v1/namespaces/${namespace}/httproutes`;
const weighted = (...rules: readonly (readonly number[])[]) => ({
  metadata: { namespace, name: "web" },
  spec: { rules: rules.map((all) => ({ backendRefs: all.map((weight) => ({ weight })) })) },
});
const routes = JSON.stringify({
  apiVersion: `${group}/v1`,
  kind: "HTTPRouteList",
  items: [weighted([7, 3], [100, 0], [0, 0], [8_000, 2_000, 1])],
});

let fake: FakeCluster;
let context: DataContext;
/** The names of the requested backups. */
let downloads: string[];
let isBucketDown: boolean;

/** An empty namespace, and a backup with its Secrets `a` and `b` and a route. */
beforeEach(async () => {
  fake = await FakeCluster.start();
  fake.set(`/apis/rbac.authorization.k8s.io/v1/clusterroles/${tenantObjectsRole}`, {
    rules: [{ apiGroups: ["", group], resources: ["secrets", "httproutes"] }],
  });
  const items = ["a", "b"].map((name) => ({ metadata: { namespace, name } }));
  const list = JSON.stringify({ apiVersion: "v1", kind: "SecretList", items });
  const encrypter = new Encrypter();
  encrypter.addRecipient(recipient);
  const sealed = await encrypter.encrypt(
    gzipSync(`/api/v1/namespaces/${namespace}/secrets\n${list}\n${routesPath}\n${routes}\n`),
  );
  [downloads, isBucketDown] = [[], false];
  const base = fakeContext({
    directory: deployedProject(fake),
    stack: "main",
    settings: settings({ backup: { bucket: "backups", endpoint: "https://127.0.0.1:1" } }),
    secrets: () => Promise.resolve({ backupAccessKeyId: "KEYID", backupSecretKey: "hunter2" }),
    run: async (_, args) => {
      downloads.push(/\/(old|new)\b/.exec(args.join(" "))?.[1] ?? "");
      if (isBucketDown) return ran({ code: 1, stderr: "timeout" });
      return { ...(await ran({})), bytes: Buffer.from(sealed) };
    },
  });
  context = extended(base, { identity, archiveKey: undefined });
});

afterEach(closeFakes);

/** @param errors the answers to the first writes */
async function restored(
  ...errors: ApiError[]
): Promise<{ readonly created: readonly string[]; readonly refusals: readonly string[] }> {
  fake.answer = ({ method }) => {
    const error = method === "GET" ? undefined : errors.shift();
    return error && Promise.reject(error);
  };
  const refusals = await restoreObjects(context, "new", namespace, false);
  return { created: fake.changes.map((change) => change.replace(/.*\//, "")), refusals };
}

describe("the restore of a tenant's objects", () => {
  it("downloads a backup once for all tenants, and again after a failure", async () => {
    isBucketDown = true;
    await expect(restoreObjects(context, "old", namespace, false)).rejects.toThrow("timeout");
    isBucketDown = false;
    await restoreObjects(context, "old", namespace, false);
    await restoreObjects(context, "old", "tenant-bob", true);
    await restoreObjects(context, "new", namespace, true);
    expect(downloads).toEqual(["old", "old", "new"]);
  });

  it("keeps the shares of a route, with weights that admission accepts", async () => {
    const written: unknown[] = [];
    fake.answer = ({ method, body }) => {
      if (method !== "GET") written.push(body);
      return undefined;
    };
    expect(await restoreObjects(context, "new", namespace, true)).toEqual([
      "HTTPRoute tenant-alice/web now has weights up to 1000, and no backend of weight 0",
    ]);
    expect(written).toMatchObject([weighted([7, 3], [100], [], [1_000, 250, 1])]);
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

  it("outlasts a broken connection, and skips no object", async () => {
    fake.dropOnce(({ method }) => method === "PATCH");
    expect(await restored()).toEqual({ created: ["a", "b"], refusals: [] });
  });

  it("fails if the cluster stays out of reach", async () => {
    fake.afterChange = () => fake.down.add(0);
    await expect(restored()).rejects.toThrow("socket hang up");
  });
});
