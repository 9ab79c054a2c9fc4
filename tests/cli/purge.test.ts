import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Leftover, LeftoverSearch, PurgeContext } from "../../cli/backups/leftovers/leftover";
import { purge, searches } from "../../cli/commands/app/purge/purge";
import {
  requireAbsentFromStackFile,
  requireAbsentFromState,
  requireOwnBackups,
  requireUnusedNamespace,
} from "../../cli/commands/app/purge/refusals";
import { extended } from "../../cli/stack/context";
import { readsSecretsLabel } from "../../components/vault/secrets/serviceSecret";
import type { Json } from "../../base/json";
import { parseState } from "../../base/pulumi/state";
import { parseSettings } from "../../platform/stackFile/stackSettings";
import { features } from "../../platform/features";
import { closeFakes, deployedProject, FakeCluster } from "../support/fakeCluster";
import { recordedText } from "../support/recordedState";
import { fakeContext, fakeMachine, runHybrid } from "../support/runHybrid";

/* `make drill NAME=remove-app` runs the whole command. */

const state = parseState(recordedText("f328bef9", "state.json"));
const settings = parseSettings(
  recordedText("f328bef9", "Pulumi.prod.yaml"),
  "prod",
  () => undefined,
  undefined,
  features,
  () => [],
);

afterEach(closeFakes);

/** @param objects the responses to GET, by path @param output of a program, by its arguments */
async function contextWith(
  objects: Readonly<Record<string, Json>> = {},
  output: (args: string) => string = () => "",
): Promise<PurgeContext> {
  const api = await FakeCluster.start();
  api.answer = (request) => objects[request.path];
  const program = (args: readonly string[]) => ({ stdout: output(args.join(" ")) });
  const machine = fakeMachine({ programs: { kubectl: program, rclone: program } });
  const parts = {
    directory: deployedProject(api),
    stack: "main",
    settings,
    secrets: () => Promise.resolve({ backupAccessKeyId: "key-id", backupSecretKey: "key-secret" }),
  };
  return extended(fakeContext(parts, machine), { name: "wiki" });
}

