import { writeFileSync } from "node:fs";
import path from "node:path";
import { packageDirectory } from "../../base/root";
import { features } from "../../platform/features";
import { commandPage, commandReference } from "./commandReference";
import { talosPage, withOwnedFieldTable } from "./ownedFieldTable";
import { readyMadePage, withReadyMadeTable } from "./readyMadeTable";
import { rulePage, withRuleTables } from "./ruleTable";
import { generatedFiles } from "./schemaFiles";

/* `make schema` writes the files that are generated from the schema, the rules and the commands. */

const files = {
  ...generatedFiles(),
  [rulePage]: withRuleTables(features),
  [readyMadePage]: withReadyMadeTable(),
  [talosPage]: withOwnedFieldTable(),
  [commandPage]: commandReference(),
};
for (const [name, text] of Object.entries(files)) {
  writeFileSync(path.join(packageDirectory, name), text);
  process.stdout.write(`${name}\n`);
}
