import type { LeftoverSearch, PurgeContext } from "../../cli/purge/leftover";
import { inheritance } from "../../cli/up/reusedNames";

/* `make drill NAME=lasting-keys` runs the whole command. */

const context = { name: "wiki" } as PurgeContext;
const finding = (...found: readonly string[]): LeftoverSearch => ({
  kind: "backups",
  find: () => Promise.resolve(found.map((what) => ({ what, delete: () => Promise.resolve() }))),
});
const failing: LeftoverSearch = { kind: "volumes", find: () => Promise.reject(new Error("down")) };

it("says nothing about a name without data", async () => {
  expect(await inheritance(context, jest.fn(), [finding()])).toEqual([]);
});

it("lists the backups of a name, also if another search fails", async () => {
  const log = jest.fn();
  const lines = await inheritance(context, log, [failing, finding("backups in b/wiki")]);
  expect(lines.join("\n")).toMatch(/takes over.*\n {2}backups in b\/wiki\n.*hybrid app purge wiki/);
  expect(log).toHaveBeenCalledWith("wiki: volumes: cannot be checked: down\n");
});