describe("it refuses", () => {
  it.each([
    ["git", "is in Pulumi.prod.yaml"],
    ["kube-system", "a namespace of the platform"],
    ["tenant-alice", "a namespace of the platform"],
    ["", "no valid name"],
    ["../wiki", "no valid name"],
  ])("the name '%s'", (name, reason) => {
    expect(() => {
      requireAbsentFromStackFile(name, settings, "prod");
    }).toThrow(reason);
  });

  it("an application or a namespace that the state has, and a stack with an active run", () => {
    const check =
      (name: string, more = {}) =>
      (): void => {
        requireAbsentFromState(name, { deployment: { ...state.deployment, ...more } }, "prod");
      };
    expect(check("git")).toThrow("is still deployed");
    expect(check("harbor")).toThrow("is still deployed");
    expect(check("wiki")).not.toThrow();
    const pending = [{ type: "creating", resource: { urn: "a" } }];
    expect(check("wiki", { pending_operations: pending })).toThrow("hybrid recover");
  });

  it("a namespace of another origin, or with a workload", async () => {
    const namespace = "/api/v1/namespaces/wiki";
    const own = { [namespace]: { metadata: { labels: readsSecretsLabel } } };
    const items = [{ metadata: { name: "server" } }];
    const check = async (objects: Record<string, Json>) =>
      requireUnusedNamespace(await contextWith(objects));
    await expect(check(own)).resolves.toBeUndefined();
    await expect(check({ [namespace]: {} })).rejects.toThrow("no application has created");
    await expect(
      check({ ...own, "/apis/apps/v1/namespaces/wiki/statefulsets": { items } }),
    ).rejects.toThrow("the StatefulSet server");
  });

  it("a namespace with the workload of an operator, but not with the last pods of the entry", async () => {
    const check = async (list: string, kind: string): Promise<void> =>
      requireUnusedNamespace(
        await contextWith({
          "/api/v1/namespaces/wiki": { metadata: { labels: readsSecretsLabel } },
          [list]: { items: [{ metadata: { name: "db", ownerReferences: [{ kind }] } }] },
        }),
      );
    const pods = "/api/v1/namespaces/wiki/pods";
    await expect(check(pods, "Cluster")).rejects.toThrow("the Pod db");
    await expect(check("/apis/apps/v1/namespaces/wiki/statefulsets", "Redis")).rejects.toThrow(
      "the StatefulSet db",
    );
    await expect(check(pods, "ReplicaSet")).resolves.toBeUndefined();
    await expect(check(pods, "Job")).resolves.toBeUndefined();
  });

  it("the backups of an application that another stack has in the same folder", () => {
    const directory = mkdtempSync(path.join(tmpdir(), "hybrid-purge-test-"));
    const write = (stack: string, config: object): void => {
      writeFileSync(path.join(directory, `Pulumi.${stack}.yaml`), JSON.stringify({ config }));
    };
    const check = (name: string, own: object) => (): void => {
      write("test", own);
      requireOwnBackups(name, directory, "test");
    };
    const bucket = { bucket: "backups", endpoint: "https://s3.example.org" };
    const settingsOf = (prefix?: string, other?: string): readonly object[] => [
      { "hybrid:appBackups": { ...bucket, prefix } },
      { "hybrid:postgres": { backup: { ...bucket, prefix: other } } },
    ];
    try {
      const [ofVolumes, ofDatabases] = settingsOf();
      write("main", { "hybrid:apps": [{ use: "gitea" }], ...ofVolumes, ...ofDatabases });
      for (const own of [...settingsOf(), ...settingsOf("apps", "postgres")]) {
        expect(check("gitea", own)).toThrow(/Pulumi\.main\.yaml.*--keep-backups/);
        expect(check("wiki", own)).not.toThrow();
      }
      for (const own of [{}, ...settingsOf("test", "test")])
        expect(check("gitea", own)).not.toThrow();
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});

it("finds only what belongs to the application", async () => {
  const volume = (claim: string, isProvisioned = true): Json => {
    const [namespace = "", name = ""] = claim.split("/");
    const annotations = isProvisioned ? { "pv.kubernetes.io/provisioned-by": "csi" } : {};
    return {
      metadata: { name: claim, annotations },
      spec: { claimRef: { namespace, name }, capacity: { storage: "5Gi" }, storageClassName: "a" },
    };
  };
  const claims = ["wiki/data", "wiki-2/data", "databases/wiki-db-1", "databases/data-wiki-db-1"];
  const objects = {
    "/api/v1/persistentvolumes": {
      items: [...claims.map((claim) => volume(claim)), volume("wiki/nfs", false)],
    },
    "/api/v1/namespaces/seaweedfs/persistentvolumeclaims/seaweedfs": {},
    "/apis/apps/v1/namespaces/seaweedfs/deployments/seaweedfs": {},
  };
  const found = async (output: (args: string) => string): Promise<readonly string[]> => {
    const context = await contextWith(objects, output);
    const all = await Promise.all(searches().map(({ find }) => find(context)));
    return all.flat().map(({ what }) => what.replace(/ at http.*/, ""));
  };
  const volumes = ["volume data (5 GiB, a)", "volume wiki-db-1 (5 GiB, a)"];
  const others = "  app-wiki-2\tsize:0\nwiki-db-db-pg18/\npostgres-pg18/\n";
  expect((await found(() => others)).toSorted()).toEqual(volumes);
  expect(
    (
      await found(() => `${others}  app-wiki\tsize:0\nwiki-db-pg18/\nconfig\nwiki/\nwiki.bucket/\n`)
    ).toSorted(),
  ).toEqual([
    expect.stringMatching(/^backups in .*\/apps\/_repositories\/wiki$/),
    expect.stringMatching(/^backups in .*\/apps\/_repositories\/wiki\.bucket$/),
    expect.stringMatching(/^backups in .*\/apps\/wiki$/),
    expect.stringMatching(/^backups in .*\/postgres\/wiki-db-pg18$/),
    "bucket app-wiki",
    ...volumes,
  ]);
});

describe("a purge", () => {
  let events: string[];
  beforeEach(() => {
    events = [];
  });
  const leftover = (what: string, error?: Error): Leftover => ({
    what,
    ...(what === "backups" && { isBackup: true }),
    delete: () => {
      events.push(what);
      return error ? Promise.reject(error) : Promise.resolve();
    },
  });
  const finding = (...all: readonly Leftover[]): LeftoverSearch => ({
    kind: "data",
    find: () => Promise.resolve(all),
  });
  const run = (all: readonly LeftoverSearch[], keepsBackups = false): Promise<number> =>
    purge(extended(fakeContext({ stack: "prod" }), { name: "wiki" }), {
      searches: all,
      keepsBackups,
      requireConsent: () => {
        events.push("question");
        return Promise.resolve();
      },
    });

  it.each([
    [false, ["question", "volume", "backups"]],
    [true, ["question", "volume"]],
  ])("with --keep-backups=%s does %p", async (keepsBackups, expected) => {
    expect(await run([finding(leftover("backups"), leftover("volume"))], keepsBackups)).toBe(0);
    expect(events).toEqual(expected);
  });

  it("keeps the backups after a failure, and names the command that continues", async () => {
    const all = finding(leftover("backups"), leftover("volume", new Error("home is away")));
    await expect(run([all])).rejects.toThrow(
      "volume: home is away. Fix: 'hybrid app purge wiki --stack prod' deletes the rest",
    );
    expect(events).not.toContain("backups");
  });

  it("does not report success if a search fails", async () => {
    const failing = { kind: "bucket", find: () => Promise.reject(new Error("no route")) };
    expect(await run([failing, finding(leftover("volume"))])).toBe(3);
    expect(events).toEqual(["question", "volume"]);
  });
});

it.each([
  ["yes", 0, ["DELETE namespaces/wiki"]],
  ["no", 1, []],
])(
  "after '%s', it ends with %d in the cluster of the state, also through a cut",
  async (input, code, changes) => {
    const [own, other] = [
      await FakeCluster.start({ controlPlanes: ["talos-vps-cp-0", "talos-vps-cp-1"] }),
      await FakeCluster.start({ stack: "other" }),
    ];
    own.down.add(0);
    own.afterChange = () => {
      own.cut(60);
    };
    own.set("/api/v1/namespaces/wiki", { metadata: { labels: readsSecretsLabel } });
    const stdout = JSON.stringify({ version: 3, deployment: { resources: own.resources } });
    const result = await runHybrid("app purge wiki", {
      directory: deployedProject(other),
      env: { KUBECONFIG: "kubeconfig" },
      input,
      onPause: own.onPause,
      pauseSeconds: 30,
      programs: { pulumi: () => ({ stdout }) },
    });
    expect([result.code, own.changes, other.requests]).toEqual([code, changes, []]);
    expect(result.output).toMatch(/using the cluster of the stack main[^]*for good\?/);
  },
);
