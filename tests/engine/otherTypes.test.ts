import { EngineProject } from "../support/engine";

it("previews resources and components that no stand-in simulates, with the owner's debug messages", async () => {
  const project = EngineProject.ofFixture("otherTypes");
  try {
    project.createStack("test");
    const { code, stdout } = await project.pulumi(["preview", "--stack", "test", "--debug"]);
    expect(stdout).toMatch(/FloatingIp mail create/);
    expect(stdout).toMatch(/Chart metrics create/);
    expect(stdout).toContain("a debug message of the owner");
    expect(stdout).not.toMatch(/Registering resource: .*FloatingIp/);
    expect(code).toBe(0);
  } finally {
    project.dispose();
  }
});
