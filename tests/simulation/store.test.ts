import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { DatabaseSync } from "node:sqlite";
import { setTimeout as sleep } from "node:timers/promises";
import { Store } from "../../simulation/store";
import { hangSeconds } from "../support/hang";

const directory = mkdtempSync(path.join(tmpdir(), "hybrid-store-"));
const store = new Store(directory);
afterAll(() => {
  store.close();
  rmSync(directory, { recursive: true, force: true });
});

const modules = ["tools/loader/typescript.js", "simulation/store.ts"].map((file) =>
  JSON.stringify(path.resolve(__dirname, "../..", file)),
);

/** Arguments for Node.js to open the store and run JavaScript with it. */
const script = (work: string, at = directory): string[] => [
  "-e",
  `require(${modules[0]}); const { Store } = require(${modules[1]}); console.log("opens");
   const store = new Store(${JSON.stringify(at)}); ${work}`,
];
const started = (...args: readonly string[]) =>
  spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });

it("reports a corrupted file, with the command that deletes it", () => {
  const broken = path.join(directory, "broken");
  mkdirSync(broken);
  writeFileSync(path.join(broken, "world.sqlite"), "no database ".repeat(99));
  expect(() => new Store(broken)).toThrow(
    /world\.sqlite: cannot be opened: .*Fix: run 'hybrid lab down'/,
  );
});

it("waits for another process that creates the same file", async () => {
  const fresh = path.join(directory, "fresh");
  mkdirSync(fresh);
  const other = new DatabaseSync(path.join(fresh, "world.sqlite"), {
    timeout: hangSeconds * 1_000,
  });
  other.exec("CREATE TABLE begun (number INTEGER); BEGIN IMMEDIATE");
  const child = started(...script("store.collection('server').put('a', 1);", fresh));
  const ended = once(child, "exit");
  await once(child.stdout, "data");
  await sleep(200);
  other.exec("COMMIT");
  other.close();
  expect(await ended).toEqual([0, null]);
});

it("rolls back a failed transaction and its nested transactions", () => {
  const kept = store.collection<number>("kept");
  const fail = (): void => {
    store.transaction(() => {
      store.transaction(() => {
        kept.put("one", 1);
      });
      throw new Error("no");
    });
  };
  expect(fail).toThrow("no");
  expect(kept.entries()).toEqual([]);
});

it("returns each number of a series once, to all processes", () => {
  const work = "for (let i = 0; i < 50; i += 1) console.log(store.next('n'));";
  const numbers = [0, 1].flatMap(() =>
    execFileSync(process.execPath, script(work), { encoding: "utf8" }).trim().split("\n").slice(1),
  );
  expect(new Set(numbers).size).toBe(100);
  expect(store.next("n")).toBe(101);
});

it("rolls back the transaction of a killed process", async () => {
  const child = started(
    ...script("store.transaction(() => { store.collection('torn').put('half', 1); for (;;); });"),
  );
  await once(child.stdout, "data");
  await sleep(300);
  child.kill("SIGKILL");
  await once(child, "exit");
  expect(store.collection("torn").entries()).toEqual([]);
});

it("allows access for the user only", () => {
  for (const file of ["", "world.sqlite", "world.sqlite-wal"]) {
    expect(statSync(path.join(directory, file)).mode & 0o077).toBe(0);
  }
});
