import { writeFileSync } from "node:fs";
import path from "node:path";
import { root } from "../../config/root";
import { generatedFiles } from "./schemaFiles";

/* `make schema` writes the files that are generated from `config/schema.ts`. */

for (const [name, text] of Object.entries(generatedFiles())) {
  writeFileSync(path.join(root, name), text);
  process.stdout.write(`${name}\n`);
}
