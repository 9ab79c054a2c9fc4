import { mkdirSync, writeFileSync } from "node:fs";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { findHolders } from "../../cli/backups/data/searches";
import * as stateBackups from "../../cli/backups/state/backUp";
import { UnavailableError } from "../../cli/base/unavailableError";
import { recordParts } from "../../cli/commands/app/backup/restoreApp";
import { backUpAfterRun } from "../../cli/deploy/up/backup";
import type { UpContext } from "../../cli/deploy/up/context";
import { completeRecords } from "../../cli/deploy/up/dnsRecords";
import type { CheckContext } from "../../cli/health/checks/check";
import { appBackups } from "../../cli/health/doctor/appBackups";
import { space } from "../../cli/health/doctor/space";
import { Application } from "../../cli/stack/cluster/application";
import { extended } from "../../cli/stack/context";
import { ApiError } from "../../components/shared/kubernetes/connection";
import { bucketJobName } from "../../platform/backups/model/buckets";
import { recordName } from "../../config/run/restoreRun";
import searches from "../../platform/features/buckets/backup";
import { namespaceOf } from "../../platform/features/tenants/requests";
import { closeFakes } from "../support/fakeCluster";
import { type FakeProgram, fakeMachine } from "../support/runHybrid";
import { upContext } from "../support/upContext";
import { BackupCluster, bucket, stackWith, wiki } from "./backups/cluster";
import { outcomes } from "./doctor/checkContext";

/* A failed look is not reported as success or absence. */

jest.mock("../../cli/backups/state/backUp", () => ({
  __esModule: true,
  ...jest.requireActual<object>("../../cli/backups/state/backUp"),
}));

afterEach(closeFakes);

const sections = { backup: bucket, apps: [wiki] };

function refuse(cluster: BackupCluster, end: string, status: number): void {
  cluster.answer = ({ path }) => {
    if (path.endsWith(end)) throw new ApiError(status, "", "refused by the test");
    return undefined;
  };
}

describe("the buckets of a tenant", () => {
  const lists = () => ({ stdout: "  alice.own\tsize:1\n" });

  it.each<[string, FakeProgram, number, string]>([
    ["have no Bucket kind", lists, 404, "alice.own"],
    [
      "are in a server that is down",
      () => ({ code: 1, stderr: "no pod" }),
      404,
      "does not list them: no pod",
    ],
    [
      "fail in the shell",
      () => ({ stderr: "error: filer" }),
      404,
      "does not list them: error: filer",
    ],
    ["have unreadable Buckets", lists, 500, "refused by the test"],
  ])("%s", async (_, kubectl, status, expected) => {
    const tenants = [{ name: "alice", memoryGiB: 1, storageGiB: 10 }];
    const cluster = await BackupCluster.start({ backup: bucket, tenants, selfService: {} });
    const job = bucketJobName(namespaceOf("alice"));
    cluster.api.set(`/apis/batch/v1/namespaces/seaweedfs/cronjobs/${job}`, {});
    refuse(cluster, "/buckets", status);
    const context = cluster.context(fakeMachine({ programs: { kubectl } }));
    const { holders, failures } = await findHolders(context, [], searches);
    expect([...holders.map(({ name }) => name), ...failures]).toEqual([
      expect.stringContaining(expected),
    ]);
  });
});

describe("hybrid up", () => {
  it.each([
    [404, true],
    [500, false],
  ])(
    "with the status %i for DNS records, reports them as complete: %s",
    async (status, expected) => {
      const cluster = await BackupCluster.start(sections);
      refuse(cluster, "rrsets", status);
      const administrator = () => Promise.resolve({ cluster: cluster.context().cluster });
      const context = upContext({
        settings: { dns: { zones: [{}] } },
        administrator,
      } as unknown as UpContext);
      expect(await completeRecords(context, { resources: [] })).toBe(expected);
    },
  );

  it("asks for the sheet if it cannot compare the printed one", async () => {
    const { directory } = await BackupCluster.start({});
    const identity = await generateX25519Identity();
    const settings = { remote: "nas:backups", recipients: [await identityToRecipient(identity)] };
    mkdirSync(`${directory}/keys/main.sheet-digest`, { recursive: true });
    writeFileSync(`${directory}/keys/age-identity.txt`, identity);
    writeFileSync(`${directory}/backup.yaml`, JSON.stringify(settings));
    jest.spyOn(stateBackups, "backUpStateNow").mockResolvedValue({ warnings: [] } as never);
    const { tasks } = await backUpAfterRun(upContext({ directory }), true);
    expect(tasks).toEqual([expect.stringContaining("hybrid sheet --stack main")]);
  });
});

it.each([
  [403, []],
  [500, [expect.stringContaining("would restore wiki again")]],
])("'app restore' with the status %i for the record of a restore", async (status, expected) => {
  const cluster = await BackupCluster.start(sections);
  refuse(cluster, recordName, status);
  const lines: string[] = [];
  const app = new Application(cluster.context(), "wiki", (line) => lines.push(line));
  await recordParts(app, { parts: [] } as never);
  expect(lines).toEqual(expected);
});

describe("hybrid doctor", () => {
  it.each([
    [[], ["ok wiki"]],
    [
      ["wiki/backup", "hybrid-backup/claims-home", "blog/cleanup"],
      ["problem wiki/backup", "problem hybrid-backup/claims-home"],
    ],
  ])("judges a cluster without CronJobs whose state has %j", async (names, expected) => {
    const cluster = await BackupCluster.start(sections);
    cluster.api.objects.delete("/apis/batch/v1/namespaces/wiki/cronjobs/backup");
    const resources = [...names, "wiki/restore"].map((one) => {
      const [namespace, name] = one.split("/");
      return { inputs: { kind: "CronJob", metadata: { namespace, name } } };
    });
    const own = cluster.context();
    const context = extended(own, {
      administrator: () => Promise.resolve({ cluster: own.cluster }),
      state: {
        outputs: () => Promise.resolve({ kubeconfig: "" }),
        overview: () => Promise.resolve({ deployment: { resources } }),
      },
    });
    expect(outcomes(await appBackups.run(context as unknown as CheckContext))).toEqual(expected);
  });

  it("reports the space of a datastore whose disks are not listed as unknown", async () => {
    const settings = stackWith(sections);
    const storage = settings.sites.home.proxmox.diskDatastore;
    const proxmox = {
      datastores: () => Promise.resolve([{ storage, active: true }]),
      disks: () => Promise.reject(new UnavailableError("timeout", "pvesm list")),
    };
    const findings = await space.run({ settings, proxmox } as unknown as CheckContext);
    expect(outcomes(findings)).toContain(`unknown ${storage}`);
  });
});
