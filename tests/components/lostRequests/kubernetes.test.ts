import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { charts } from "../../../catalog";
import {
  rejectSuspendedByRestore,
  rejectUnfinishedRestore,
  switchToRecreate,
} from "../../../platform/apps/components/deploymentHooks";
import { rollOutGalera } from "../../../components/galeraDns/galera/rollout";
import { synchronizeZones } from "../../../components/galeraDns/synchronize";
import { recordObjectName } from "../../../components/galeraDns/zoneObjects";
import { applyDefinitions } from "../../../components/shared/helm/chartDefinitions";
import {
  ApiError,
  type Call,
  type Connection,
  UnreachableError,
} from "../../../components/shared/kubernetes/connection";
import { untilApplied } from "../../../components/shared/kubernetes/operatorUpdates";
import { awaitPolicy } from "../../../components/hybridCluster/services/ownNames";
import { flavors } from "../../../components/vault/flavors";
import { restartOutdatedPods } from "../../../components/vault/restart";
import { configHashKey } from "../../../components/shared/workloads/configHash";
import { type Json, type JsonObject, mergeJson, textAt } from "../../../base/json";
import type { Pod } from "../../../base/kubernetes/kinds/builtIn";
import * as processes from "../../../base/processes";
import { settings } from "../../support/settings";
import { advance, after, expectToSurvive, Network, now } from "./network";

jest.mock("node:timers/promises", () => ({
  setTimeout: jest.requireActual<typeof import("./network")>("./network").sleep,
}));
jest.mock("../../../base/processes");

const notFound = (): never => {
  throw new ApiError(404, "NotFound", "not found");
};
const readyStatus = (isReady: boolean) => ({
  conditions: [{ type: "Ready", status: isReady ? "True" : "False" }],
});
const lastPartOf = (call: Call): string => call.path.replace(/.*\//, "");

interface Member {
  readonly name: string;
  uid: number;
  isOutdated: boolean;
  state: "ready" | "crashing" | "terminating" | "starting";
}

/** A StatefulSet with three outdated pods. A deleted pod ends, and returns with the new template. */
class StatefulSet {
  public readonly members: readonly Member[];
  public readonly deleted: string[] = [];
  public mostUnready = 0;
  public active: string;

  public constructor(private readonly name: string) {
    this.active = `${name}-0`;
    this.members = [0, 1, 2].map((uid) => ({
      name: `${name}-${uid}`,
      uid,
      isOutdated: true,
      state: "ready",
    }));
  }

  public readonly answer = (call: Call): Json => {
    if (call.method === "DELETE") return this.#delete(call);
    if (lastPartOf(call) === "pods") return { items: this.members.map((pod) => this.#pod(pod)) };
    const template = { metadata: { annotations: { [configHashKey]: "digest" } } };
    const spec = { replicas: 3, template };
    return { items: [{ metadata: { name: this.name }, spec, status: { updateRevision: "new" } }] };
  };

  public restart(member: Member): void {
    this.deleted.push(member.name);
    member.state = "terminating";
    const unready = this.members.filter(({ state }) => state !== "ready");
    this.mostUnready = Math.max(this.mostUnready, unready.length);
    after(2, () =>
      Object.assign(member, { uid: member.uid + 10, isOutdated: false, state: "starting" }),
    );

    after(4, () => (member.state = "ready"));
  }

  #delete(call: Call): Json {
    const member = this.members.find(({ name }) => name === lastPartOf(call)) ?? notFound();
    const metadata = this.#pod(member).metadata;
    for (const field of ["uid", "resourceVersion"] as const) {
      const expected = textAt(call.body, "preconditions", field);
      if (expected && expected !== metadata?.[field]) throw new ApiError(409, "Conflict", field);
    }
    if (member.state !== "terminating") this.restart(member);
    return {};
  }

  #pod({ name, uid, isOutdated, state }: Member): Pod {
    const labels = {
      "controller-revision-hash": isOutdated ? "old" : "new",
      "openbao-active": String(name === this.active),
    };
    const waiting = { reason: state === "crashing" ? "CrashLoopBackOff" : "" };
    return {
      metadata: {
        name,
        labels,
        uid: String(uid),
        resourceVersion: `${uid}-${state}`,
        deletionTimestamp: state === "terminating" ? "2027-01-01T00:00:00Z" : "",
      },
      status: { ...readyStatus(state === "ready"), containerStatuses: [{ state: { waiting } }] },
    };
  }
}

/** powerdns-operator with a failed zone, a failed record, and a record that has left another zone. */
class Zones {
  public jobsCreated = 0;
  readonly #objects = new Map<string, Json>();

  public constructor() {
    const status = { syncStatus: "Failed", observedGeneration: 1 };
    const add = (list: string, name: string, fields: JsonObject): void => {
      const object = { metadata: { name, generation: 1 }, status };
      this.#objects.set(`${list}/${name}`, mergeJson(object, fields));
    };
    add("clusterzones", "example.org", {});
    for (const [host, owner] of Object.entries({ a: "example.org", b: "former.org" })) {
      const name = `${host}.example.org.`;
      add("clusterrrsets", recordObjectName(name, "TXT"), {
        metadata: { ownerReferences: [{ kind: "ClusterZone", name: owner }] },
        spec: { name, type: "TXT", zoneRef: { name: "example.org" } },
      });
    }
  }

  public readonly answer = (call: Call): Json => {
    const [list = "", name] = call.path.replace(/.*\/(?=cluster|jobs|pods|http)/, "").split("/");
    if (call.method === "POST") return this.#createJob(call.body ?? {});
    if (name === undefined) return { items: this.list(list) };
    const key = `${list}/${name}`;
    const object = this.#objects.get(key) ?? notFound();
    if (call.method === "DELETE") this.#objects.delete(key);
    if (call.method === "PATCH") this.#patch(key, call.body ?? {});
    if (lastPartOf(call) === "status") this.#later(key, { syncStatus: "Succeeded" });
    return object;
  };

  public list(list: string): readonly Json[] {
    return [...this.#objects].filter(([key]) => key.startsWith(list)).map(([, object]) => object);
  }

  #createJob(job: Json): Json {
    const key = `jobs/${textAt(job, "metadata", "name")}`;
    if (this.#objects.has(key)) throw new ApiError(409, "AlreadyExists", "exists");
    this.jobsCreated += 1;
    this.#objects.set(key, job);
    this.#later(key, { succeeded: 1 }, 25);
    return job;
  }

  #later(key: string, status: JsonObject, seconds = 0.5): void {
    after(seconds, () => {
      this.#patch(key, { status });
    });
  }

  #patch(key: string, patch: Json): void {
    this.#objects.set(key, mergeJson(this.#objects.get(key) ?? notFound(), patch));
  }
}

