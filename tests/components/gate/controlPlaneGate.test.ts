import type { ApiServerStatus } from "../../../components/talosNode/gate/apiServer";
import type { ControlPlane, StatusClients } from "../../../components/talosNode/gate/clusterStatus";
import { awaitControlPlanes } from "../../../components/talosNode/gate/controlPlaneGate";
import type { EtcdMembersResult } from "../../../components/talosNode/gate/etcdMembers";
import type { GatePhase, GateRequest } from "../../../components/talosNode/gate/gateRequest";
import { isNewCluster } from "../../../components/talosNode/gate/newCluster";
import { hangSeconds } from "../../support/hang";

const controlPlanes: readonly ControlPlane[] = ["a", "b", "c"].map((name, index) => ({
  name,
  address: `192.0.2.${String(index)}`,
}));
const otherAddress = "192.0.2.9";
const credentials = { authorityPem: "", certificatePem: "", privateKeyPem: "" };
const nameOf = (address: string): string =>
  controlPlanes.find((one) => one.address === address)?.name ?? "other";

interface Condition {
  /** Control planes whose API server is ready. */
  readonly ready: readonly string[];
  /** Voting etcd members, as each ready control plane reports them. */
  readonly members?: readonly string[];
}

/** Clients of a cluster whose ready control planes all report the same members. */
const cluster = ({ ready, members = ["a", "b", "c"] }: Condition): StatusClients => ({
  kubernetes: credentials,
  talos: credentials,
  probeApiServer: (address) =>
    Promise.resolve<ApiServerStatus>(
      ready.includes(nameOf(address))
        ? { ready: true, detail: "ready" }
        : { ready: false, detail: "connect ECONNREFUSED" },
    ),
  listEtcdMembers: (address) =>
    Promise.resolve<EtcdMembersResult>(
      ready.includes(nameOf(address))
        ? {
            kind: "members",
            members: members.map((name) => ({
              id: `${name}${name}`,
              name,
              address: controlPlanes.find((one) => one.name === name)?.address ?? otherAddress,
            })),
          }
        : { kind: "unreachable", detail: "no connection" },
    ),
});

const request = (overrides: Partial<GateRequest>): GateRequest => ({
  controlPlanes: () => controlPlanes,
  nodeName: "b",
  phase: "after-change",
  mustStayReady: false,
  clients: cluster({ ready: ["a", "b", "c"] }),
  timeoutSeconds: 0.05,
  pollSeconds: 0.01,
  settleSeconds: 0,
  updateCommand: (name) => `update ${name}`,
  log: () => undefined,
  ...overrides,
});

const isOpen = async (overrides: Partial<GateRequest>): Promise<boolean> =>
  awaitControlPlanes(request(overrides)).then(
    () => true,
    () => false,
  );

const gateErrorOf = async (overrides: Partial<GateRequest>): Promise<string> =>
  awaitControlPlanes(request(overrides)).then(
    () => "open",
    (error: unknown) => (error as Error).message,
  );

