import { gunzipSync } from "node:zlib";
import type { DataContext } from "../../../cli/backups/loss/loss";
import { dnsStore } from "../../../cli/backups/recovery/dns";
import { synchronizeZones } from "../../../components/galeraDns/synchronize";
import { recordObjectName } from "../../../components/galeraDns/zoneObjects";
import type { Call } from "../../../components/shared/kubernetes/connection";
import { type Json, objectsAt, valueAt } from "../../../base/json";
import { settings } from "../../support/settings";

/* The drill `zone-edits` runs the Job and the operator. */

jest.mock("../../../cli/backups/loss/files", () => ({ readSealed: () => Promise.resolve("") }));
jest.mock("../../../cli/stack/cluster/execWithInput", () => ({
  execWithInput: () => Promise.resolve({ code: 0 }),
}));

const stack = settings({
  dns: {
    zones: [{ name: "example.org", records: [{ name: "blog", type: "TXT", values: ["$(a)"] }] }],
  },
});

const object = (name: string, syncStatus: string, spec = {}) => ({
  metadata: { name, generation: 1 },
  spec,
  status: { syncStatus, observedGeneration: 1 },
});
const record = (
  type: string,
  syncStatus: string,
  name = recordObjectName("blog.example.org.", type),
) =>
  object(name, syncStatus, {
    name: "blog.example.org.",
    type,
    records: ['"$(a)"'],
    zoneRef: { name: "example.org" },
  });

/** A cluster with a failed zone and record, an obsolete record, and one of the owner. A reset ends each failure. */
function failedCluster(refusal = "") {
  const lists = {
    clusterzones: [object("example.org", "Failed")],
    clusterrrsets: [
      record("TXT", "Failed"),
      record("CNAME", "Succeeded"),
      record("MX", "Succeeded", "own"),
    ],
    // That of another deployment.
    jobs: [{ metadata: { name: "zones-0" }, status: { succeeded: 1 } }] as Json[],
    httproutes: ["pulumi-kubernetes-1", "helm"].map((manager) => ({
      metadata: { managedFields: [{ manager }] },
      spec: { hostnames: [`${manager}.example.org`] },
    })),
    pods: [{ status: { containerStatuses: [{ state: { terminated: { message: refusal } } }] } }],
  };
  const objects = [...lists.clusterzones, ...lists.clusterrrsets];
  const calls: Call[] = [];
  const ask = (call: Call): Promise<Json> => {
    calls.push(call);
    const status = refusal ? { failed: 1 } : { succeeded: 1 };
    if (call.method === "POST") lists.jobs.push({ ...(call.body as object), status });
    const reset = objects.find(({ metadata }) => call.path.endsWith(`/${metadata.name}/status`));
    if (reset) reset.status.syncStatus = "Succeeded";
    return Promise.resolve({ items: valueAt(lists, call.path.replace(/.*\//, "")) ?? [] });
  };
  return {
    ask,
    calls,
    failed: () => objects.filter(({ status }) => status.syncStatus === "Failed"),
  };
}

it("retries failed objects, and deletes only its Job", async () => {
  const cluster = failedCluster();
  await synchronizeZones(cluster, stack);
  expect(cluster.failed()).toEqual([]);
  const deleted = cluster.calls.filter(({ method }) => method === "DELETE").map(({ path }) => path);
  expect(deleted).toEqual([expect.stringMatching(/\/dns\/jobs\/zones-\w{8}$/)]);
});

it("lets the Job delete no record of the owner's objects, and gives it nothing that Kubernetes expands", async () => {
  const cluster = failedCluster();
  await synchronizeZones(cluster, stack);
  const job = cluster.calls.find(({ method }) => method === "POST")?.body;
  const [container] = objectsAt(job, "spec", "template", "spec", "containers");
  const text = (valueAt(container, "command") as readonly string[]).slice(3).join("");
  expect(text).not.toContain("$");
  expect(JSON.parse(gunzipSync(Buffer.from(text, "base64")).toString())).toMatchObject({
    routes: ["helm.example.org."],
    records: [{ zone: "example.org.", type: "TXT", records: ['"$(a)"'] }],
    obsolete: [{ zone: "example.org.", type: "CNAME" }],
  });
});

it("retries failed objects after a restore, which prints a refusal and continues", async () => {
  const cluster = failedCluster("a.example.org: PowerDNS answered 422");
  const context = { cluster, settings: stack, interruption: new AbortController().signal };
  const lines: string[] = [];
  await dnsStore.restore(context as unknown as DataContext, { id: "dump", time: "" }, (line) =>
    lines.push(line),
  );
  expect(cluster.failed()).toEqual([]);
  expect(lines.at(-1)).toMatch(/^warning: .*\na.example.org: PowerDNS answered 422\nFix: /);
});
