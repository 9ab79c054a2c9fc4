import { X509Certificate } from "node:crypto";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parse } from "yaml";
import { bridgeWithPartialTimeouts, talosBridgeSetting } from "../../../simulation/plugins/bridge";
import { Inventory } from "../../../simulation/plugins/inventory";
import { IncompleteError, Lifecycle } from "../../../simulation/plugins/lifecycle";
import { talos } from "../../../simulation/plugins/providers/talos";
import { type Properties, secretTexts } from "../../../simulation/plugins/values";
import { changeSetting } from "../../../simulation/settings";
import { recordsOf } from "../../../simulation/talos/records";
import { type Authority, newAuthority, TalosWorld } from "../../../tests/simulation/talosWorld";
import { awaitApi } from "../../plugins/awaitApi";
import { identityOf } from "../../supervisor/processIdentity";
import type { LabStatus } from "../../supervisor/status";

const target = (type: string) => ({ type: `talos:${type}`, name: "res" });
const configurationApply = target("machine/configurationApply:ConfigurationApply");
const bootstrapType = target("machine/bootstrap:Bootstrap");

let authority: Authority;
let world: TalosWorld;
let lifecycle: Lifecycle;
let run: AbortController;
let inputs: Properties;

beforeAll(async () => {
  authority = await newAuthority();
});
beforeEach(() => {
  run = new AbortController();
  world = new TalosWorld(authority, "vps0");
  const provider = talos(world.store, { vendors: world.vendors, awaitApi });
  lifecycle = new Lifecycle(provider, new Inventory(world.store, "talos"), run.signal);
  const { node } = world.target("vps0");
  inputs = { node, endpoint: node, clientConfiguration: { ...authority.client } };
});
afterEach(() => {
  jest.restoreAllMocks();
  world.dispose();
});

const apply = (configPatches: readonly string[] = []) => {
  const machineConfigurationInput = authority.configurations.get("vps0") ?? "";
  const configuration = { ...inputs, machineConfigurationInput, configPatches };
  return lifecycle.create(configurationApply, configuration);
};
const bootstrap = () => lifecycle.create(bootstrapType, inputs);

describe("a machine configuration", () => {
  it("is applied with its patches, and stays secret in the state", async () => {
    const { outputs } = await apply(["machine: {nodeLabels: {shelf: top}}"]);
    expect(secretTexts(outputs["machineConfiguration"] ?? null)).toHaveLength(1);
    const [[, record] = []] = recordsOf(world.store).machines.entries();
    expect(record?.running).toMatchObject({ hostname: "talos-vps-cp-0", labels: { shelf: "top" } });
  });

  it("fails with the error message of the machine or of talosctl", async () => {
    await expect(apply(["machine: {typo: 1}"])).rejects.toThrow(
      /^Error applying config patches: .*unknown keys found during decoding/s,
    );
    world.power("vps0", false);
    await expect(apply()).rejects.toThrow(
      /^Error applying configuration: rpc error: .*i\/o timeout/,
    );
  });

  it("is retried until the machine responds or the run is cancelled", async () => {
    // With a stopped clock, only a response or the cancellation ends the retries.
    jest.spyOn(performance, "now").mockReturnValue(0);
    world.power("vps0", false);
    const applied = apply();
    await sleep(300);
    world.power("vps0", true);
    await applied;
    world.power("vps0", false);
    const cancelled = apply();
    run.abort();
    await expect(cancelled).rejects.toThrow("Error applying configuration: rpc error");
  });
});