const stack = settings({
  dns: {
    zones: [
      {
        name: "example.org",
        records: ["a", "b"].map((name) => ({ name, type: "TXT", values: ["text"] })),
      },
    ],
  },
});

function silence(): never {
  advance(30);
  throw new UnreachableError("https://127.0.0.1:6443", "no response within 30 s", true);
}

const failWith = (status: number) => (): never => {
  throw new ApiError(status, "", `HTTP status ${status}`);
};

const apiOf = (network: Network, answer: (call: Call) => Json, lose: () => never): Connection =>
  ({ ask: (call: Call) => network.send(() => answer(call), lose) }) as unknown as Connection;

describe.each([
  ["silence", silence],
  ["the status 504", failWith(504)],
  ["the status 429", failWith(429)],
])("a request that ends in %s", (_, lose) => {
  const connect = (network: Network, answer: (call: Call) => Json) => apiOf(network, answer, lose);

  it("lets Vault restart each pod once, one at a time, and the active one last", () =>
    expectToSurvive(
      async (network) => {
        const set = new StatefulSet("openbao");
        await restartOutdatedPods(connect(network, set.answer), flavors.openbao);
        const isReady = set.members.every(({ state }) => state === "ready");
        return () => ({ isReady, deleted: set.deleted, mostUnready: set.mostUnready });
      },
      { isReady: true, deleted: ["openbao-1", "openbao-2", "openbao-0"], mostUnready: 1 },
    ));

  it("lets Vault restart one pod at a time while the active pod changes", () =>
    expectToSurvive(
      async (network) => {
        const set = new StatefulSet("openbao");
        // Just after the first deletion is sent. A deletion of the next standby would meet a late first one.
        after(11, () => (set.active = "openbao-1"));
        await restartOutdatedPods(connect(network, set.answer), flavors.openbao);
        return () => ({ deleted: set.deleted.toSorted(), mostUnready: set.mostUnready });
      },
      { deleted: ["openbao-0", "openbao-1", "openbao-2"], mostUnready: 1 },
    ));

  it("lets Galera delete a stuck pod once, and wait for the operator", () =>
    expectToSurvive(
      async (network) => {
        const set = new StatefulSet("galera");
        Object.assign(set.members[2] ?? {}, { state: "crashing" });
        const operate = (): void => {
          const next = set.members.find(({ isOutdated }) => isOutdated);
          if (next && set.members.every(({ state }) => state === "ready")) set.restart(next);
          after(1, operate);
        };
        operate();
        await rollOutGalera(connect(network, set.answer), "digest");
        const isDone = set.members.every((pod) => pod.state === "ready" && !pod.isOutdated);
        return () => ({ isDone, deleted: set.deleted, mostUnready: set.mostUnready });
      },
      { isDone: true, deleted: ["galera-2", "galera-0", "galera-1"], mostUnready: 1 },
    ));

  it("lets the update of a PostgreSQL cluster be awaited", () =>
    expectToSurvive(async (network) => {
      const answer = (call: Call): Json => {
        const status = readyStatus(true);
        if (lastPartOf(call) !== "pods") return { spec: { instances: 1, imageName: "2" }, status };
        return { items: [{ spec: { containers: [{ image: now() < 5 ? "1" : "2" }] }, status }] };
      };
      const cluster = { apiVersion: "postgresql.cnpg.io/v1", kind: "Cluster", name: "main" };
      await untilApplied(connect(network, answer), cluster);
      const hasStayedReady = now() >= 4 + 15;
      return () => hasStayedReady;
    }, true));

  it("lets the zones be written by one Job", () =>
    expectToSurvive(
      async (network) => {
        const zones = new Zones();
        await synchronizeZones(connect(network, zones.answer), stack);
        const objects = zones.list("cluster");
        return () => ({
          statuses: objects.map((object) => textAt(object, "status", "syncStatus")),
          hasFormerZone: JSON.stringify(objects).includes("former.org"),
          jobsCreated: zones.jobsCreated,
          jobsLeft: zones.list("jobs").length,
        });
      },
      {
        statuses: ["Succeeded", "Succeeded", "Succeeded"],
        hasFormerZone: false,
        jobsCreated: 1,
        jobsLeft: 0,
      },
    ));

  it("lets the policy of CoreDNS be awaited", () =>
    expectToSurvive(async (network) => {
      let isLoaded = false;
      const answer = (): Json => {
        isLoaded = now() >= 3;
        return { data: { Corefile: isLoaded ? "    # hybrid-own-names\n" : "" } };
      };
      await awaitPolicy(connect(network, answer));
      return () => isLoaded;
    }, true));

  it("lets the strategy of a Deployment be changed", () =>
    expectToSurvive(async (network) => {
      let deployment: Json = { spec: { replicas: 1, strategy: { type: "RollingUpdate" } } };
      const api = connect(network, (call) => {
        if (!call.path.includes("/deployments/")) notFound();
        return (deployment = mergeJson(deployment, call.body ?? {}));
      });
      await rejectUnfinishedRestore(api, "wiki");
      await switchToRecreate(api, "wiki");
      const strategy = textAt(deployment, "spec", "strategy", "type");
      return () => strategy;
    }, "Recreate"));

  it.each([rejectUnfinishedRestore, rejectSuspendedByRestore])(
    "lets %p find an unfinished restore",
    (reject) =>
      expectToSurvive(async (network) => {
        const stopped = { spec: { replicas: 0, suspend: true } };
        const answer = (call: Call): Json => (call.path.includes("/pods/") ? notFound() : stopped);
        await reject(connect(network, answer), "wiki");
        return () => "accepted";
      }, expect.stringContaining("its restore is running or was interrupted")),
  );

  it("lets the CRDs of a chart be applied", () =>
    expectToSurvive(
      async (network) => {
        const chart = charts.cilium;
        jest.mocked(processes.run).mockImplementation((_helm, args) => {
          const crds = path.join(args.at(-1) ?? "", chart.name, "crds");
          mkdirSync(crds, { recursive: true });
          for (const name of ["a", "b"]) {
            const definition = { kind: "CustomResourceDefinition", metadata: { name } };
            writeFileSync(path.join(crds, `${name}.json`), JSON.stringify(definition));
          }
          return Promise.resolve({ code: 0, stdout: "", stderr: "" } as processes.RunResult);
        });
        const applied = new Set<string>();
        const answer = (call: Call): Json => {
          if (call.query?.["dryRun"] === undefined) applied.add(lastPartOf(call));
          return {};
        };
        await applyDefinitions(connect(network, answer), chart);
        const names = [...applied].sort();
        return () => names;
      },
      ["a", "b"],
    ));
});

