import { EngineProject } from "../support/engine";
import { guard, refusals } from "../support/planGuard";

let project: EngineProject;

beforeAll(async () => {
  project = EngineProject.ofFixture("planGuard");
  project.createStack("test");
  expect(await project.pulumi(["up", "--yes", "--stack", "test"])).toMatchObject({ code: 0 });
});

afterAll(() => {
  project.dispose();
});

const plan = async (variables: NodeJS.ProcessEnv, ...options: string[]): Promise<string> => {
  const args = ["preview", "--stack", "test", "--json", "--show-sames", ...options];
  return (await project.pulumi(args, variables)).stdout;
};

describe("the plan guard with a plan of the real engine", () => {
  it("refuses the deletion of a volume, unless a valid override accepts it", async () => {
    const text = await plan({ FIXTURE_VOLUME: "none" });
    const refused = await guard(text);
    expect(refusals(refused)).toEqual(["volume archive"]);
    expect(refused.code).toBe(1);
    // 10 × 0.0572
    expect(refused.stdout).toContain("(-0.57 EUR)");

    const overrides = (expires: string): string =>
      JSON.stringify([
        {
          resource: "hcloud:index/volume:Volume::archive",
          rule: "volume",
          reason: "its content was copied to the new one",
          expires,
        },
      ]);
    const allowed = await guard(text, { overrides: overrides("2999-01-01") });
    expect({ code: allowed.code, refused: refusals(allowed) }).toEqual({ code: 0, refused: [] });
    expect(allowed.stdout).toContain("because `its content was copied to the new one`");

    const expired = await guard(text, { overrides: overrides("2020-01-01") });
    expect({ code: expired.code, refused: refusals(expired) }).toEqual({
      code: 1,
      refused: ["volume archive"],
    });
    expect(expired.stdout).toContain("Expired overrides: remove or renew them");
  });

  it("accepts a plan without changes", async () => {
    const { code, stderr, stdout } = await guard(await plan({}));
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    expect(stdout).toContain("(+0.00 EUR)");
  });

  it("refuses the restart of a control plane without a gate", async () => {
    const refused = await guard(await plan({ FIXTURE_TYPE: "cpx41" }));
    expect(refusals(refused)).toEqual(["ungated-restart lone"]);
    expect(refused.stdout).toContain("nothing waits until it is ready");
    expect(refused.code).toBe(1);
  });
});
