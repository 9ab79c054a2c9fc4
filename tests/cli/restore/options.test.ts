import type { Recovery } from "../../../cli/backups/loss/record";
import { readSheet } from "../../../cli/backups/sheet/readSheet";
import { checkSkipped } from "../../../cli/commands/restore/skipped";
import { fakeContext } from "../../support/runHybrid";

it("names what --skip gives up, and refuses another name", () => {
  const plan = {
    volumes: [],
    stores: [{ name: "vault" }],
    waiting: [{ name: "wiki" }],
  } as unknown as Recovery;
  expect(checkSkipped(plan, ["wiki"])).toEqual(["--skip: wiki starts without its data."]);
  expect(() => checkSkipped(plan, ["wikki"])).toThrow("choose from vault, wiki");
});

it("refuses a folder as the sheet", async () => {
  await expect(readSheet(fakeContext().terminal, __dirname)).rejects.toThrow(
    "Fix: correct the path",
  );
});
