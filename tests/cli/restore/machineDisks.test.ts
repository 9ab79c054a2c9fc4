import { disksOfLiveCluster, disksOfNewCluster } from "../../../cli/commands/restore/disks";
import type { RestoreRun } from "../../../cli/commands/restore/context";
import { askMachines, assumptionNotes } from "../../../cli/commands/restore/ownMachines";
import { stopsDeployment } from "../../../cli/deploy/up/checks";
import type { CheckContext } from "../../../cli/health/checks/check";
import { runChecks } from "../../../cli/health/checks/runChecks";
import { checksFor } from "../../../cli/health/doctor";
import type { Resource } from "../../../cli/stack/state/resources";
import type { MachineAnswer } from "../../../cli/stack/vendors/machines";
import { callTalos } from "../../../components/gate/talosApi";
import type { Disk } from "../../../components/machines/own/hardware";
import { resourceType } from "../../../config/resourceTypes";
import { parseSettings } from "../../../config/stackSettings";
import { exampleText } from "../../support/examples";
import {
  content,
  disk,
  hardware,
  installed,
  machineNode,
  systemDisk,
} from "../../support/hardware";
import { machineSecrets } from "../../support/machineSecrets";

jest.mock("../../../components/gate/talosApi");

const node = machineNode({ dataDisk: { wwid: "eui.data", sizeGiB: 900 } });
const settings = { ...parseSettings(exampleText("machine"), "machine"), nodes: [node] };
const [system, data] = [systemDisk(...installed), disk("eui.data", 900, content("u-volumes", 900))];
const running = (...disks: Disk[]): MachineAnswer => hardware({ isNode: true, disks });

const volumeName = "pvc-00000000-0000-4000-8000-000000000001";
const claim = {
  metadata: { namespace: "wiki", name: "data" },
  spec: { storageClassName: "machine-volumes", volumeName },
};
const { volumes } = disksOfNewCluster([claim], {
  machines: [{ node, answer: hardware(), volumes: "all" }],
  silence: {},
});

/** A text field of Talos's `FileInfo`: 7 is `error`, and 9 is `relative_name`. */
const field = (number: number, text: string): Buffer =>
  Buffer.concat([Buffer.from([number * 8 + 2, text.length]), Buffer.from(text)]);
const listed = { messages: [field(9, "."), field(9, `${volumeName}_wiki_data`)] };

let resources: readonly Resource[];
beforeAll(async () => {
  const parent = `urn:pulumi:main::hybrid::${resourceType.hybridCluster}$${resourceType.talosNode}`;
  const resource = (type: string, outputs: object) =>
    ({ urn: `${parent}$${type}::${node.name}`, type, parent, outputs }) as Resource;
  resources = [
    resource(resourceType.machineSecrets, { machineSecrets: await machineSecrets() }),
    resource(resourceType.ownMachine, { keepers: { mac: node.machine.mac } }),
    resource(resourceType.configurationApply, { node: node.address }),
    resource("talos:machine/bootstrap:Bootstrap", {}),
  ];
});

async function look(answer: MachineAnswer, listing: object) {
  jest.mocked(callTalos).mockResolvedValue(listing as Awaited<ReturnType<typeof callTalos>>);
  const context = {
    settings,
    readHardware: () => Promise.resolve(answer),
    state: { decrypted: () => Promise.resolve({ deployment: { resources } }) },
  };
  const machines = await askMachines(context as unknown as RestoreRun, resources);
  const checks = checksFor(settings).filter(({ name }) => name === "disks");
  const findings = await runChecks(context as unknown as CheckContext, checks);
  return { views: { machines, silence: {} }, findings };
}

it.each<[string, MachineAnswer, object, string]>([
  ["eui.data (machine.dataDisk) is missing", running(system), listed, "problem"],
  ["(machine.disk) is missing", running(data), listed, "problem"],
  [
    "the partition with the volumes is missing",
    running(system, disk("eui.data", 900)),
    listed,
    "problem",
  ],
  ["cannot be listed: no response", running(system, data), { detail: "no response" }, "unknown"],
  [
    "cannot be listed: input/output error",
    running(system, data),
    { messages: [field(7, "input/output error")] },
    "unknown",
  ],
  ["no Talos answers", { cause: "no Talos answers", fix: "start it" }, listed, "unknown"],
])("reports '%s' as a doubt, and overwrites nothing", async (cause, answer, listing, outcome) => {
  const { views, findings } = await look(answer, listing);
  expect(disksOfLiveCluster([claim], volumes, views, [])).toMatchObject({
    lostClaims: [],
    doubts: [expect.stringContaining(`${cause}. These volumes may be lost: wiki/data. Fix: `)],
  });
  expect(disksOfLiveCluster([claim], volumes, views, [node.name]).doubts).toEqual([]);
  expect(disksOfNewCluster([claim], views).lostClaims).toEqual([]);
  expect(assumptionNotes(views.machines, [claim], [node.name])).toEqual([
    expect.stringContaining("cause" in answer ? "does not answer" : cause),
  ]);
  expect(findings).toMatchObject([{ outcome, seen: expect.stringContaining(cause) as string }]);
  expect(findings.some(stopsDeployment)).toBe(false);
});

it("names a missing disk that has no claim", async () => {
  const { views } = await look(running(system), listed);
  expect(disksOfLiveCluster([], [], views, []).doubts).toEqual([
    expect.stringContaining("is missing. Fix: check the cables"),
  ]);
});

it.each([
  [listed, []],
  [{ messages: [field(9, ".")] }, ["wiki/data"]],
])("has no doubt about a disk that lists its volumes (%#)", async (listing, lostClaims) => {
  const { views, findings } = await look(running(system, data), listing);
  expect(disksOfLiveCluster([claim], volumes, views, [])).toMatchObject({ lostClaims, doubts: [] });
  expect(findings).toMatchObject([{ outcome: "ok" }]);
});
