import type { NodeContext } from "../../../cli/deploy/nodes/context";
import { cordonNodes, uncordonNodes } from "../../../cli/deploy/nodes/cordons";
import { prepareNodes, rebootNodes, risksOf } from "../../../cli/deploy/nodes/preparation";
import { isCordoned, nameOf } from "../../../cli/stack/cluster/objects";
import { extended } from "../../../cli/stack/context";
import { ApiError } from "../../../components/shared/kubernetes/connection";
import { numberAt, objectsAt, textAt } from "../../../base/json";
import type { Settings } from "../../../config/sections/settings";
import { closeFakes, deployedProject, FakeCluster } from "../../support/fakeCluster";
import { fakeContext, type FakeMachine, fakeMachine } from "../../support/runHybrid";
import { prodNodes, settings } from "../../support/settings";

/* The scenario `cordon` of the drill `postgres` runs this with the real operator. */

const [vps0, vps1] = [prodNodes.vpsCp0.name, prodNodes.vpsCp1.name];
const [home, gpu] = [prodNodes.homeWorker0.name, prodNodes.homeGpu0.name];
const [bothVps, members] = [
  [vps0, vps1],
  [vps0, vps1, home],
];
const database = "/apis/postgresql.cnpg.io/v1/namespaces/databases/clusters/postgres";
const stack = { ...settings(), features: [{ key: "postgres" }] } as unknown as Settings;
const cordonTaint = { key: "node.kubernetes.io/unschedulable" };

let api: FakeCluster;
let machine: FakeMachine;
let context: NodeContext;
let isBehind: boolean;
/** Each promotion with the number of standbys for which a commit waited, and each reboot. */
let events: string[];
/** The node to which the operator could have moved the primary by itself, at any moment. */
let unsafeTarget: string | undefined;

const nodePath = (name: string): string => `/api/v1/nodes/${name}`;
/** Each pod has the name of its node. */
const podPath = (name: string): string => `/api/v1/namespaces/databases/pods/${name}`;
const primary = (): string => textAt(api.objects.get(database), "status", "currentPrimary");
const synchronousNumber = (): number =>
  numberAt(api.objects.get(database), "spec", "postgresql", "synchronous", "number");
const cordoned = async (): Promise<readonly string[]> =>
  (await context.cluster.list("/api/v1/nodes")).filter(isCordoned).map(nameOf);

function promote(target: string): void {
  api.set(database, { status: { currentPrimary: target } });
  for (const name of members) {
    const role = name === target ? "primary" : "replica";
    api.set(podPath(name), { metadata: { labels: { "cnpg.io/instanceRole": role } } });
  }
}

function setReady(name: string, status: "True" | "False"): void {
  api.set(podPath(name), { status: { conditions: [{ type: "Ready", status }] } });
}

const hasCordon = (name: string): boolean => isCordoned(api.objects.get(nodePath(name)) ?? {});

const looksDrained = (name: string): boolean =>
  hasCordon(name) || objectsAt(api.objects.get(nodePath(name)), "spec", "taints").length > 0;

function reconcileTaints(names: readonly string[]): void {
  for (const name of names) {
    const taints = hasCordon(name) ? [cordonTaint] : [];
    api.set(nodePath(name), { spec: { taints } });
  }
}

beforeEach(async () => {
  [api, isBehind, events, unsafeTarget] = [await FakeCluster.start(), false, [], undefined];
  api.set(database, { spec: { instances: 3, postgresql: { synchronous: { number: 1 } } } });
  for (const name of [...members, gpu]) api.set(nodePath(name), {});
  for (const name of members) {
    const metadata = { labels: { "cnpg.io/cluster": "postgres" } };
    api.set(podPath(name), { metadata, spec: { nodeName: name } });
    setReady(name, "True");
  }
  promote(vps0);
  api.afterChange = ({ body }) => {
    const target = textAt(body, "status", "targetPrimary");
    if (target !== "") {
      events.push(`${target} after ${synchronousNumber()}`);
      promote(target);
    }
    // The taint of the primary's node ends last, as it can in Kubernetes.
    reconcileTaints(members.filter((name) => name !== primary() || hasCordon(name)));
    if (looksDrained(primary())) unsafeTarget ??= members.find((name) => !looksDrained(name));
  };
  machine = fakeMachine({
    programs: {
      kubectl: () => ({ stdout: isBehind ? "f" : "t" }),
      talosctl: ([verb = ""]) => (events.push(verb), {}),
    },
    pauseSeconds: 30,
    onPause: () => {
      reconcileTaints(members);
    },
  });
  const base = fakeContext({ directory: deployedProject(api), stack: "main" }, machine);
  context = extended(base, {
    settings: stack,
    cluster: base.cluster.impatient,
  }) as unknown as NodeContext;
});

afterEach(closeFakes);

