import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { parseSheet } from "../../../cli/backups/sheet/sheet";
import { readArchive } from "../../../cli/backups/state/archive";
import { positionOf } from "../../../cli/backups/state/descent";
import { decrypt } from "../../../cli/backups/state/encryption";
import { readObjectPath } from "../../../cli/backups/state/objectName";
import { parseState } from "../../../base/pulumi/state";
import {
  keepsGeneration,
  succeedsWithoutDescent,
  withLastDescent,
} from "../../../migrations/backups/stateWithoutDescent";
import { recordedFile, recordedText } from "../../support/recordedState";

/* `tests/cli/state/recordedBackup.test.ts` restores each recorded backup. */

const release = "2984b9e6";
const root = recordedFile(release, "backups");
const backups = readdirSync(path.join(root, "hybrid/prod")).map((name) => ({
  path: `hybrid/prod/${name}`,
  time: readObjectPath(`hybrid/prod/${name}`)?.time ?? new Date(Number.NaN),
}));

it("gives the recorded backup of 0.4.0 the position of its state, which keeps its generation", async () => {
  const { identity = "" } = parseSheet(recordedText(release, "sheet.txt"));
  const generations: number[] = [];
  const found = await withLastDescent(backups, root, async (backup) => {
    const text = await decrypt(readFileSync(path.join(root, backup.path)), [identity]);
    const position = positionOf(parseState(readArchive(text).state));
    generations.push(position.generation);
    return position;
  });
  expect(found).toEqual({
    backups: [{ ...backups[0], descent: { generation: 0, written: expect.any(Number) as number } }],
  });
  expect([...generations, 1].map(keepsGeneration)).toEqual([true, false]);
});

it("has a doubt if that backup does not open, and opens none that a descent follows", async () => {
  const fail = (): Promise<object> => Promise.reject(new Error("no identity"));
  expect(await withLastDescent(backups, "nas:state", fail)).toEqual({
    backups,
    doubt: "the backup of 2026-12-29T18:02:45.640Z at nas:state cannot be opened: no identity",
  });
  const later = [...backups, { path: "", time: new Date(), descent: {} }];
  expect(await withLastDescent(later, "nas:state", fail)).toEqual({ backups: later });
});

it("lets a backup without descent succeed only an earlier one of its kind", () => {
  const [first, second] = [{ time: new Date(1) }, { time: new Date(2) }];
  expect([
    succeedsWithoutDescent(second, first),
    succeedsWithoutDescent(first, second),
    succeedsWithoutDescent({ ...second, descent: {} }, first),
    succeedsWithoutDescent(second, { ...first, descent: {} }),
  ]).toEqual([true, false, false, false]);
});
