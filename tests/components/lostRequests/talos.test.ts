import * as pulumi from "@pulumi/pulumi";
import * as apiServer from "../../../components/talosNode/gate/apiServer";
import {
  type EtcdMembersResult,
  listEtcdMembers,
} from "../../../components/talosNode/gate/etcdMembers";
import { GateHooks } from "../../../components/talosNode/gate/gateHooks";
import {
  hasEtcdData,
  listResources,
  machineStage,
} from "../../../components/talosNode/gate/machineState";
import { LostCallError } from "../../../components/talosNode/gate/talosApi";
import {
  type Hardware,
  readHardware,
  wipe,
} from "../../../components/talosNode/machines/own/hardware";
import { planInstallation } from "../../../components/talosNode/machines/own/installation";
import {
  awaitInstallation,
  prepareMachine,
} from "../../../components/talosNode/machines/own/ownMachine";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { MachineNode } from "../../../config/model/nodes/topology";
import { after, expectToSurvive, type Network, now } from "./network";

jest.mock("node:timers/promises", () => ({
  setTimeout: jest.requireActual<typeof import("./network")>("./network").sleep,
}));
jest.mock("../../../components/shared/run/hooks", () => ({
  resourceHook: (_name: string, callback: unknown) => ({ callback }),
  errorHook: () => ({}),
  report: () => undefined,
}));
jest.mock("../../../components/shared/certificates/clientCertificate");
jest.mock("../../../components/talosNode/gate/apiServer");
jest.mock("../../../components/talosNode/gate/etcdMembers");
jest.mock("../../../components/talosNode/gate/machineState");
jest.mock("../../../components/talosNode/machines/own/hardware");
jest.mock("../../../components/talosNode/machines/own/installation");

const lose = (): never => {
  throw new LostCallError("no response within 5 s");
};