describe("a cordon of both VPS", () => {
  it("moves the primary home first, and back afterwards", async () => {
    await cordonNodes(context, bothVps, "attachments");
    expect([primary(), await cordoned()]).toEqual([home, bothVps]);
    await uncordonNodes(context, bothVps, "attachments");
    expect(events).toEqual([`${home} after 2`, `${vps0} after 2`]);
    expect([await cordoned(), synchronousNumber(), unsafeTarget]).toEqual([[], 1, undefined]);
  });

  const refuseChanges = (): void => {
    api.answer = ({ method, path }) =>
      method === "PATCH" && path === database
        ? Promise.reject(new ApiError(500, "InternalError", "failed calling webhook"))
        : undefined;
  };
  const obstacles: Record<string, () => void> = {
    "is behind": () => void (isBehind = true),
    "is not ready": () => {
      setReady(home, "False");
    },
    "has no operator": refuseChanges,
    "is asynchronous": () => {
      api.set(database, { spec: { postgresql: null } });
    },
  };

  describe.each(bothVps)("with the primary on %s", (node) => {
    it.each(Object.keys(obstacles))("leaves no candidate if the standby %s", async (obstacle) => {
      promote(node);
      obstacles[obstacle]?.();
      await cordonNodes(context, bothVps, "attachments");
      expect(await cordoned()).toEqual(members);
      await uncordonNodes(context, bothVps, "attachments");
      expect([await cordoned(), events, unsafeTarget]).toEqual([[], [], undefined]);
    });
  });

  it("keeps the cordon of the standby while a later run settles only home", async () => {
    isBehind = true;
    await cordonNodes(context, bothVps, "attachments");
    await cordonNodes(context, [home, gpu], "attachments");
    await uncordonNodes(context, [home, gpu], "attachments");
    expect(await cordoned()).toEqual(members);
    await uncordonNodes(context, bothVps, "attachments");
    expect([await cordoned(), unsafeTarget]).toEqual([[], undefined]);
  });

  it("cordons all instances during a failover", async () => {
    promote("");
    await cordonNodes(context, bothVps, "attachments");
    expect(await cordoned()).toEqual(members);
  });

  it("does not move the primary to a node that the owner has cordoned", async () => {
    api.set(nodePath(home), { spec: { unschedulable: true } });
    await cordonNodes(context, bothVps, "attachments");
    await uncordonNodes(context, bothVps, "attachments");
    expect([await cordoned(), events, unsafeTarget]).toEqual([[home], [], undefined]);
  });
});

it("cordons the primary last if the site has all instances", async () => {
  await cordonNodes(context, members, "attachments");
  await uncordonNodes(context, members, "attachments");
  expect([await cordoned(), events, unsafeTarget]).toEqual([[], [], undefined]);
});

it("ends the cordon that 0.7.0 has left, and keeps that of another step", async () => {
  const metadata = { labels: { "hybrid.cluster/detaching": "true" } };
  api.set(nodePath(gpu), { metadata, spec: { unschedulable: true } });
  await cordonNodes(context, [home], "new-disk");
  await uncordonNodes(context, [home, gpu], "attachments");
  expect(await cordoned()).toEqual([home]);
});

it("lowers the number of standbys that a killed run has left raised", async () => {
  api.set(database, {
    metadata: { annotations: { "hybrid.cluster/synchronous-number": "1" } },
    spec: { postgresql: { synchronous: { number: 2 } } },
  });
  await uncordonNodes(context, bothVps, "attachments");
  expect(synchronousNumber()).toBe(1);
});

describe("a reboot", () => {
  const nodes = bothVps.map((name) => ({ name, address: "127.0.0.1" }));

  it("follows the move of the primary off all nodes that stop", async () => {
    await rebootNodes(context, nodes, "recovery");
    expect(events).toEqual([`${home} after 2`, "reboot", "reboot"]);
  });

  it("waits for a standby in a maintenance, and goes on with a warning in a recovery", async () => {
    isBehind = true;
    await expect(rebootNodes(context, nodes, "maintenance")).rejects.toThrow("absent or behind");
    expect(events).toEqual([]);
    await rebootNodes(context, nodes, "recovery");
    expect(machine.printed.stderr).toContain("waited 60 s for the standbys");
    expect([events, synchronousNumber()]).toEqual([["reboot", "reboot"], 1]);
  });

  it("needs an API server only in a maintenance", async () => {
    api.close();
    await expect(prepareNodes(context, bothVps, "maintenance")).rejects.toThrow("API");
    await rebootNodes(context, nodes, "recovery");
    expect(events).toEqual(["reboot", "reboot"]);
  });
});

describe("the lines before the question", () => {
  it("name the move, and change nothing", async () => {
    expect(await risksOf(stack, context.cluster, { cordoned: bothVps })).toEqual([
      `PostgreSQL databases/postgres: its primary moves from ${vps0} to ${home}, and writes pause.`,
      `  If the move fails, ${home} is cordoned too, so that no acknowledged write is lost.`,
    ]);
    expect(api.changes).toEqual([]);
  });

  it("say why the primary stays, and what its reboot means", async () => {
    setReady(home, "False");
    expect(await risksOf(stack, context.cluster, { rebooted: bothVps })).toEqual([
      `PostgreSQL databases/postgres: its primary stays on ${vps0}, because ${home} is not ready.`,
      "  So writes stop until a standby has taken over, or the node is back.",
    ]);
  });

  it("name the members if the API does not respond", async () => {
    api.close();
    const lines = await risksOf(stack, context.cluster, { rebooted: [home] });
    expect(lines.join("\n")).toMatch(new RegExp(`without the Kubernetes API.*while ${home}`, "s"));
    expect(await risksOf(settings(), undefined, { rebooted: [home] })).toEqual([]);
  });

  it("name a GPU only for a reboot", async () => {
    expect(await risksOf(stack, context.cluster, { cordoned: [home, gpu] })).toEqual([]);
    expect(await risksOf(stack, undefined, { rebooted: [gpu] })).toEqual([
      expect.stringContaining(`${gpu}: its GPU may hang`),
    ]);
  });
});