describe("the bridge of the pinned plugin", () => {
  const partial = { create: "10m", update: "10m" };
  const failure = "recovered raw state does not byte-for-byte match the original raw state";
  const machine = () => recordsOf(world.store).machines.entries()[0]?.[1];

  it("fails for a partial timeouts after the node took its config, and the next run continues", async () => {
    const plain = inputs;
    inputs = { ...plain, timeouts: partial };
    await expect(apply()).rejects.toThrow(failure);
    expect(machine()?.running).toMatchObject({ hostname: "talos-vps-cp-0" });
    inputs = plain;
    await apply();
    await bootstrap();
  });

  it("stores a complete timeouts, and fails an update to a partial one", async () => {
    inputs = { ...inputs, timeouts: { ...partial, delete: "10m" } };
    const created = { ...configurationApply, ...(await apply()) };
    const news = { ...created.inputs, timeouts: partial };
    await expect(lifecycle.update(created, created, news)).rejects.toThrow(failure);
  });

  it("cannot refresh what a later bridge stored, but removes it without a change of the node", async () => {
    const pinned = lifecycle;
    changeSetting(world.store, talosBridgeSetting, bridgeWithPartialTimeouts);
    const later = talos(world.store, { vendors: world.vendors });
    lifecycle = new Lifecycle(later, new Inventory(world.store, "talos"));
    inputs = { ...inputs, timeouts: partial };
    const created = { ...configurationApply, ...(await apply()) };
    await expect(pinned.read(created, created)).rejects.toThrow(failure);
    const before = machine();
    const { timeouts: _removed, ...news } = created.inputs;
    expect(await pinned.update(created, created, news)).not.toHaveProperty("timeouts");
    expect(machine()).toEqual(before);
  });
});

describe("a bootstrap", () => {
  beforeEach(() => apply());

  const report = (phase: LabStatus["phase"], isOpen: boolean, problem?: string): void => {
    const supervisor = identityOf(process.pid);
    if (supervisor === undefined) throw new Error("this process has no identity");
    const status: LabStatus = {
      supervisor,
      phase,
      timingProfile: "fast",
      timing: {},
      processes: [],
      forwarders: [{ address: "127.20.0.1", isOpen, ...(problem !== undefined && { problem }) }],
      nodes: { known: 0, alive: 0 },
      problems: phase === "failed" ? ["etcd died too often"] : [],
    };
    writeFileSync(path.join(world.store.directory, "status.json"), JSON.stringify(status));
  };

  it("succeeds only once, and cannot be imported", async () => {
    const imported = { ...bootstrapType, id: "machine_bootstrap" };
    await bootstrap();
    await expect(bootstrap()).rejects.toThrow(
      "Error bootstrapping node: rpc error: code = Already",
    );
    const found = await lifecycle.read(imported);
    expect(() => lifecycle.checkFailures(imported, found?.inputs ?? inputs)).toThrow(
      "Exactly one of",
    );
  });

  it("waits for the Kubernetes API if a supervisor starts it", async () => {
    report("starting", false);
    let isDone = false;
    const bootstrapped = bootstrap().then(() => (isDone = true));
    await sleep(500);
    expect(isDone).toBe(false);
    report("ready", true);
    await bootstrapped;
  });

  it.each([
    ["failed", undefined, "phase 'failed'; etcd died too often"],
    ["ready", "127.20.0.1:6443 is taken by pid 7 (nginx)", "is taken by pid 7 (nginx)"],
  ] as const)(
    "is kept in the state if the API is unavailable (%s), and the next run only waits for the API",
    async (...row) => {
      const [phase, problem, reason] = row;
      report(phase, false, problem);
      const failure = await bootstrap().catch((error: unknown) => error);
      if (!(failure instanceof IncompleteError)) throw failure;
      expect(failure.message).toContain(reason);
      report("ready", true);
      const { item } = failure;
      const again = await lifecycle.update({ ...bootstrapType, id: item.id }, item, item.inputs);
      expect(again).toMatchObject({ endpoint: "127.20.0.1" });
    },
  );

  it("is kept in the state when the run is cancelled", async () => {
    report("starting", false);
    const failure = bootstrap().catch((error: unknown) => error);
    await sleep(300);
    run.abort();
    expect(await failure).toBeInstanceOf(IncompleteError);
  });

  it("lets the program create a kubeconfig whose certificate is signed by the cluster's CA", async () => {
    await bootstrap();
    const { outputs } = await lifecycle.create(target("cluster/kubeconfig:Kubeconfig"), inputs);
    const { clusters, users } = parse(secretTexts(outputs["kubeconfigRaw"] ?? null).join("")) as {
      readonly clusters: readonly [{ readonly cluster: Readonly<Record<string, string>> }];
      readonly users: readonly [{ readonly user: Readonly<Record<string, string>> }];
    };
    const certificate = (data = ""): X509Certificate =>
      new X509Certificate(Buffer.from(data, "base64"));
    const admin = certificate(users[0].user["client-certificate-data"]);
    const issuer = certificate(clusters[0].cluster["certificate-authority-data"]);
    expect(admin.subject).toContain("O=system:masters");
    expect(admin.verify(issuer.publicKey)).toBe(true);
  });
});
