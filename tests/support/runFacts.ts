import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { factsVariable, parseFacts, type RunFact } from "../../config/run/runFacts";

/** What some code of the program or the pack reports to `hybrid up`. */
export async function factsOf(work: () => unknown): Promise<readonly RunFact[]> {
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-facts-"));
  const file = path.join(directory, "facts.json");
  writeFileSync(file, "");
  process.env[factsVariable] = file;
  try {
    await work();
    return parseFacts(readFileSync(file, "utf8"));
  } finally {
    Reflect.deleteProperty(process.env, factsVariable);
    rmSync(directory, { recursive: true });
  }
}
