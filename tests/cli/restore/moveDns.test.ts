import { confirm } from "../../../cli/base/terminal/confirm";
import { inCluster, openStack, type RestoreRun } from "../../../cli/commands/restore/context";
import { takeOverDns } from "../../../cli/commands/restore/move/dns";
import { applyEdits } from "../../../cli/commands/restore/stackEdits";
import { deploy } from "../../../cli/deploy/up/deploy";
import { recordedProgress } from "../backups/cluster";
import { settings } from "../../support/settings";

jest.mock("../../../cli/base/terminal/confirm");
jest.mock("../../../cli/commands/restore/context");
jest.mock("../../../cli/commands/restore/machines", () => ({ checkedPlan: jest.fn() }));
jest.mock("../../../cli/commands/restore/stackEdits");
jest.mock("../../../cli/deploy/up/deploy", () => ({ deploy: jest.fn() }));
jest.mock("../../../config/stackNames", () => ({ stackNames: () => ["new", "old"] }));

/** Moves from a stack with these zones at a provider to one with example.net and example.com. */
async function takeOver(oldZones: string[], isConfirmed: boolean): Promise<string> {
  const { progress, printed } = recordedProgress();
  const runOf = (stack: string, zones: string[]): RestoreRun =>
    ({
      stack,
      settings: settings({
        cluster: { name: `${stack}-cluster` },
        dns: { provider: { name: "cloudflare", zones } },
      }),
      options: { yes: false },
      progress,
    }) as RestoreRun;
  const [old, next] = [runOf("old", oldZones), runOf("new", ["example.net", "example.com"])];
  jest.resetAllMocks();
  jest
    .mocked(openStack)
    .mockImplementation(({ stack }) => Promise.resolve(stack === "old" ? old : next));
  jest.mocked(inCluster).mockResolvedValue(undefined);
  jest.mocked(confirm).mockResolvedValue(isConfirmed);
  await takeOverDns(next, "old");
  return printed();
}

function expectNoChange(): void {
  for (const step of [inCluster, applyEdits, deploy]) expect(step).not.toHaveBeenCalled();
}

describe("the DNS records after a move", () => {
  it("are taken over with the old owner ID, after a question that names the zones of both stacks", async () => {
    await takeOver(["example.net"], true);
    expect(jest.mocked(confirm).mock.lastCall?.[0]).toContain("records in example.net to new,");
    expect(jest.mocked(inCluster).mock.lastCall?.[0].stack).toBe("old");
    expect(jest.mocked(applyEdits).mock.lastCall?.[1].changes).toEqual([
      { path: "dns.provider.ownerId", value: "old-cluster" },
    ]);
    expect(jest.mocked(deploy).mock.lastCall?.[0].stack).toBe("new");
  });

  it("stay with the old stack if the owner declines", async () => {
    expect(await takeOver(["example.net"], false)).toContain("still lead to old");
    expectNoChange();
  });

  it("stay without a question if the stacks share no zone", async () => {
    await takeOver(["other.example.net"], true);
    expect(confirm).not.toHaveBeenCalled();
    expectNoChange();
  });
});
