import { setTimeout as sleep } from "node:timers/promises";
import { thisMachine } from "../../../cli/base/machine";
import { removeLostEntries } from "../../../cli/commands/restore/discovery";
import { DiscoveryService } from "../../../cli/stack/cluster/discoveryService";
import { extended } from "../../../cli/stack/context";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { offlineEnvironment } from "../../../simulation/engine/offlineEnvironment";
import { hardware, machineNode } from "../../support/hardware";
import { type CommandResult, fakeMachine, type FakeProgram } from "../../support/runHybrid";
import { settings } from "../../support/settings";
import { FakeDiscovery } from "../maintenance/fakeDiscovery";
import { closeFakeNodes, FakeNodes, pulumiWith, worker } from "../maintenance/fakeNodes";

let fake: FakeNodes;
let service: FakeDiscovery;

const patched = (discovery: object) => ({ talosPatches: { all: [{ cluster: { discovery } }] } });
const at = (endpoint: string) => patched({ registries: { service: { endpoint } } });
const others = { a: "cp", b: "worker-2", c: "" };
const left = (): object => Object.fromEntries(service.entries);
const stopWorker = async (): Promise<void> => fake.machine("worker").talosApi?.close();

function addNewVm(): void {
  const type = resourceType.homeVm;
  const urn = `urn:pulumi:main::hybrid::${resourceType.talosNode}$${type}::worker`;
  fake.resources.push({ urn, type, id: "new" });
  service.entries.set("new", "worker");
}

beforeEach(async () => {
  service = await new FakeDiscovery().start();
  fake = await FakeNodes.start(at(`http://${service.host}/`));
  Object.assign(fake.cluster.secrets, { cluster: service.cluster });
  for (const entry of Object.entries({ ...others, old: "worker" })) service.entries.set(...entry);
});

afterEach(async () => {
  jest.restoreAllMocks();
  service.close();
  await closeFakeNodes();
});

describe("hybrid replace-node", () => {
  let atDeployment: { readonly seconds: number; readonly hasOld: boolean };

  /** @param deploy stands for `pulumi up` */
  function replace(deploy: () => unknown = addNewVm, onPause?: () => void): Promise<CommandResult> {
    let seconds = 0;
    const pulumi: FakeProgram = async (args, options) => {
      if (args[0] === "up") {
        atDeployment = { seconds, hasOld: service.entries.has("old") };
        await deploy();
      }
      return pulumiWith(fake.resources)(args, options);
    };
    return fake.hybrid("replace-node worker --lost --yes", {
      programs: { ...fake.programs, pulumi },
      pauseSeconds: 240,
      onPause: (elapsed) => {
        seconds = elapsed;
        fake.beat();
        onPause?.();
      },
    });
  }

  it("deletes only the entry of a dead machine, before the deployment", async () => {
    await stopWorker();
    const { code, stdout } = await replace();
    expect(stdout).toContain("deleted the old entry of worker");
    expect(atDeployment).toEqual({ seconds: 0, hasOld: false });
    expect([code, left()]).toEqual([0, { ...others, new: "worker" }]);
  });

  it("deletes the entry of a running machine when the new one registers, during the deployment", async () => {
    const { code } = await replace(async () => {
      while (service.requests.length < 8 && service.entries.has("old")) await sleep(5);
      expect(service.entries.has("old")).toBe(true);
      addNewVm();
      while (service.entries.has("old")) await sleep(5);
    });
    expect([code, left()]).toEqual([0, { ...others, new: "worker" }]);
  });

  it("keeps the entry of a running machine whose deletion fails", async () => {
    const { code } = await replace(() => Promise.reject(new Error("locked")));
    expect([code, left()]).toEqual([1, { ...others, old: "worker" }]);
  });

  it("tells the old entry from the new one in a continued run", async () => {
    await replace(() => Promise.reject(new Error("killed")));
    addNewVm();
    const { code } = await replace(() => undefined);
    expect([code, atDeployment.hasOld, left()]).toEqual([0, false, { ...others, new: "worker" }]);
  });

  it.each(["Hello", "AffiliateDelete"])(
    "reports a failed %s, and waits for the expiry",
    async (method) => {
      await stopWorker();
      service.failing = method;
      const { code, stdout } = await replace();
      expect(stdout).toContain(`from the discovery service http://${service.host}/: it is down`);
      expect(stdout).toContain(
        "waiting for the expiry of the old entry, 240 s: at most 27 min left",
      );
      expect([code, atDeployment.seconds]).toEqual([0, 32 * 60]);
    },
  );

  it("keeps a machine that another run has created during the wait", async () => {
    await stopWorker();
    service.failing = "AffiliateDelete";
    const deploy = jest.fn();
    const { code, stderr } = await replace(deploy, () => {
      addNewVm();
      service.failing = "";
    });
    expect(stderr).toContain("was replaced, during the wait");
    expect([code, deploy.mock.calls, left()]).toEqual([1, [], { ...others, new: "worker" }]);
  });

  it.each([
    ["the service is back", () => (service.failing = "")],
    ["the other nodes have dropped the entry", () => delete fake.affiliates?.["old"]],
  ])("stops waiting when %s", async (_, change) => {
    await stopWorker();
    service.failing = "Hello";
    fake.affiliates = { a: { nodename: "cp" }, old: { nodename: "worker" } };
    const { code } = await replace(addNewVm, change);
    expect([code, atDeployment.seconds]).toEqual([0, 240]);
  });
});