describe("the gate of a control plane", () => {
  it.each<Condition & { condition: string; phase: GatePhase; nodeName?: string; open: boolean }>([
    { condition: "all are ready", phase: "before-change", ready: ["a", "b", "c"], open: true },
    {
      condition: "only the changed one is down",
      phase: "before-change",
      ready: ["a", "c"],
      open: true,
    },
    {
      condition: "another member is down",
      phase: "before-change",
      ready: ["b", "c"],
      open: false,
    },
    {
      condition: "the one that is down has not joined",
      phase: "before-change",
      ready: ["a", "b"],
      members: ["a", "b"],
      open: true,
    },
    {
      condition: "a member outside the stack file is down",
      phase: "before-change",
      ready: ["a", "b", "c"],
      members: ["a", "b", "c", "old"],
      open: false,
    },
    {
      condition: "a member outside the stack file is ready",
      phase: "before-change",
      ready: ["a", "b", "c", "other"],
      members: ["a", "b", "c", "other"],
      open: true,
    },
    { condition: "no control plane responds", phase: "before-change", ready: [], open: false },
    { condition: "all are ready", phase: "after-change", ready: ["a", "b", "c"], open: true },
    {
      condition: "the changed one is down",
      phase: "after-change",
      ready: ["a", "c"],
      open: false,
    },
    {
      condition: "another member went down",
      phase: "after-change",
      ready: ["a", "b"],
      open: false,
    },
    { condition: "no control plane responds", phase: "after-change", ready: [], open: false },
    {
      condition: "the earlier ones are ready",
      phase: "before-join",
      ready: ["a"],
      members: ["a"],
      open: true,
    },
    {
      condition: "the earlier one is down and not a member",
      phase: "before-join",
      ready: ["c"],
      members: ["c"],
      open: false,
    },
    {
      condition: "a later one is a member and down",
      phase: "before-join",
      ready: ["a"],
      members: ["a", "c"],
      open: false,
    },
    {
      condition: "its old member is still in etcd and down",
      phase: "before-join",
      ready: ["a", "c"],
      open: true,
    },
    {
      condition: "it is a ready member after a failed run",
      phase: "before-join",
      ready: ["a", "b"],
      members: ["a", "b"],
      open: true,
    },
    { condition: "no control plane responds", phase: "before-join", ready: [], open: false },
    {
      condition: "it and the earlier ones are ready",
      phase: "after-join",
      ready: ["a", "b"],
      members: ["a", "b"],
      open: true,
    },
    {
      condition: "it is not ready",
      phase: "after-join",
      ready: ["a"],
      members: ["a"],
      open: false,
    },
    {
      condition: "only the bootstrapped one is ready",
      phase: "bootstrap",
      ready: ["b"],
      open: true,
    },
    { condition: "only another one is ready", phase: "bootstrap", ready: ["a"], open: false },
  ])("opens $phase if $condition: $open", async ({ phase, open, ...condition }) => {
    await expect(isOpen({ phase, clients: cluster(condition) })).resolves.toBe(open);
  });

  it("stays closed while etcd's member list is unknown, even if all API servers are ready", async () => {
    const silent = (): Promise<EtcdMembersResult> =>
      Promise.resolve({ kind: "etcd unavailable", detail: "etcdserver: no leader" });
    const clients = { ...cluster({ ready: ["a", "b", "c"] }), listEtcdMembers: silent };
    await expect(gateErrorOf({ phase: "before-change", clients })).resolves.toContain(
      "etcd members unknown (a: etcdserver: no leader; b: etcdserver: no leader",
    );
  });

  it("stays closed while control planes report different etcd members", async () => {
    const clients: StatusClients = {
      ...cluster({ ready: ["a", "b", "c"] }),
      listEtcdMembers: (address, credentials) =>
        cluster({
          ready: ["a", "b", "c"],
          members: nameOf(address) === "b" ? ["b"] : ["a", "c"],
        }).listEtcdMembers(address, credentials),
    };
    await expect(gateErrorOf({ phase: "before-change", clients })).resolves.toContain(
      "etcd members unknown (a reports aa, cc; b reports bb; c reports aa, cc)",
    );
  });

  it("queries a member at the address that etcd knows while the stack file has a new one", async () => {
    const moved = controlPlanes.map((one) =>
      one.name === "c" ? { ...one, address: "192.0.2.77" } : one,
    );
    const clients: StatusClients = {
      ...cluster({ ready: ["a", "b", "c"] }),
      probeApiServer: (address, credentials) =>
        address === "192.0.2.77"
          ? Promise.resolve({ ready: false, detail: "connect EHOSTUNREACH" })
          : cluster({ ready: ["a", "b", "c"] }).probeApiServer(address, credentials),
      listEtcdMembers: (address, credentials) =>
        address === "192.0.2.77"
          ? Promise.resolve({ kind: "unreachable", detail: "no connection" })
          : cluster({ ready: ["a", "b", "c"] }).listEtcdMembers(address, credentials),
    };
    const moving = { phase: "before-change" as const, nodeName: "a", controlPlanes: () => moved };
    await expect(isOpen({ ...moving, clients })).resolves.toBe(true);
    const both = await gateErrorOf({
      ...moving,
      clients: {
        ...clients,
        probeApiServer: () => Promise.resolve({ ready: false, detail: "down" }),
      },
    });
    expect(both).toContain("c (192.0.2.2): down; down at 192.0.2.77");
  });

  it("reports control planes that are not etcd members", async () => {
    const lines: string[] = [];
    const clients = cluster({ ready: ["a", "b", "c"], members: ["a", "b"] });
    const log = (line: string): void => void lines.push(line);
    await awaitControlPlanes(request({ phase: "before-change", clients, log }));
    expect(lines).toContain("c: in the stack file, but not a voting etcd member");
  });

  it("opens when the cluster becomes ready during the wait", async () => {
    let queries = 0;
    const clients: StatusClients = {
      ...cluster({ ready: ["a", "b", "c"] }),
      probeApiServer: (address, credentials) => {
        const isDown = nameOf(address) === "c" && queries++ < 3;
        return cluster({ ready: isDown ? [] : ["a", "b", "c"] }).probeApiServer(
          address,
          credentials,
        );
      },
    };
    await expect(isOpen({ clients, timeoutSeconds: hangSeconds })).resolves.toBe(true);
    expect(queries).toBe(4);
  });

  it("uses an address that becomes known during the wait", async () => {
    let queries = 0;
    const joining: Partial<GateRequest> = {
      phase: "after-join",
      nodeName: "c",
      clients: cluster({ ready: ["a", "b", "c"], members: ["a", "b"] }),
      controlPlanes: () =>
        controlPlanes.map((one) => ({
          ...one,
          address: one.name === "c" && queries++ < 3 ? undefined : one.address,
        })),
    };
    await expect(isOpen({ ...joining, timeoutSeconds: hangSeconds })).resolves.toBe(true);
    expect(queries).toBe(4);
  });

  it.each([
    { mustStayReady: true, open: false },
    { mustStayReady: false, open: true },
  ])(
    "opens for a node that reboots within settleSeconds: $open, if mustStayReady is $mustStayReady",
    async ({ mustStayReady, open }) => {
      let queries = 0;
      const rebooting: StatusClients = {
        ...cluster({ ready: ["a", "b", "c"] }),
        probeApiServer: (address, credentials) => {
          const isDown = nameOf(address) === "b" && queries++ >= 2;
          return cluster({ ready: isDown ? [] : ["a", "b", "c"] }).probeApiServer(
            address,
            credentials,
          );
        },
      };
      const settling = { mustStayReady, settleSeconds: hangSeconds, timeoutSeconds: 0.1 };
      await expect(isOpen({ clients: rebooting, ...settling })).resolves.toBe(open);
    },
  );

  it("logs that it has opened", async () => {
    const lines: string[] = [];
    await awaitControlPlanes(request({ log: (line) => lines.push(line) }));
    expect(lines).toEqual(["b: control planes ready, 0 s (after-change)"]);
  });
});

