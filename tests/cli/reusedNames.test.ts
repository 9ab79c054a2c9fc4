import { readFileSync } from "node:fs";
import { leftoverBackups } from "../../cli/backups/leftovers/backups";
import type { LeftoverSearch, PurgeContext } from "../../cli/backups/leftovers/leftover";
import { inheritance } from "../../cli/deploy/up/reusedNames";
import { extended } from "../../cli/stack/context";
import { privateRoot } from "../support/privateRoot";
import { fakeContext, ran } from "../support/runHybrid";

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
  expect(log).toHaveBeenCalledWith("wiki: volumes: cannot be checked for data of this name: down");
});

it("finds the backups on a NAS with a private root", async () => {
  const ca = await privateRoot();
  const run: PurgeContext["run"] = (_, __, { variables: { RCLONE_CA_CERT: file } = {} } = {}) =>
    ran(
      file !== undefined && readFileSync(file, "utf8") === ca
        ? { code: 0, stdout: "config\n", stderr: "" }
        : { code: 1, stdout: "", stderr: "certificate signed by unknown authority" },
    );
  const appBackups = { bucket: "b", prefix: "apps", endpoint: "https://nas.example.org", ca };
  const secrets = () => Promise.resolve({ backupAccessKeyId: "id", backupSecretKey: "secret" });
  const settings = { appBackups } as PurgeContext["settings"];
  const onNas = extended(fakeContext({ settings, secrets, run }), { name: "wiki" });
  expect(await inheritance(onNas, jest.fn(), [leftoverBackups])).toContain(
    "  backups in b/apps/wiki at https://nas.example.org",
  );
});
