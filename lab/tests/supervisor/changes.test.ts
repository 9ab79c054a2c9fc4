import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { replaceFile } from "../../../base/replaceFile";
import { readDesired } from "../../../simulation/desired";
import { Store, writeAheadLog } from "../../../simulation/store";
import { Changes } from "../../supervisor/changes";

const hour = 3_600_000;
let directory: string;
let changes: Changes;
let endWatch: (() => void) | undefined;

beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), "hybrid-changes-"));
  changes = new Changes();
});
afterEach(() => {
  endWatch?.();
  rmSync(directory, { recursive: true, force: true });
});

async function isNotified(withinMilliseconds = hour / 2): Promise<boolean> {
  const signal = AbortSignal.timeout(withinMilliseconds);
  await changes.next(hour, signal);
  return !signal.aborted;
}

it("reports a change before the wait once", async () => {
  changes.notify();
  expect([await isNotified(), await isNotified(50)]).toEqual([true, false]);
});

it("reports each replacement of a file", async () => {
  const file = path.join(directory, "status.json");
  endWatch = changes.watchFile(file);
  for (const text of ["first", "second"]) {
    replaceFile(file, text);
    expect(await isNotified()).toBe(true);
  }
});

it("polls if a file cannot be watched", async () => {
  endWatch = changes.watchFile(path.join(directory, "missing", "file"));
  expect(await isNotified()).toBe(true);
});

it("reports a commit to the store, but not a read of the desired state", async () => {
  const store = new Store(directory);
  const read = readDesired(directory);
  read();
  endWatch = changes.watchFile(writeAheadLog(directory));
  read();
  expect(await isNotified(500)).toBe(false);
  store.next("test");
  expect(await isNotified()).toBe(true);
  store.close();
});

it("does not read the desired state during the transaction of another connection", () => {
  const store = new Store(directory);
  const read = readDesired(directory);
  const before = read();
  store.transaction(() => {
    store.next("test");
    expect(read).toThrow("database is locked");
  });
  store.close();
  expect(read()).toEqual(before);
});