describe("the error of a gate", () => {
  it("contains the control planes that are not ready, their errors and the fixes", async () => {
    const clients = cluster({ ready: ["a", "b"] });
    await expect(gateErrorOf({ phase: "before-change", nodeName: "a", clients })).resolves.toBe(
      "a: control planes not ready (before-change) within 0.05 s: " +
        "c (192.0.2.2): connect ECONNREFUSED. It was not changed. " +
        "Fix: check 'talosctl -n 192.0.2.2 service etcd', that this machine reaches ports 6443 and 50000 " +
        "of each control plane. " +
        "If wrong settings broke a node, correct them and update that node alone: update c. " +
        "If a machine is lost, remove its etcd member: " +
        "c: 'talosctl -n <a ready control plane> etcd remove-member cc'. " +
        "Then run 'hybrid up' again.",
    );
  });

  it.each<{ phase: GatePhase; consequence: string }>([
    { phase: "bootstrap", consequence: "no other control plane was configured" },
    { phase: "before-join", consequence: "It was not configured" },
    { phase: "after-join", consequence: "'hybrid up' does not configure it again" },
    { phase: "before-change", consequence: "It was not changed" },
    { phase: "after-change", consequence: "'hybrid up' does not repeat the change" },
  ])("contains the state of the control plane $phase", async ({ phase, consequence }) => {
    const clients = cluster({ ready: [] });
    await expect(gateErrorOf({ phase, clients })).resolves.toContain(consequence);
  });

  it.each<{ phase: GatePhase; members: string[]; warns: boolean }>([
    { phase: "after-join", members: ["a", "b"], warns: true },
    // `hybrid replace-node` waits for its new node in this phase.
    { phase: "after-change", members: ["a", "b"], warns: true },
    { phase: "after-change", members: ["a", "b", "c"], warns: false },
    { phase: "bootstrap", members: ["a", "b"], warns: false },
  ])(
    "names the discovery service and forbids a bootstrap $phase with the members $members: $warns",
    async ({ phase, members, warns }) => {
      const clients = cluster({ ready: ["a", "b"], members });
      const message = await gateErrorOf({ phase, nodeName: "c", clients });
      expect(/c reaches the discovery service.*Never run 'talosctl bootstrap'/.test(message)).toBe(
        warns,
      );
    },
  );

  it("has no update command for a member outside the stack file", async () => {
    const clients = cluster({ ready: ["a", "b", "c"], members: ["a", "b", "c", "old"] });
    const message = await gateErrorOf({ phase: "before-change", clients });
    expect(message).toContain("old (192.0.2.9): connect ECONNREFUSED");
    expect(message).not.toContain("update that node alone");
    expect(message).toContain("remove-member oldold");
  });

  it("does not remove the etcd member of a node that responds", async () => {
    const clients: StatusClients = {
      ...cluster({ ready: ["a", "b"] }),
      listEtcdMembers: (address, credentials) =>
        nameOf(address) === "c"
          ? Promise.resolve({ kind: "etcd unavailable", detail: "etcdserver: no leader" })
          : cluster({ ready: ["a", "b"] }).listEtcdMembers(address, credentials),
    };
    const message = await gateErrorOf({ phase: "before-change", nodeName: "a", clients });
    expect(message).toContain("c (192.0.2.2): connect ECONNREFUSED");
    expect(message).not.toContain("remove-member");
  });

  it("reports a lost quorum if nodes respond and their etcd does not", async () => {
    const silent = (): Promise<EtcdMembersResult> =>
      Promise.resolve({ kind: "etcd unavailable", detail: "etcdserver: no leader" });
    const clients = { ...cluster({ ready: [] }), listEtcdMembers: silent };
    await expect(gateErrorOf({ phase: "before-change", clients })).resolves.toContain(
      "etcd has no quorum: start the other control planes first; see 'talosctl -n 192.0.2.0 etcd status'",
    );
  });

  it("explains why a control plane has no address", async () => {
    const members = (): readonly ControlPlane[] => [
      { name: "a", address: undefined },
      ...controlPlanes.slice(1),
    ];
    const clients = cluster({ ready: ["b", "c"], members: ["b", "c"] });
    const message = await gateErrorOf({ phase: "before-join", controlPlanes: members, clients });
    expect(message).toContain("a (no address): has no address yet; with --target");
    expect(message).not.toContain("talosctl -n undefined");
  });
});

