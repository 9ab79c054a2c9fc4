import type { Backup } from "../../../cli/backups/data/holder";
import type { PlannedResource } from "../../../cli/deploy/guard/plan";
import { backUpInNewPlace } from "../../../cli/deploy/up/firstBaseBackups";
import { movesArchive } from "../../../platform/backups/model/deployedArchive";
import { ApiError } from "../../../components/shared/kubernetes/connection";
import { objectStore } from "../../../platform/features/postgres/backups";
import { recordedText } from "../../support/recordedState";
import { fakeContext } from "../../support/runHybrid";

const urns = recordedText("f328bef9", "state.json").match(/(?<="urn": ?")[^"]+/g) ?? [];
const bucket = {
  bucket: "backups",
  prefix: "postgres",
  endpoint: "https://s3.example.net",
  region: "us-east-1",
  cron: "0 0 * * *",
  retentionDays: 30,
};

const resource = (kind: string, before?: object, after?: object) =>
  ({
    urn: urns.find((urn) => urn.includes("cnpg.io") && urn.includes(`:${kind}::`)),
    before: before && { inputs: objectStore({ ...bucket, ...before }) },
    after: after && { inputs: objectStore({ ...bucket, ...after }) },
  }) as unknown as PlannedResource;

it.each([
  ["a first bucket", undefined, {}, true],
  ["another prefix", {}, { prefix: "main/postgres" }, true],
  ["another endpoint", {}, { endpoint: "http://10.0.0.5" }, true],
  ["another region", {}, { region: "fsn1" }, false],
  ["no bucket", {}, undefined, false],
])("with %s, only a running cluster needs a base backup", (_, before, after, isNeeded) => {
  const store = resource("ObjectStore", before, after);
  expect(movesArchive({ resources: [resource("Cluster", {}, {}), store] })).toBe(isNeeded);
  expect(movesArchive({ resources: [resource("Cluster", undefined, {}), store] })).toBe(false);
});

/** An archiver whose backups have these results in turn. The new place has a backup of long ago. */
function backUpWith(results: readonly string[]): Promise<number> {
  const stored: Backup[] = [{ id: "old", time: "" }];
  let attempts = 0;
  const backUp = (): Promise<void> => {
    const result = results[attempts++];
    if (result === "new place") stored.push({ id: "new", time: "" });
    if (result === "refused") return Promise.reject(new ApiError(403, "", "it is forbidden"));
    return result === "fails" ? Promise.reject(new Error("no plugin")) : Promise.resolve();
  };
  const holder = { backUp, list: () => Promise.resolve([...stored]) };
  return backUpInNewPlace(holder, () => undefined, fakeContext().wait).then(() => attempts);
}

it("repeats a base backup until it is in the new place, and gives up with the cause", async () => {
  expect(await backUpWith(["fails", "former place", "new place"])).toBe(3);
  await expect(backUpWith(Array<string>(99).fill("fails"))).rejects.toThrow("no plugin");
});

it("does not repeat a base backup that the API server refuses", async () => {
  await expect(backUpWith(["refused", "new place"])).rejects.toThrow("it is forbidden");
});
