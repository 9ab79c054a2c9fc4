import { platformJobs } from "../../../cli/backups/jobs";
import { statusThrough } from "../../../cli/health/status/clusterStatus";
import { exitCodeOfReport, hasFailedDeployment } from "../../../cli/health/status/report";
import { statusScreen } from "../../../cli/health/status/screen";
import type { JsonObject } from "../../../base/json";
import type { Settings } from "../../../config/sections/settings";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { exampleInput } from "../../support/examples";
import { prodNodes, settings } from "../../support/settings";
import { ago, conditions, StatusCluster } from "../../support/statusCluster";

/* Prepared statuses, for what the records of real pods in `recordedComponents.test.ts` lack. */

const base: Settings = { ...settings(), apps: [] };
const [vps0, vps1, home, gpuNode] = [
  prodNodes.vpsCp0.name,
  prodNodes.vpsCp1.name,
  prodNodes.homeCp0.name,
  prodNodes.homeGpu0.name,
];
const controlPlanes = [vps0, vps1, home];
const daySeconds = 86_400;

type Change = (api: StatusCluster) => void;

async function judged(change: Change, stack = base, serverAheadSeconds = 0) {
  const api = new StatusCluster(stack);
  change(api);
  const serverTime = () => Promise.resolve(Date.now() + serverAheadSeconds * 1_000);
  const reader = Object.assign(api, { serverTime });
  const { report } = await statusThrough(reader, { stack: "main", settings: stack });
  const row = (name: string) => {
    const found = [...report.nodes, ...report.platform].find((other) => other.name === name);
    return [found?.state, ...(found?.problems ?? []).map(({ cause }) => cause)];
  };
  return { report, row, code: exitCodeOfReport(report), screen: statusScreen(report) };
}

/** The Leases of a control plane, with their ages by this machine's clock. */
function renew(api: StatusCluster, node: string, seconds: number, ofServer = seconds): void {
  const labels = {
    "apiserver.kubernetes.io/identity": "kube-apiserver",
    "kubernetes.io/hostname": node,
  };
  api.set("heartbeats", `kube-node-lease/${node}`, { spec: { renewTime: ago(seconds) } });
  api.set("systemLeases", `kube-system/apiserver-${node}`, {
    metadata: { labels },
    spec: { renewTime: ago(ofServer) },
  });
}

const renewed =
  (...ages: readonly number[]): Change =>
  (api) => {
    for (const [index, node] of controlPlanes.entries()) renew(api, node, ages[index] ?? 0);
  };

describe("a cluster that stores nothing", () => {
  it.each([
    ["with right clocks", [600, 600, 600], 0],
    ["after 40 days", [40 * daySeconds, 40 * daySeconds, 40 * daySeconds], 0],
    ["if one node's clock is a day ahead", [600, 600, -daySeconds], 0],
    ["if this machine's clock is behind by just that time", [0, 0, 0], 600],
  ])("is down %s, and nothing else is known", async (_name, ages, ahead) => {
    const { report, row, code, screen } = await judged(renewed(...ages), base, ahead);

    expect([code, row("kubernetes")]).toEqual([
      1,
      ["down", expect.stringContaining("etcd refuses")],
    ]);
    expect(screen).not.toMatch(/healthy|ready|clock/);
    expect(screen.match(/Next: .*/g)).toEqual(["Next: docs/runbooks/etcd.md#etcd-is-full"]);
    expect(hasFailedDeployment(report)).toBe(true);
  });

  it.each([
    ["one node", [0, 0, 600], 0, [home]],
    ["the node that answers", [600, 0, 0], -600, [vps0]],
    ["this machine", [600, 600, 600], -600, controlPlanes],
  ])("is told from a wrong clock of %s", async (_name, ages, ahead, noted) => {
    const { report, code } = await judged(renewed(...ages), base, ahead);
    const clocks = report.notes.filter(({ kind }) => kind === "clock").map(({ name }) => name);
    expect([code, clocks]).toEqual([0, noted]);
  });

  it("is named as unchecked for a role without Leases", async () => {
    const { screen } = await judged((api) => {
      for (const namespace of ["kube-system", "kube-node-lease"])
        api.refused.set(`/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases`, 403);
    });
    expect(screen).toContain("etcd: not checked, because your role may not list leases");
  });
});

