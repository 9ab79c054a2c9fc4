import { talosctl } from "../../../cli/deploy/nodes/programs";
import type { DeployedNode, Stack } from "../../../cli/stack/cluster/administrator";
import { isResponding } from "../../../cli/deploy/nodes/liveness";
import type { Plan } from "../../../cli/commands/replace-node/plan";
import { retire } from "../../../cli/commands/replace-node/steps";

jest.mock("../../../cli/deploy/nodes/programs");
jest.mock("../../../cli/commands/replace-node/hetzner", () => ({
  prepareServerDeletion: jest.fn(),
}));

const node = { name: "a", role: "worker", address: "127.0.0.2" } as DeployedNode;

/** Returns the answers in turn, and repeats the last one. */
const next = (answers: string[]) => (answers.length > 1 ? answers.shift() : answers[0]);

const stackWith = ({ talos = ["unreachable"], ready = ["True"], heartbeats = ["1"] }) =>
  ({
    settings: { cluster: { gate: { timeoutSeconds: 60, pollSeconds: 0 } } },
    signal: new AbortController().signal,
    log: jest.fn(),
    clients: { listEtcdMembers: jest.fn(() => ({ kind: next(talos) })) },
    api: {
      ask: () => Promise.resolve({ spec: { renewTime: next(heartbeats) } }),
      list: () => [
        { metadata: node, status: { conditions: [{ type: "Ready", status: next(ready) }] } },
      ],
    },
  }) as unknown as Stack;

beforeEach(() => jest.mocked(talosctl).mockReset());

it.each([
  ["is healthy", true, { talos: ["etcd unavailable"] }],
  ["is not ready", false, { talos: ["members"], ready: ["False"] }],
  ["has just stopped", false, { ready: ["True", "True", "Unknown"] }],
])("a node that %s responds: %s", async (_, expected, state) => {
  expect(await isResponding(stackWith(state), node)).toBe(expected);
});

it("refuses a running node that this machine does not reach", async () => {
  const stack = stackWith({ heartbeats: ["1", "1", "2"] });
  await expect(isResponding(stack, node)).rejects.toThrow("a is running, but");
});

const plan = (responds: boolean) => ({ node, responds, volumes: [] }) as unknown as Plan;

it("resets a worker that responds, and waits for its shutdown", async () => {
  const stack = stackWith({ talos: ["etcd unavailable", "unreachable"] });
  await retire(stack, plan(true));
  expect(talosctl).toHaveBeenCalledWith(stack, node, expect.arrayContaining(["reset"]));
  expect(stack.clients.listEtcdMembers).toHaveBeenCalledTimes(2);
});

it("continues with a warning if the reset fails", async () => {
  const stack = stackWith({});
  jest.mocked(talosctl).mockRejectedValue(new Error("disk error"));
  await retire(stack, plan(true));
  expect(stack.log).toHaveBeenLastCalledWith(expect.stringContaining("disk error"));
});

it("does not reset a lost worker", async () => {
  await retire(stackWith({}), plan(false));
  expect(talosctl).not.toHaveBeenCalled();
});
