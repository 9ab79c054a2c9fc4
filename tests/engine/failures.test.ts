import { EngineProject } from "../support/engine";
import { type ProxyTrap, proxyTrap } from "../support/proxyTrap";

let project: EngineProject;
let trap: ProxyTrap;

beforeAll(async () => {
  project = EngineProject.ofFixture("failing");
  trap = await proxyTrap();
  project.createStack("test");
});

afterAll(async () => {
  await trap.close();
  project.dispose();
});

const preview = (failure: string) =>
  project.pulumi(["preview", "--stack", "test"], { ...trap.env, FIXTURE_FAILURE: failure });

describe("a program that fails", () => {
  it("with an exception fails its preview and prints the cause", async () => {
    const { code, stdout } = await preview("exception");
    expect(code).not.toBe(0);
    expect(stdout).toContain("Error: thrown by the program");
  });

  it("with a RunError fails its preview, and prints the message without a stack trace", async () => {
    const { code, stdout } = await preview("refusal");
    expect(code).not.toBe(0);
    expect(stdout).toContain("error: refused by the program");
    expect(stdout).not.toMatch(/^\s+at /m);
    expect(stdout).not.toContain("non-zero exit code");
  });
});

describe("a plugin version that is not installed", () => {
  it("is reported without a network request", async () => {
    const { code, stdout } = await preview("plugin");
    expect(code).not.toBe(0);
    expect(stdout).toContain("no resource plugin 'pulumi-resource-hcloud'");
    expect(stdout).toContain("v9.9.9");
    expect(trap.requests).toEqual([]);
  });
});