describe("isNewCluster", () => {
  const silent: StatusClients = cluster({ ready: [] });
  const responding = (
    answers: Readonly<Record<string, "etcd unavailable" | "foreign machine">>,
  ): StatusClients => ({
    ...silent,
    listEtcdMembers: (address) =>
      Promise.resolve<EtcdMembersResult>({
        kind: answers[nameOf(address)] ?? "unreachable",
        detail: "",
      }),
  });

  it.each<{
    condition: string;
    phase: GatePhase;
    nodeName?: string;
    clients: StatusClients;
    is: boolean;
  }>([
    { condition: "no control plane responds", phase: "before-join", clients: silent, is: true },
    {
      condition: "no control plane responds, but it is not the first",
      phase: "before-join",
      nodeName: "b",
      clients: silent,
      is: false,
    },
    {
      condition: "another one is ready",
      phase: "before-join",
      clients: cluster({ ready: ["c"] }),
      is: false,
    },
    {
      condition: "the first one is ready",
      phase: "before-join",
      clients: cluster({ ready: ["a"] }),
      is: false,
    },
    {
      condition: "another one is a node without etcd",
      phase: "before-join",
      clients: responding({ c: "etcd unavailable" }),
      is: false,
    },
    {
      condition: "only the first one is a node, configured by a failed run",
      phase: "before-join",
      clients: responding({ a: "etcd unavailable" }),
      is: true,
    },
    {
      condition: "only the first one is a node, configured by a failed run",
      phase: "before-change",
      clients: responding({ a: "etcd unavailable" }),
      is: true,
    },
    {
      condition: "its machine is in maintenance mode",
      phase: "before-change",
      clients: responding({ a: "foreign machine" }),
      is: true,
    },
    { condition: "no control plane responds", phase: "before-change", clients: silent, is: false },
    {
      condition: "two nodes respond without etcd",
      phase: "before-change",
      clients: responding({ a: "etcd unavailable", b: "etcd unavailable" }),
      is: false,
    },
  ])("is $is $phase if $condition", async ({ clients, phase, nodeName = "a", is }) => {
    await expect(isNewCluster(request({ clients, phase, nodeName }))).resolves.toBe(is);
  });

  it("is false if a control plane responds to a later query", async () => {
    let queries = 0;
    const clients: StatusClients = {
      ...silent,
      probeApiServer: (address, credentials) =>
        cluster({ ready: queries++ < 3 ? [] : ["a", "b", "c"] }).probeApiServer(
          address,
          credentials,
        ),
    };
    const phase = "before-join";
    await expect(isNewCluster(request({ clients, phase, nodeName: "a" }))).resolves.toBe(false);
  });
});