describe("a restore", () => {
  it("deletes the entries of the lost nodes without a surviving node", async () => {
    await Promise.all([stopWorker(), fake.machine("cp").talosApi?.close()]);
    await removeLostEntries(await fake.open(), ["cp", "worker"]);
    expect([...service.entries.keys()]).toEqual(["b", "c"]);
  });

  it("keeps the entry of a machine that responds, although the state lacks it", async () => {
    await removeLostEntries(await fake.open(), ["worker"]);
    expect(left()).toEqual({ ...others, old: "worker" });
  });

  it("keeps an entry that appears after a refused deletion", async () => {
    await stopWorker();
    jest.spyOn(DiscoveryService.prototype, "remove").mockImplementationOnce(() => {
      addNewVm();
      return Promise.reject(new Error("refused"));
    });
    await removeLostEntries(await fake.open(), ["worker"]);
    expect(left()).toEqual({ ...others, new: "worker" });
  });

  it("sends nothing for a node that has its new machine, or into another stack", async () => {
    addNewVm();
    for (const lost of [["worker"], []]) await removeLostEntries(await fake.open(), lost);
    expect(service.requests).toEqual([]);
  });

  it.each([false, true])("keeps the entry of an own machine that is a node: %s", async (isNode) => {
    await stopWorker();
    const context = await fake.open({ readHardware: () => Promise.resolve(hardware({ isNode })) });
    const nodes = [{ ...machineNode(), name: "worker" }];
    await removeLostEntries(extended(context, { settings: { ...context.settings, nodes } }), [
      "worker",
    ]);
    expect(service.entries.has("old")).toBe(isNode);
  });

  it("follows a redirect", async () => {
    await stopWorker();
    const target = Object.assign(await new FakeDiscovery().start(), { cluster: service.cluster });
    target.entries.set("old", "worker");
    service.redirect = target.host;
    await removeLostEntries(await fake.open(), ["worker"]);
    target.close();
    expect([service.requests, target.entries.size]).toEqual([["Hello"], 0]);
  });
});

/* These tests send no request. */
describe("the service of a node", () => {
  const own = { cluster: { discoveryEndpoint: "https://own.example.org/" } };
  const endpointOf = (more: object, { mayAskDiscovery } = thisMachine): string | undefined =>
    DiscoveryService.of(
      {
        settings: {
          ...settings(),
          ...more,
          cluster: { ...settings().cluster, ...("cluster" in more && own.cluster) },
        },
        mayAskDiscovery,
      },
      fake.resources,
      worker,
    )?.endpoint;

  it("is that of its machine config", () => {
    jest.replaceProperty(process, "env", {});
    expect(endpointOf({})).toBe("https://discovery.talos.dev/");
    expect(endpointOf(own)).toBe(own.cluster.discoveryEndpoint);
    expect(endpointOf({ ...own, ...at("https://b.example.org/") })).toBe("https://b.example.org/");
    expect(endpointOf(patched({ enabled: false }))).toBeUndefined();
    expect(endpointOf(patched({ registries: { service: { disabled: true } } }))).toBeUndefined();
  });

  it("is never the public one in a test, a lab or a drill", () => {
    expect(endpointOf({}, fakeMachine())).toBeUndefined();
    jest.replaceProperty(process, "env", offlineEnvironment("/", { home: "/", state: "/" }, {}));
    expect([endpointOf({}), endpointOf(own)]).toEqual([undefined, undefined]);
    process.env["HYBRID_REAL_TALOS"] = "true";
    expect([endpointOf({}), endpointOf(own)]).toEqual([undefined, own.cluster.discoveryEndpoint]);
  });
});
