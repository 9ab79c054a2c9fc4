import { existsSync } from "node:fs";
import path from "node:path";
import { root } from "../../../../base/root";
import { problemsOf, runDrill, type DrillContext } from "../../harness/drill";
import { drills, drillsNamed } from "../../harness/registry";
import { chainsOf } from "../../harness/runner/schedule";
import { Stage } from "../../grounds/cluster/stage";
import { labProcesses } from "../../../../lab/supervisor/labProcesses";
import { describeWithControlPlane } from "../../../../lab/tests/supervisor/testLab";
import { CannotRunError } from "../../harness/cannotRunError";
import { labDirectory } from "./describeDrills";

const stage = { signal: new AbortController().signal };
type TestContext = DrillContext<typeof stage>;

const resultOf = (work: (context: TestContext) => void | Promise<void>, name = "test") =>
  runDrill(
    {
      name,
      description: "",
      run: (context: TestContext) => Promise.resolve(context).then(work),
    },
    stage,
  );

describe("a drill", () => {
  it.each<
    [condition: string, work: (context: TestContext) => void | Promise<void>, problems: string[]]
  >([
    [
      "passes if an awaited value comes later",
      (context) => {
        let looks = 0;
        return context.eventually("the third look", 3, () => (looks += 1));
      },
      [],
    ],
    [
      "continues after a failed check",
      (context) =>
        context.step("count", () => {
          context.check("a number", 2, 3);
          context.check("a list", ["a"], ["b"]);
          return Promise.resolve();
        }),
      ["count: a number: expected 3, got 2", 'count: a list: expected ["b"], got ["a"]'],
    ],
    [
      "ends if an awaited value does not come",
      async (context) => {
        await context.eventually("an answer", 1, () => Promise.reject(new Error("refused")), 0);
        context.check("not reached", 1, 2);
      },
      [
        ": an answer: expected 1, got Error: refused",
        "stopped at 'an answer', which the next steps need",
      ],
    ],
    ["fails without a check", () => undefined, ["it checked nothing"]],
  ])("%s", async (_, work, problems) => {
    expect(problemsOf(await resultOf(work))).toEqual(problems);
  });

  it("fails if it did not run a step of a runbook that is marked with its name", async () => {
    const result = await resultOf((context) => {
      context.check("a number", 1, 1);
      context.runSteps.add("lose-vps#look");
    }, "lose-vps");
    expect(result.failure).toMatch(/did not run: (?!.*#look).*lose-vps#describe/);
  });

  it("has failed if a check fails before it finds that the machine lacks something", async () => {
    const result = await resultOf((context) => {
      context.check("a number", 1, 2);
      throw new CannotRunError("no /dev/net/tun");
    });
    expect(result.isSkipped).toBe(false);
  });

  it("is skipped if the machine lacks something", async () => {
    const result = await resultOf(() => Promise.reject(new CannotRunError("no /dev/net/tun")));
    expect(result).toMatchObject({ isSkipped: true, failure: "no /dev/net/tun" });
  });
});

describeWithControlPlane("an interrupted drill", () => {
  it("ends at its next wait, and leaves no process and no file", async () => {
    const interruption = new AbortController();
    const directory = labDirectory();
    const { signal } = interruption;
    const real = await Stage.open({ root, directory, signal });
    await expect(Stage.open({ root, directory })).rejects.toThrow(
      "another process runs this drill",
    );
    await real.lab.start();
    const look = (): void => {
      interruption.abort(new Error("interrupted"));
    };
    const run = (context: DrillContext): Promise<void> => context.eventually("never", true, look);
    const result = await runDrill({ name: "test", description: "", run: run }, real);
    expect(result.failure).toMatch(/interrupted|aborted/);
    expect(labProcesses(directory)).not.toEqual([]);
    await real.close();
    expect([labProcesses(directory), existsSync(directory)]).toEqual([[], false]);
  });
});

describe("the list of drills", () => {
  it("has each name once", () => {
    const names = drills.flatMap(({ name, aliases = [] }) => [name, ...aliases]);
    expect(names.filter((name) => drillsNamed(name).length > 1)).toEqual([]);
  });

  it("follows only drills that exist, and gives each drill one place in a chain", () => {
    const chains = chainsOf(drills, new Map());
    expect(chains.flatMap(([first]) => first?.follows ?? [])).toEqual([]);
    expect(chains.flat()).toHaveLength(drills.length);
  });

  it("names only programs that exist", () => {
    const files = drills.flatMap(({ programs = [] }) =>
      programs.map((one) => one.replace(/ .*/, "")),
    );
    expect(files.filter((file) => !existsSync(path.join(root, file)))).toEqual([]);
  });

  it("finds drills by name, alias and group, and suggests a similar name", () => {
    const found = (name: string): readonly string[] => drillsNamed(name).map((one) => one.name);
    expect(found("cut-link")).toEqual(["cut-link"]);
    expect(found("lost-state")).toEqual(["identity"]);
    expect(found("shapes")).toEqual(expect.arrayContaining(["shape-one-vm", "shape-one-vps"]));
    expect(() => found("loose-home")).toThrow("Did you mean 'lose-home'?");
  });
});
