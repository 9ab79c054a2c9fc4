import { EngineProject, type Finished } from "../support/engine";

describe("a deployed feature", () => {
  let project: EngineProject;
  const up = (variables: NodeJS.ProcessEnv): Promise<Finished> =>
    project.pulumi(["up", "--yes", "--skip-preview"], variables);
  const outputs = async (): Promise<unknown> =>
    JSON.parse((await project.pulumi(["stack", "output", "--json"])).stdout);

  beforeAll(async () => {
    project = EngineProject.ofFixture("feature");
    await project.pulumi(["stack", "init", "test"]);
    expect(await up({ NOTES_FORMAT: "text" })).toMatchObject({ code: 0 });
  });
  afterAll(() => {
    project.dispose();
  });

  it("has a stack output, and no secret in clear in the state", async () => {
    expect(await outputs()).toMatchObject({
      notes: { url: "https://notes.example.org", generated: "generated" },
    });
    expect(project.stateText()).not.toContain("the-token-of-the-notes");
  });

  it("refuses a change of a fixed setting", async () => {
    const { code, stdout } = await up({ NOTES_FORMAT: "html" });
    expect(stdout).toContain("pulumi config set --stack test --path hybrid:notes.format text");
    expect(code).not.toBe(0);
  });

  it("is switched off in one run, which keeps its data and lists it", async () => {
    const { code, stdout } = await up({});
    expect(stdout).toContain(
      "hybrid:notes: this run switches the feature off. Not deleted: Namespace notes, Namespace notes-agents, " +
        "PersistentVolumeClaim notes/data, Archive old. The notes stay readable.",
    );
    expect(code).toBe(0);
    const kinds = project.itemsOf("kubernetes").map(({ type }) => type.split(":").at(-1));
    expect(kinds.sort().join(" ")).toBe("Archive Namespace Namespace PersistentVolumeClaim");
    expect(await outputs()).not.toHaveProperty("notes");
  });
});
