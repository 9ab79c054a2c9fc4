import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { GateHooks, type GateHooksArgs } from "../../../components/talosNode/gate/gateHooks";
import { ChangeLock } from "../../../components/talosNode/gate/changeLock";
import { setMocks } from "../../../components/shared/run/mocks";
import {
  type Authorities,
  certificateAuthority,
  ed25519,
  type SimulatedControlPlane,
  startControlPlane,
} from "../../support/controlPlanes";
import { hangSeconds } from "../../support/hang";

const controlPlanes = ["127.62.0.1", "127.62.0.2", "127.62.0.3"].map((address, index) => ({
  name: `cp-${index}`,
  address,
}));
const names = controlPlanes.map(({ name }) => name);

type Step = "beforeCreate" | "afterCreate" | "beforeUpdate" | "afterUpdate";

describe("GateHooks", () => {
  let authorities: Authorities;
  let running: SimulatedControlPlane[] = [];
  let hooks: GateHooks;
  let logged: string[] = [];

  const hooksWith = (
    settings: Partial<GateHooksArgs["settings"]>,
    known: readonly string[] = names,
  ): GateHooks =>
    new GateHooks("test", {
      settings: { timeoutSeconds: 0.3, pollSeconds: 0.05, settleSeconds: 0, ...settings },
      controlPlanes: () =>
        controlPlanes.map(({ name, address }) => ({
          name,
          address: known.includes(name)
            ? pulumi.output(address)
            : pulumi.output(new Promise<string>(() => undefined)),
        })),
      authorities: pulumi.secret(authorities),
    });

  beforeAll(async () => {
    await setMocks();
    authorities = {
      kubernetes: await certificateAuthority(),
      talos: await certificateAuthority(ed25519),
    };
    jest.spyOn(console, "error").mockImplementation((line: string) => void logged.push(line));
  });
  beforeEach(() => {
    logged = [];
    hooks = hooksWith({});
  });
  const stop = async (): Promise<void> => {
    await Promise.all(running.map((one) => one.close()));
    running = [];
  };
  afterEach(stop);

  /** Starts control planes that all report the same etcd members. */
  const serve = async (started: readonly string[], memberNames: readonly string[] = names) => {
    await stop();
    const members = controlPlanes.filter(({ name }) => memberNames.includes(name));
    running = await Promise.all(
      controlPlanes
        .filter(({ name }) => started.includes(name))
        .map(({ address }) => startControlPlane(address, authorities, members)),
    );
  };

  const event = (nodeName: string) => ({
    urn: `urn:pulumi:test::p::t:TalosNode$t:Any::${nodeName}`,
    id: "id",
    name: nodeName,
    type: "type",
  });

  const run = async (
    nodeName: string,
    step: Step | "bootstrap" | "second bootstrap",
  ): Promise<string> => {
    const steps = { bootstrap: "afterCreate", "second bootstrap": "beforeCreate" } as const;
    const isBootstrap = step === "bootstrap" || step === "second bootstrap";
    const [hook] = isBootstrap
      ? (hooks.bootstrap(nodeName)[steps[step]] ?? [])
      : (hooks.configuration(nodeName)[step] ?? []);
    if (!(hook instanceof pulumi.ResourceHook)) throw new Error(`no hook for ${step}`);
    return Promise.resolve(hook.callback(event(nodeName) as pulumi.ResourceHookArgs)).then(
      () => "open",
      (error: unknown) => (error as Error).message,
    );
  };

  const fail = (nodeName: string): unknown => {
    const [hook] = hooks.configuration(nodeName).onError ?? [];
    return hook?.callback(event(nodeName) as pulumi.ErrorHookArgs);
  };

  describe("of workers", () => {
    let nodes: Record<string, string>;
    let workers: Record<"a" | "b", pulumi.ResourceHookBinding>;
    const step = (name: "a" | "b", when: "afterUpdate" | "beforeUpdate"): Promise<string> => {
      const [hook] = workers[name][when] as pulumi.ResourceHook[];
      return Promise.resolve(hook?.callback(event(name) as pulumi.ResourceHookArgs)).then(
        () => "open",
        (error: unknown) => (error as Error).message,
      );
    };

    // Both workers use the Talos API at the address of cp-1.
    beforeEach(async () => {
      await serve(["cp-0", "cp-1"]);
      nodes = { a: "True", b: "True" };
      for (const { answers } of running) answers.nodes = nodes;
      const address = (): pulumi.Output<string> => pulumi.output("127.62.0.2");
      workers = {
        a: hooks.worker("a", "configuration", address),
        b: hooks.worker("b", "machine", address),
      };
    });

    it("changes one at a time, also while a control plane is down", async () => {
      const order: string[] = [];
      await step("a", "beforeUpdate");
      const second = step("b", "beforeUpdate").then((result) => order.push(`b ${result}`));
      order.push(`a ${await step("a", "afterUpdate")}`);
      await second;
      expect(order).toEqual(["a open", "b open"]);
      expect(logged).toContain("b: waiting for the change of a to end");
    });

    it.each<[string, () => unknown]>([
      ["its Kubernetes node is not ready", () => (nodes["a"] = "False")],
      ["its Talos API does not respond", () => running.pop()?.close()],
    ])("changes no other node if, after a change, %s", async (problem, fault) => {
      await step("a", "beforeUpdate");
      await fault();
      await expect(step("a", "afterUpdate")).resolves.toContain(`after its change: ${problem}`);
      await expect(step("b", "beforeUpdate")).resolves.toContain("b: not changed");
    });

    it("names the console, not talosctl, for one without a Talos API", async () => {
      await step("a", "beforeUpdate");
      await running.pop()?.close();
      await expect(step("a", "afterUpdate")).resolves.toContain("Fix: check its console");
    });

    it("does not wait for one that was not ready before its change", async () => {
      nodes["a"] = "False";
      await expect(step("a", "beforeUpdate")).resolves.toBe("open");
      await expect(step("a", "afterUpdate")).resolves.toBe("open");
    });
  });

  it("configures the first control plane before the cluster exists", async () => {
    await expect(run("cp-0", "beforeCreate")).resolves.toBe("open");
    await expect(run("cp-0", "afterCreate")).resolves.toBe("open");
  });

  it("changes the first control plane again after a run whose etcd never started", async () => {
    await serve(["cp-0"]);
    for (const { answers } of running) {
      answers.members = undefined;
      answers.readyzStatus = 500;
    }
    await expect(run("cp-0", "beforeUpdate")).resolves.toBe("open");
    await expect(run("cp-0", "afterUpdate")).resolves.toBe("open");
    await expect(run("cp-1", "beforeUpdate")).resolves.toContain("etcd has no quorum");
  });

  it("rejects the join of a second control plane while the first is down", async () => {
    await expect(run("cp-1", "beforeCreate")).resolves.toContain("cp-0 (127.62.0.1): connect");
  });

  it("requires a ready control plane after the bootstrap", async () => {
    await expect(run("cp-0", "bootstrap")).resolves.toContain(
      "control planes not ready (bootstrap)",
    );
    await serve(["cp-0"], ["cp-0"]);
    await expect(run("cp-0", "bootstrap")).resolves.toBe("open");
  });

  it("rejects a bootstrap while etcd runs on any control plane, and prints the fix", async () => {
    await expect(run("cp-0", "second bootstrap")).resolves.toBe("open");
    await serve(["cp-1"], ["cp-1"]);
    const message = await run("cp-0", "second bootstrap");
    expect(message).toContain("etcd runs on cp-1 (127.62.0.2). Nothing was changed");
    expect(message).toMatch(/Fix: run 'hybrid recover --stack \S+', then 'hybrid up' again/);
    for (const { answers } of running) answers.members = undefined;
    await expect(run("cp-0", "second bootstrap")).resolves.toBe("open");
  });

  it.each<[string, () => boolean]>([
    ["etcd has data on cp-1 (127.62.0.2)", () => true],
    [
      "does not report whether etcd has data",
      () => {
        throw new Error("overloaded");
      },
    ],
  ])("rejects a bootstrap beside a silent etcd: %s", async (message, hasEtcdData) => {
    await serve(["cp-1"], ["cp-1"]);
    for (const { answers } of running) Object.assign(answers, { members: undefined, hasEtcdData });
    await expect(run("cp-0", "second bootstrap")).resolves.toContain(message);
  });

  it("opens before a join while the earlier control planes are ready", async () => {
    await serve(["cp-0"], ["cp-0"]);
    await expect(run("cp-1", "beforeCreate")).resolves.toBe("open");
    await expect(run("cp-1", "afterCreate")).resolves.toContain("cp-1 (127.62.0.2): connect");
  });

  it("rejects a change while another control plane is down, but not the repair of that one", async () => {
    await serve(["cp-0", "cp-1"]);
    await expect(run("cp-0", "beforeUpdate")).resolves.toContain("cp-2 (127.62.0.3): connect");
    await expect(run("cp-2", "beforeUpdate")).resolves.toBe("open");
  });

  it("requires all control planes after a change", async () => {
    await serve(["cp-0", "cp-1"]);
    await expect(run("cp-2", "afterUpdate")).resolves.toContain("cp-2 (127.62.0.3): connect");
    await serve(names);
    await expect(run("cp-2", "afterUpdate")).resolves.toBe("open");
  });

  it("requires the first control plane to join a running cluster", async () => {
    await serve(["cp-1", "cp-2"], ["cp-1", "cp-2"]);
    await expect(run("cp-0", "beforeCreate")).resolves.toBe("open");
    await expect(run("cp-0", "afterCreate")).resolves.toContain("cp-0 (127.62.0.1): connect");
  });

  it("prints the command that removes a lost etcd member", async () => {
    await serve(["cp-0"]);
    const message = await run("cp-1", "beforeCreate");
    expect(message).toContain("It was not configured");
    expect(message).toMatch(/cp-2: 'talosctl .* etcd remove-member [0-9a-f]+'/);
    expect(message).not.toContain("cp-1: 'talosctl");
  });

  it("waits after the update of a server, unless it had no machine config", async () => {
    const update = async (): Promise<void> => {
      const { beforeUpdate = [], afterUpdate = [] } = hooksWith({}).machine("cp-1");
      const args = { ...event("cp-1"), urn: "t:TalosNode$hcloud:index/server:Server::cp-1" };
      for (const hook of [...beforeUpdate, ...afterUpdate] as pulumi.ResourceHook[]) {
        await hook.callback(args);
      }
    };
    await serve(["cp-0"], ["cp-0"]);
    await expect(update()).rejects.toThrow("cp-1 (127.62.0.2)");
    const others = {
      kubernetes: await certificateAuthority(),
      talos: await certificateAuthority(ed25519),
    };
    running.push(await startControlPlane("127.62.0.2", others, []));
    await update();
  });

  it("allows a change while another control plane has not joined yet", async () => {
    await serve(["cp-0", "cp-1"], ["cp-0", "cp-1"]);
    await expect(run("cp-0", "beforeUpdate")).resolves.toBe("open");
  });

  it("requires control planes that stay ready before the first change of a run", async () => {
    hooks = hooksWith({ settleSeconds: 0.2, timeoutSeconds: hangSeconds });
    await serve(names);
    await expect(run("cp-0", "beforeUpdate")).resolves.toBe("open");
    // A node that an interrupted run changed now reboots.
    const [, second] = running;
    hooks = hooksWith({ settleSeconds: hangSeconds, timeoutSeconds: 0.3 });
    setTimeout(() => void second?.close(), 100);
    await expect(run("cp-0", "beforeUpdate")).resolves.toContain("cp-1 (127.62.0.2)");
    running = running.filter((one) => one !== second);
  });

  it("changes one control plane at a time", async () => {
    await serve(names);
    const order: string[] = [];
    const change = async (name: string): Promise<void> => {
      await run(name, "beforeUpdate");
      order.push(`${name} begins`);
      await new Promise((resolve) => setTimeout(resolve, 30));
      order.push(`${name} ends`);
      await run(name, "afterUpdate");
    };
    await Promise.all(names.map(change));
    expect(order).toEqual(names.flatMap((name) => [`${name} begins`, `${name} ends`]));
  });

  it("rejects further changes after a control plane did not become ready", async () => {
    await serve(names);
    await expect(run("cp-0", "beforeUpdate")).resolves.toBe("open");
    await serve(["cp-1", "cp-2"]);
    await expect(run("cp-0", "afterUpdate")).resolves.toContain("cp-0 (127.62.0.1): connect");
    await expect(run("cp-1", "beforeUpdate")).resolves.toBe(
      "cp-1: not changed. cp-0 did not become ready after its change",
    );
  });

  it("rejects a waiting change after another change has failed", async () => {
    await serve(names);
    await expect(run("cp-0", "beforeUpdate")).resolves.toBe("open");
    const next = run("cp-1", "beforeUpdate");
    while (logged.length < 2) await sleep(10);
    expect(fail("cp-0")).toBe(false);
    await expect(next).resolves.toBe(
      "cp-1: not changed. The change of cp-0 failed; see its error in this run",
    );
    expect(logged).toContain("cp-1: waiting for the change of cp-0 to end");
  });

  it("ignores the error of a resource that did not hold the lock", async () => {
    await serve(names);
    fail("cp-0");
    await expect(run("cp-1", "beforeUpdate")).resolves.toBe("open");
  });

  it("requires the address of another control plane only before a join", async () => {
    hooks = hooksWith({}, ["cp-1", "cp-2"]);
    await serve(["cp-1", "cp-2"], ["cp-1", "cp-2"]);
    await expect(run("cp-1", "beforeUpdate")).resolves.toBe("open");
    await expect(run("cp-1", "afterUpdate")).resolves.toBe("open");
    await expect(run("cp-2", "beforeCreate")).resolves.toContain(
      "cp-0 (no address): has no address yet; with --target",
    );
  });

  it("prints the command that updates another control plane alone", async () => {
    await serve(["cp-0", "cp-1"]);
    await expect(run("cp-0", "beforeUpdate")).resolves.toContain(
      "pulumi up --target 'urn:pulumi:test::p::t:TalosNode" +
        "$talos:machine/configurationApply:ConfigurationApply::cp-2'",
    );
  });

  it("fails if the certificate authorities never become available", async () => {
    hooks = new GateHooks("silent", {
      settings: { timeoutSeconds: 0.1, pollSeconds: 0.05, settleSeconds: 0 },
      controlPlanes: () => [],
      authorities: pulumi.secret(new Promise<Authorities>(() => undefined)),
    });
    await expect(run("cp-0", "bootstrap")).resolves.toContain("not available after 0.1 s");
  });
});

describe("ChangeLock", () => {
  it("fails a waiting change if the running one does not end", async () => {
    const lock = new ChangeLock(0.05);
    await lock.acquire("a", "cp-0", () => undefined);
    await expect(lock.acquire("b", "cp-1", () => undefined)).rejects.toThrow(
      "the change of cp-0 has not ended within 0.05 s",
    );
  });
});
