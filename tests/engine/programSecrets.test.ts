import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { givenSecrets } from "../support/givenSecrets";
import { Search } from "../support/secretsSearch";
import { EngineProject, type Finished } from "../support/engine";
import { stackSections, stacksWithSecrets } from "../support/plantedSecrets";

/*
 * Previews the program on the real engine, and searches its output and files for the configured secrets. A
 * deployment needs a cluster, so the drill `secrets` covers deployed state and generated secrets.
 */

const given = givenSecrets();
const search = new Search(Object.entries(given).map(([name, text]) => ({ name, text })));
const namesIn = (...texts: readonly string[]): readonly string[] =>
  search.namesIn(Buffer.from(texts.join("\n")));
const [sections = {}] = Object.values(stacksWithSecrets).map(stackSections);
const temporary = mkdtempSync(path.join(tmpdir(), "hybrid-secrets-"));
const savedPlan = path.join(temporary, "plan.json");
let project: EngineProject;
let shown: Finished;
let digest: Finished;

beforeAll(async () => {
  project = EngineProject.ofProgram();
  const done = async (run: Promise<Finished>): Promise<Finished> => {
    const finished = await run;
    if (finished.code !== 0) throw new Error(`${finished.stdout}${finished.stderr}`);
    return finished;
  };
  await done(project.pulumi(["stack", "init", "test"]));
  project.configure("test", sections, given);
  const preview = ["preview", "--stack", "test"];
  shown = await done(project.pulumi([...preview, "--diff", "--save-plan", savedPlan]));
  digest = await done(project.pulumi([...preview, "--json"]));
});

afterAll(() => {
  project.dispose();
  rmSync(temporary, { recursive: true, force: true });
});

describe("the configured secrets on the real engine", () => {
  it("are found by the search if they are in clear", () => {
    for (const [key, text] of Object.entries(given)) expect(namesIn(`- ${text}`)).toContain(key);
  });

  it("are in no preview, as text or as JSON", () => {
    expect(shown.stdout).toContain("hybrid-vault");
    expect(digest.stdout).toContain("[secret]");
    expect(namesIn(shown.stdout, shown.stderr, digest.stdout, digest.stderr)).toEqual([]);
  });

  it("are in a saved plan and in the backend's files as ciphertext only", () => {
    const plan = readFileSync(savedPlan, "utf8");
    expect(plan).toContain("hybrid-vault");
    expect(plan).toContain('"ciphertext"');
    expect(namesIn(plan, project.stateText())).toEqual([]);
  });
});