it("names an etcd member that does not work on a ready node", async () => {
  const { row, screen } = await judged((api) => {
    renewed()(api);
    renew(api, home, 0, 600);
  });
  expect(row("kubernetes")).toEqual([
    "degraded",
    `the etcd member or the API server on ${home} does not work`,
  ]);
  expect(screen).toContain("the loss of one more control plane stops its API");
});

it("takes no API server for broken whose clock is behind by 85 seconds", async () => {
  const { code } = await judged((api) => {
    renewed()(api);
    renew(api, home, 86, 94);
  });
  expect(code).toBe(0);
});

const lose = (api: StatusCluster, ...nodes: readonly string[]): void => {
  for (const node of nodes) api.set("nodes", node, conditions("Ready", "Unknown"));
};

const running = (name: string, ready: boolean, seconds = 7_200): JsonObject => ({
  name,
  ready,
  started: true,
  state: { running: { startedAt: ago(seconds) } },
});

const crashing = (name: string): JsonObject => ({
  name,
  ready: false,
  restartCount: 9,
  state: { waiting: { reason: "CrashLoopBackOff" } },
  lastState: { terminated: { exitCode: 1, reason: "Error" } },
});

/** Replaces the one pod of a StatefulSet by one for each list of containers. */
function members(api: StatusCluster, key: string, pods: readonly (readonly JsonObject[])[]): void {
  const labels = { "app.kubernetes.io/name": key.replace(/.*\//, "") };
  api.delete(key, "pods");
  api.set("statefulSets", key, { spec: { replicas: pods.length } });
  for (const [index, containerStatuses] of pods.entries()) {
    const isReady = containerStatuses.every(({ ready }) => ready === true);
    api.set("pods", `${key}-${index}`, conditions("Ready", isReady ? "True" : "False"), {
      metadata: { labels },
      spec: { nodeName: controlPlanes[index] ?? "" },
      status: { phase: "Running", containerStatuses },
    });
  }
}

describe.each(["openbao", "vault"] as const)("Vault of the flavor %s", (flavor) => {
  const key = `vault/${flavor}`;
  const stackWith = (by: string): Settings =>
    ({ ...base, vault: { ...base.vault, flavor, unseal: { by } } }) as Settings;
  const pod = (server: JsonObject, replicates = false): readonly JsonObject[] => {
    const sidecar = running("replication", replicates);
    // The kubelet sorts the containers by name.
    return flavor === "vault" ? [sidecar, server] : [server, sidecar];
  };
  const works = pod(running(flavor, true), true);
  const unsealed = pod(running(flavor, true));
  const sealed = pod(running(flavor, false));
  const crashed = pod(crashing(flavor));
  const having =
    (...pods: readonly (readonly JsonObject[])[]): Change =>
    (api) => {
      members(api, key, pods);
    };

  it.each([
    ["static", "its unseal key"],
    ...["transit", "awskms", "gcpckms", "azurekeyvault"].map((by) => [
      by,
      `its key service (${by})`,
    ]),
  ])("names the key of a pod that crashes with the seal %s", async (by, source) => {
    const { row, screen } = await judged(having(works, works, crashed), stackWith(by));
    expect(row("vault")).toEqual([
      "degraded",
      `${flavor}-2 ends at its start, usually because it cannot use ${source}`,
    ]);
    expect(screen).toContain(`logs ${flavor}-2 -c ${flavor} --previous (docs/runbooks/vault.md#`);
  });

  it("asks the key holders for each sealed pod, and fails no deployment", async () => {
    const { report, row, screen } = await judged(
      having(unsealed, sealed, sealed),
      stackWith("shamir"),
    );
    expect(row("vault")).toEqual(["down", `${flavor}-1 is sealed`, `${flavor}-2 is sealed`]);
    expect(screen).toMatch(/exec -it \w+-1 -- (bao|vault) operator unseal/);
    expect([screen.includes("delete pod"), hasFailedDeployment(report)]).toEqual([false, false]);
  });

  const emptying = (api: StatusCluster, ...indexes: readonly number[]): void => {
    const labels = { [`${flavor}-initialized`]: "false" };
    for (const index of indexes) api.set("pods", `${key}-${index}`, { metadata: { labels } });
  };

  it.each(["shamir", "static"])("tells a new one from a sealed one, with %s", async (by) => {
    const { row } = await judged((api) => {
      having(sealed, sealed, sealed)(api);
      emptying(api, 0, 1, 2);
    }, stackWith(by));
    expect(row("vault")).toEqual(["down", expect.stringMatching(/^Vault is not initialized/)]);
  });

  it("starts while a new pod copies the data", async () => {
    const { row } = await judged((api) => {
      having(works, works, pod(running(flavor, false, 90)))(api);
      emptying(api, 2);
    }, stackWith("static"));
    expect(row("vault")).toEqual(["starting", `${flavor}-2 starts`]);
  });

  it.each([
    ["False", "logs job/vault-initialization-1"],
    ["True", "run its job again"],
  ])("lets only an ended job be deleted: Failed is %s", async (status, step) => {
    const { screen } = await judged((api) => {
      having(sealed)(api);
      emptying(api, 0);
      api.set("jobs", "vault/vault-initialization-1", conditions("Failed", status));
    }, stackWith("static"));
    expect(screen).toContain(step);
  });

  it("does not continue with a pod that has no data", async () => {
    const { screen } = await judged((api) => {
      having(sealed, works, works)(api);
      emptying(api, 0);
      lose(api, vps1, home);
    }, stackWith("static"));
    expect(screen).toContain("impossible: docs/runbooks/vault.md#restore-a-snapshot");
  });

  it("has not lost a pod whose node is only cordoned", async () => {
    const { screen } = await judged((api) => {
      having([])(api);
      const refused = conditions("PodScheduled", "False", { reason: "Unschedulable" });
      api.set("pods", `${key}-0`, refused, { spec: { nodeName: "" } });
      for (const { name } of base.nodes) api.set("nodes", name, { spec: { unschedulable: true } });
    }, stackWith("static"));
    expect(screen).toContain(`${flavor}-0: each node that it can use is cordoned`);
    expect(screen).not.toContain("restore-a-snapshot");
  });

  it("is repaired before its next backup", async () => {
    const { screen } = await judged((api) => {
      having(sealed)(api);
      const { namespace, name } = platformJobs.vault;
      const metadata = { creationTimestamp: ago(9 * daySeconds) };
      api.set("cronJobs", `${namespace}/${name}`, { metadata, spec: { schedule: "0 3 * * *" } });
    }, stackWith("static"));
    expect(screen).toContain("repair vault first, then: hybrid backup vault");
  });

  it.each(["shamir", "static"])("has no leader, and is not sealed, with %s", async (by) => {
    const { row, screen } = await judged(having(unsealed, unsealed, unsealed), stackWith(by));
    expect(row("vault")).toEqual(["down", "Vault is unsealed, but has no leader"]);
    expect(screen).not.toContain("-c replication");
  });

  it("names a pod that does not replicate", async () => {
    const { row } = await judged(having(works, unsealed, works), stackWith("static"));
    expect(row("vault")).toEqual(["degraded", `${flavor}-1 is unsealed, but does not replicate`]);
  });

  it("names an expired certificate", async () => {
    const { screen } = await judged((api) => {
      having(unsealed, unsealed, unsealed)(api);
      const message = "Readiness probe failed: x509: certificate has expired or is not yet valid";
      api.warn(`${key}-0`, "Unhealthy", message);
    }, stackWith("static"));
    expect(screen).toContain("vault.md#the-certificate-has-expired");
  });

  it("is scaled up to all of its pods", async () => {
    const { screen } = await judged(having(), stackWith("static"));
    expect(screen).toContain(`scale statefulset ${flavor} --replicas=3`);
  });

  it("is repaired before a secret is written", async () => {
    const app = { name: "wiki", image: "wiki:1.0", site: "home", secrets: { A: { vault: "a" } } };
    const stack = { ...stackWith("static"), apps: [app] } as unknown as Settings;
    const { screen } = await judged((api) => {
      having(sealed, sealed, sealed)(api);
      const waiting = { reason: "CreateContainerConfigError", message: 'secret "wiki" not found' };
      api.fail("wiki/wiki", { state: { waiting } });
    }, stack);
    expect([screen.includes("repair vault first"), screen.includes("bao kv")]).toEqual([
      true,
      false,
    ]);
  });
});

describe("a cluster of one node", () => {
  const { settings: stack } = validate(exampleInput("one-vm"), features);
  if (stack === undefined) throw new Error("the example one-vm is invalid");
  const only = "home-0";
  const having =
    (server: JsonObject, replicates = false): Change =>
    (api) => {
      renew(api, only, 0);
      members(api, "vault/openbao", [[server, running("replication", replicates)]]);
      api.set("pods", "vault/openbao-0", { spec: { nodeName: only } });
    };
  const works = having(running("openbao", true), true);
  const shamir = { ...stack, vault: { ...stack.vault, unseal: { by: "shamir" } } } as Settings;

  it("is healthy with one etcd member and one Vault pod", async () => {
    const { code, screen } = await judged(works, stack);
    expect([code, /etcd|quorum|Problems/.test(screen)]).toEqual([0, false]);
  });

  it.each([
    ["is sealed", stack, running("openbao", false), "delete pod openbao-0"],
    ["is sealed", shamir, running("openbao", false), "openbao-0 -- bao operator unseal"],
    ["ends at its start", stack, crashing("openbao"), "logs openbao-0 -c openbao --previous"],
  ])("has no Vault if its pod %s", async (cause, stackFile, server, step) => {
    const { row, code, screen } = await judged(having(server), stackFile);
    expect([code, row("vault")]).toEqual([
      1,
      ["down", expect.stringContaining(`openbao-0 ${cause}`)],
    ]);
    expect(screen).toContain(step);
    expect(screen).not.toMatch(/quorum|kubespan|restore/);
  });

  it("sends nobody to other nodes if its Vault pod is unsealed, and not ready", async () => {
    const { row, screen } = await judged(having(running("openbao", true)), stack);
    expect(row("vault")).toEqual(["down", "Vault is unsealed, but has no leader"]);
    expect(screen).toContain("Next: kubectl -n vault logs openbao-0 -c openbao --tail=20");
  });

  it("is down if its etcd member stores nothing", async () => {
    const { row } = await judged((api) => {
      works(api);
      renew(api, only, 600);
    }, stack);
    expect(row("kubernetes")).toEqual(["down", expect.stringContaining("etcd refuses")]);
  });

  it("takes a wrong clock of its node for no failure of etcd", async () => {
    const behind: Change = (api) => {
      works(api);
      renew(api, only, 600);
    };
    const { code, report } = await judged(behind, stack, -600);
    expect([code, report.notes.filter(({ kind }) => kind === "clock")]).toMatchObject([
      0,
      [{ name: only }],
    ]);
  });
});

describe("DNS", () => {
  const galera = "dns/galera";
  const synced = [running("mariadb", true)];
  const copying = [{ ...running("mariadb", false, 120), started: false }];
  const operatorComplains: Change = (api) => {
    for (const kind of ["mariadbs", "grants"])
      api.set(`/apis/k8s.mariadb.com/v1alpha1/${kind}`, galera, conditions("Ready", "False"));
  };

  it("takes a state transfer for a start, whatever the operator reports", async () => {
    const { row, code } = await judged((api) => {
      members(api, galera, [synced, synced, copying]);
      operatorComplains(api);
    });
    expect([code, row("dns")]).toEqual([
      3,
      ["starting", expect.stringContaining("copies the data")],
    ]);
  });

  it.each([
    ["Startup", "starting"],
    ["Readiness", "degraded"],
  ])("after a long copy and a failed %s probe is %s", async (probe, state) => {
    const { row } = await judged((api) => {
      members(api, galera, [synced, synced, [running("mariadb", false, 900)]]);
      api.warn(`${galera}-2`, "Unhealthy", `${probe} probe failed: `);
    });
    expect(row("dns")[0]).toBe(state);
  });

  it.each([
    ["the operator has stopped the others", 0, [synced], "all-galera-nodes-are-down"],
    ["the others are being replaced", 3, [synced], "all-galera-nodes-are-down"],
    ["one of the others is", 3, [synced, [running("mariadb", false)]], "all-galera-nodes-are-down"],
    ["it was the only one", 1, [synced], "restore-a-backup"],
  ])("discards no good volume if a pod is lost, and %s", async (_name, replicas, pods, section) => {
    const { screen } = await judged((api) => {
      members(api, galera, pods);
      api.set("statefulSets", galera, { spec: { replicas } });
      lose(api, vps0);
    });
    expect(screen).toContain(`impossible: docs/runbooks/dns-database.md#${section}`);
  });

  it("names the runbook of a lost pod", async () => {
    const { report } = await judged((api) => {
      members(api, galera, [synced, synced, synced]);
      lose(api, home);
    });
    const { problems = [] } = report.platform.find(({ name }) => name === "dns") ?? {};
    const lost = problems.find(({ cause }) => cause.startsWith("galera-2 is lost"));
    expect(lost?.next).toContain("docs/runbooks/nodes.md#a-node-or-a-site-is-lost");
  });

  it("reports the operator's failure while all pods work", async () => {
    expect((await judged(operatorComplains)).code).toBe(1);
  });

  it.each([
    [[synced, synced], true],
    [[synced, copying], false],
  ])("offers to delete a copy only beside two good ones", async (others, offers) => {
    const { screen } = await judged((api) => {
      members(api, galera, [...others, [crashing("mariadb")]]);
    });
    expect(screen.includes("#a-galera-node-is-lost")).toBe(offers);
  });

  it.each([[[]], [[1, 2, 3].map(() => [crashing("mariadb")])]])(
    "leaves a recovery to the operator",
    async (pods) => {
      const { row, screen } = await judged((api) => {
        members(api, galera, pods);
      });
      expect([row("dns"), screen.includes("scale")]).toEqual([
        ["down", "Galera has no quorum"],
        false,
      ]);
    },
  );

  it.each([
    [[`pdns-${vps0}`], "degraded", "1 of 2 name servers run"],
    [[`pdns-${vps0}`, `pdns-${vps1}`], "down", "no name of your zones resolves"],
    [["pdns-api"], "degraded", "records may not change"],
  ])("without %j is %s", async (names, state, impact) => {
    const { row, screen } = await judged((api) => {
      members(api, galera, [synced, synced, synced]);
      for (const name of names) api.fail(`dns/${name}`, crashing(name));
    });
    expect([row("dns")[0], screen.includes(impact)]).toEqual([state, true]);
  });

  it("sends a name server without its database to Galera", async () => {
    const { screen } = await judged((api) => {
      members(api, galera, [copying, synced, synced]);
      api.fail(`dns/pdns-${vps0}`, crashing("pdns"));
    });
    expect(screen).toMatch(/cannot start without its Galera node\n.*\n +Next: repair Galera first/);
  });
});

describe("a node without its GPU", () => {
  const losing: Change = (api) => {
    api.set("nodes", gpuNode, { status: { allocatable: { "nvidia.com/gpu": "0" } } });
  };

  it.each(["0", "1"])("is not healthy, after Ollama has found %s", async (found) => {
    const { report, row, code, screen } = await judged((api) => {
      losing(api);
      const containerStatuses = [{ ...running("ollama", true), containerID: "containerd://1" }];
      api.set("pods", "inference/inference", {
        spec: { nodeName: gpuNode },
        status: { containerStatuses },
      });
      const models = base.inference.models.map(({ name }) => name).join(" ");
      api.logs.set("inference", `hybrid: inference_gpu_found ${found} models ${models}`);
    });
    const lost = ["degraded", `${gpuNode} has lost its GPU`];
    expect([code, row(gpuNode), row("inference")]).toEqual([1, lost, lost]);
    expect(report.models?.map(({ state }) => state)).toEqual(["unknown", "unknown"]);
    expect([screen.includes("#gpugone"), screen.includes("rollout restart")]).toEqual([
      true,
      false,
    ]);
  });

  it("starts while its device plugin is replaced", async () => {
    const { row } = await judged((api) => {
      losing(api);
      const plugin = { metadata: { creationTimestamp: ago(20) }, spec: { nodeName: gpuNode } };
      api.set("pods", "nvidia/nvidia-device-plugin-abcde", plugin);
    });
    expect(row(gpuNode)[0]).toBe("starting");
  });

  it("starts for ten minutes after a boot", async () => {
    const { row } = await judged((api) => {
      losing(api);
      api.set("nodes", gpuNode, conditions("Ready", "True", { lastTransitionTime: ago(120) }));
    });
    expect(row(gpuNode)[0]).toBe("starting");
  });
});

it.each([
  ["dns", "storage-galera-0", "alerts.md#diskfillsup"],
  ["databases", "shared-1", "postgres-disk.md"],
])("never advises deleting files of the full volume %s/%s", async (namespace, name, runbook) => {
  const { report } = await judged((api) => {
    api.set("claims", `${namespace}/${name}`, { spec: { storageClassName: "local-path" } });
    const volume = [{ pvcRef: { namespace, name }, usedBytes: 95, availableBytes: 5 }];
    api.summaries.set(vps0, { pods: [{ volume }] });
  });
  const { next } = report.notes.find(({ kind }) => kind === "disk") ?? {};
  expect(next).toMatch(new RegExp(`^delete no file.*${runbook}`));
});
