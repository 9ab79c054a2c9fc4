import type { JsonObject } from "../../../config/json";
import type { Cluster } from "../clusters";
import { removeRecovery } from "../recovery";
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
