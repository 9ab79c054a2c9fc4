import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { isStoredSheetStale, recordSheet, sheetProblem } from "../../../cli/backups/sheet/record";
import { parseSheet } from "../../../cli/backups/sheet/sheet";
import { closeFakes, fakeProject } from "../../support/fakeCluster";
import { recordedText } from "../../support/recordedState";
import { fakeContext } from "../../support/runHybrid";

afterEach(closeFakes);

it("takes a record without a version for a sheet of 0.4.0, which may be newer than that in keys/", async () => {
  const release = "2984b9e6";
  const { identity = "", secretKey = "" } = parseSheet(recordedText(release, "sheet.txt"));
  const directory = fakeProject({
    "Pulumi.prod.yaml": recordedText(release, "Pulumi.prod.yaml"),
    "keys/prod.passphrase": "recorded\n",
    "keys/age-identity.txt": `${identity}\n`,
  });
  const secrets = () => Promise.resolve({ backupAccessKeyId: "id", backupSecretKey: secretKey });
  const context = fakeContext({ directory, stack: "prod", secrets });
  const verdict = async () => [await isStoredSheetStale(context), await sheetProblem(context)];
  await recordSheet(context);
  expect(await verdict()).toEqual([false, undefined]);

  const file = path.join(directory, "keys", "prod.sheet-digest");
  writeFileSync(file, readFileSync(file, "utf8").replace(/ .*/, ""));
  expect(await verdict()).toEqual([true, expect.stringContaining("it installs hybrid 0.4.0")]);
});
