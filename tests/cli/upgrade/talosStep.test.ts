import { Progress } from "../../../cli/base/terminal/progress";
import { upgradeTalos } from "../../../cli/commands/upgrade/talosStep";
import { Journal } from "../../../cli/deploy/nodes/upgradeJournal";
import { ApiError } from "../../../components/shared/kubernetes/connection";
import { closeFakeNodes, controlPlane, FakeNodes } from "../maintenance/fakeNodes";

afterEach(closeFakeNodes);

const [from, to] = ["v1.13.8", "v1.13.9"];

/** The actions of a step on a node in some state. With `changes: "schematic"`, the versions stand for schematics. */
async function actionsOn(
  { version = from, installed = from, bootId = "", changes = "version", ...machine },
  fake?: FakeNodes,
): Promise<string> {
  fake ??= await FakeNodes.start({ cluster: { gate: { timeoutSeconds: 10 } } });
  const { name } = controlPlane;
  const { schematic } = fake.machine(name).running;
  const isSchematic = changes === "schematic";
  const imageOf = (one: string) =>
    isSchematic
      ? { version: to, schematic: one === to ? schematic : one }
      : { version: one, schematic };
  const images = { running: imageOf(version), installed: imageOf(installed) };
  Object.assign(fake.machine(name), images, machine);
  fake.report(name);
  fake.cluster.set("/api/v1/namespaces/kube-system/configmaps/hybrid-upgrade", {
    data: { progress: JSON.stringify({ bootId }) },
  });
  const { actions } = fake;
  const write = (text: string) => text.includes("control planes ready") && actions.push("gate");
  const context = await fake.open({ progress: new Progress({ screen: { write } }) });
  const change = isSchematic ? { from: to, to, schematic: { from, to: schematic } } : { from, to };
  const step = { part: "talos", node: name, held: {}, ...change } as const;
  const journal = await Journal.read(context.cluster);
  await upgradeTalos(
    context,
    journal,
    { ...controlPlane, address: fake.machine(name).address },
    step,
  );
  return actions.join(" ");
}

it.each([
  ["is unchanged", {}, "drain gate record upgrade drain gate reboot gate uncordon"],
  ["has the image installed", { bootId: "1", installed: to }, "drain gate reboot gate uncordon"],
  [
    "has an aborted installation",
    { bootId: "1" },
    "drain gate reboot drain gate record upgrade drain gate reboot gate uncordon",
  ],
  ["has booted the image", { bootId: "0", version: to }, "gate uncordon"],
  ["was rolled back", { bootId: "0" }, "drain gate record upgrade drain gate reboot gate uncordon"],
])("upgrades a node that %s", async (_, state, actions) => {
  expect(await actionsOn(state)).toBe(actions);
  expect(await actionsOn({ ...state, changes: "schematic" })).toBe(actions);
});

it("does not drain the only node", async () => {
  const fake = await FakeNodes.start({ sites: { home: undefined } }, [controlPlane]);
  expect(await actionsOn({}, fake)).toBe("gate record upgrade gate reboot gate uncordon");
});

it("upgrades a node that runs Talos 1.12", async () => {
  expect(await actionsOn({ version: "v1.12.6" })).toBe("drain gate record upgrade gate uncordon");
});

it.each([401, 403, 500])(
  "outlasts the status %d of an API server that has just started",
  async (status) => {
    const fake = await FakeNodes.start();
    let refusals = 3;
    fake.cluster.answer = ({ method, path }) => {
      if (method !== "GET" || !path.endsWith("/nodes/cp") || refusals-- <= 0) return undefined;
      throw new ApiError(status, "", "not yet");
    };
    expect(await actionsOn({}, fake)).toMatch(/reboot gate uncordon$/);
    expect(refusals).toBeLessThan(0);
  },
);

it("stops at a node that boots the old schematic again", async () => {
  await expect(actionsOn({ fallsBack: true, changes: "schematic" })).rejects.toThrow(
    `with the schematic ${from} again`,
  );
});

it("does not take the status before the reboot for that of the new schematic", async () => {
  await expect(actionsOn({ changes: "schematic", hasOldStatus: true })).rejects.toThrow(
    "it is not ready",
  );
});

it("stops at a node that boots the old version again", async () => {
  await expect(actionsOn({ fallsBack: true })).rejects.toThrow("has booted v1.13.8 again");
});

it("stops at a ready node whose boot waits for a service", async () => {
  await expect(actionsOn({ stage: "booting" })).rejects.toThrow("Talos is in the stage 'booting'");
});
