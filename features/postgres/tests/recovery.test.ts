import type { JsonObject } from "../../../config/json";
import { settings } from "../../../tests/support/settings";
import { type Cluster, clustersOf } from "../clusters";
import { recover, removeRecovery } from "../recovery";
import { postgresSchema } from "../schema";
import { Session } from "../session";

jest.mock("node:timers/promises", () => ({ setTimeout: () => Promise.resolve() }));

const placed = { metadata: { annotations: { "volume.kubernetes.io/selected-node": "home-0" } } };

it.each<[string, readonly JsonObject[], readonly string[]]>([
  [
    "is being created",
    [placed, placed, { ...placed, spec: { volumeName: "disk" } }],
    ["patch pv disk"],
  ],
  ["has no node yet", [{}], []],
])("the end of a recovery leaves no disk if its claim %s", async (_, states, patches) => {
  const session = new Session("");
  const list = jest.spyOn(session, "list").mockResolvedValue(states.slice(-1));
  for (const claim of states) list.mockResolvedValueOnce([claim]);
  const kubectl = jest.spyOn(session, "kubectl").mockResolvedValue("");
  await removeRecovery(session, { name: "main" } as Cluster);
  expect(kubectl.mock.calls.map(([args]) => args.slice(0, 3).join(" "))).toEqual([
    ...patches,
    expect.stringMatching(/^delete clusters.* main-past$/),
  ]);
});

it("names once why the pod of a recovery finds no node", async () => {
  const log = jest.fn();
  const session = new Session("", undefined, log);
  const conditions = [{ reason: "Unschedulable", message: "1 Insufficient memory" }];
  jest.spyOn(session, "list").mockResolvedValue([{ status: { conditions } }]);
  jest.spyOn(session, "create").mockResolvedValue();
  const ready = { status: { conditions: [{ type: "Ready", status: "True" }] } };
  const kubectl = jest.spyOn(session, "kubectl").mockResolvedValue(JSON.stringify(ready));
  kubectl.mockResolvedValueOnce("{}");
  const own = postgresSchema.parse({
    backup: { bucket: "backups", endpoint: "https://s3.example.net" },
  });
  const [cluster] = clustersOf(own, settings(), []);
  if (cluster === undefined || own.backup === undefined) throw new Error("no cluster");
  await recover(session, cluster, own, { bucket: own.backup, time: undefined, image: undefined });
  expect(log.mock.calls).toEqual([["  1 Insufficient memory"]]);
});