describe("the gate, after the loss of any one request,", () => {
  type State = "ready" | "off" | "without etcd" | "maintenance";
  const unreachable: EtcdMembersResult = { kind: "unreachable", detail: "no response" };

  /** Nodes whose address is their name. Those named `cp-…` are control planes. */
  function gateOf(network: Network, states: Record<string, State>): GateHooks {
    const names = Object.keys(states).filter((name) => name.startsWith("cp-"));
    const members = names
      .filter((name) => states[name] !== "maintenance")
      .map((name) => ({ id: name, name, address: name }));
    const results: Record<State, EtcdMembersResult> = {
      ready: { kind: "members", members },
      off: unreachable,
      "without etcd": { kind: "etcd unavailable", detail: "" },
      maintenance: { kind: "foreign machine", detail: "" },
    };
    jest.mocked(listEtcdMembers).mockImplementation((address) =>
      network.send(
        () => results[states[address as string] ?? "off"],
        () => unreachable,
      ),
    );
    jest.mocked(hasEtcdData).mockImplementation(() =>
      network.send<boolean | undefined>(
        () => false,
        () => undefined,
      ),
    );
    jest.mocked(apiServer.probeApiServer).mockImplementation((address) =>
      network.send(
        () => ({ ready: states[address] === "ready", detail: "" }),
        () => ({ ready: false, detail: "no response" }),
      ),
    );
    const node = { status: { conditions: [{ type: "Ready", status: "True" }] } };
    jest
      .mocked(apiServer.get)
      .mockImplementation(() =>
        network.send(() => ({ status: 200, body: JSON.stringify(node) }), lose),
      );
    return new GateHooks("test", {
      settings: { timeoutSeconds: 60, pollSeconds: 2, settleSeconds: 4 },
      controlPlanes: () => names.map((name) => ({ name, address: pulumi.output(name) })),
      authorities: pulumi.output({} as never),
    });
  }

  async function run(hooks: readonly unknown[] = []): Promise<void> {
    const urn = `urn:pulumi:test::p::t:TalosNode$${resourceType.server}::node`;
    for (const hook of hooks as readonly pulumi.ResourceHook[])
      await hook.callback({ urn } as pulumi.ResourceHookArgs);
  }

  /** Changes a node, which is off for ten seconds. @returns its state when the last hook ends */
  async function reboot(
    hooks: pulumi.ResourceHookBinding,
    states: Record<string, State>,
    name: string,
  ): Promise<() => unknown> {
    await run(hooks.beforeUpdate);
    states[name] = "off";
    after(10, () => (states[name] = "ready"));
    await run(hooks.afterUpdate);
    const state = states[name];
    return () => state;
  }

  it("waits for a changed control plane", () =>
    expectToSurvive((network) => {
      const states = { "cp-0": "ready", "cp-1": "ready", "cp-2": "ready" } as const;
      return reboot(gateOf(network, states).configuration("cp-0"), states, "cp-0");
    }, "ready"));

  it("waits for a changed worker", () =>
    expectToSurvive((network) => {
      const states = { "cp-0": "ready", worker: "ready" } as const;
      const hooks = gateOf(network, states).worker("worker", "machine", () =>
        pulumi.output("worker"),
      );
      return reboot(hooks, states, "worker");
    }, "ready"));

  it.each<[string, string, Record<string, State>]>([
    ["the first control plane, whose etcd never started", "cp-0", { "cp-0": "without etcd" }],
    ["a machine without a machine config", "cp-1", { "cp-0": "ready", "cp-1": "maintenance" }],
  ])("does not wait for %s", (_, name, states) =>
    expectToSurvive(async (network) => {
      const hooks = gateOf(network, states).machine(name);
      await run(hooks.beforeUpdate);
      await run(hooks.afterUpdate);
      return () => "open";
    }, "open"),
  );

  it("permits the first bootstrap, and waits for it", () =>
    expectToSurvive(async (network) => {
      const states: Record<string, State> = { "cp-0": "without etcd", "cp-1": "maintenance" };
      const hooks = gateOf(network, states).bootstrap("cp-0");
      await run(hooks.beforeCreate);
      after(10, () => (states["cp-0"] = "ready"));
      await run(hooks.afterCreate);
      const state = states["cp-0"];
      return () => state;
    }, "ready"));

  it("rejects a second bootstrap", () =>
    expectToSurvive(async (network) => {
      const states = { "cp-0": "without etcd", "cp-1": "ready" } as const;
      await run(gateOf(network, states).bootstrap("cp-0").beforeCreate);
      return () => "open";
    }, expect.stringContaining("this cluster was bootstrapped before")));
});

describe("an existing machine, after the loss of any one request,", () => {
  const node = { name: "nuc", address: "nuc" } as MachineNode;
  const credentials = { authorityPem: "", certificatePem: "", privateKeyPem: "" };

  it("is wiped, and not again after the wipe was executed", () =>
    expectToSurvive(
      async (network) => {
        let devices = ["sda"];
        let wipesOfEmptyDisk = 0;
        jest.mocked(readHardware).mockImplementation(() =>
          network.send<Awaited<ReturnType<typeof readHardware>>>(
            () => ({ isNode: false }) as Hardware,
            () => ({ cause: "no Talos answers", fix: "" }),
          ),
        );
        jest
          .mocked(planInstallation)
          .mockImplementation(() => ({ refusals: [], wiped: devices }) as never);
        jest.mocked(wipe).mockImplementation(() => {
          if (devices.length === 0) wipesOfEmptyDisk += 1;
          return network.send(() => void (devices = []), lose);
        });
        await prepareMachine(node, credentials);
        const state = { devices, wipesOfEmptyDisk };
        return () => state;
      },
      { devices: [], wipesOfEmptyDisk: 0 },
    ));

  it("is awaited until it runs from its disk", () =>
    expectToSurvive(async (network) => {
      jest
        .mocked(listResources)
        .mockImplementation(() => network.send(() => (now() < 3 ? [] : [{}]), lose));
      jest
        .mocked(machineStage)
        .mockImplementation(() => network.send(() => (now() < 6 ? "installing" : "booting"), lose));
      await awaitInstallation(node, credentials);
      const hasBooted = now() >= 6;
      return () => hasBooted;
    }, true));
});