describe("the restart of Vault", () => {
  beforeEach(() => {
    jest.spyOn(Date, "now").mockImplementation(() => now() * 1_000);
    jest.spyOn(console, "error").mockImplementation(() => undefined);
  });
  afterEach(() => jest.restoreAllMocks());

  const restart = (answer: (call: Call) => Json, network = new Network()): Promise<void> =>
    restartOutdatedPods(apiOf(network, answer, silence), flavors.openbao);

  it.each([401, 403])("ends at once at the status %d", async (status) => {
    const network = new Network();
    await expect(restart(failWith(status), network)).rejects.toThrow(`HTTP status ${status}`);
    expect(network.requests).toBe(1);
  });

  it("ends with the error of an API server that stays silent", async () => {
    await expect(restart(silence)).rejects.toThrow(UnreachableError);
  });

  it("ends if each deletion fails", async () => {
    const set = new StatefulSet("openbao");
    const answer = (call: Call): Json =>
      call.method === "DELETE" ? failWith(500)() : set.answer(call);
    await expect(restart(answer)).rejects.toThrow("HTTP status 500");
  });

  it("restarts no other pod if a new one does not become ready", async () => {
    const set = new StatefulSet("openbao");
    after(20, () => Object.assign(set.members[1] ?? {}, { state: "crashing" }));
    await expect(restart(set.answer)).rejects.toThrow(
      /^Vault: openbao-1 not ready after \d+ s, so no other pod restarts\. Fix: find the cause/,
    );
    expect(set.deleted).toEqual(["openbao-1"]);
  });
});
