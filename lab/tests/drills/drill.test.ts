import { existsSync } from "node:fs";
import { root } from "../../../config/root";
import { CannotRunError, problemsOf, runDrill, type DrillContext } from "../../drills/drill";
import { featureDrills } from "../../drills/features";
import { drillNamed, drillNames, drills } from "../../drills/registry";
import { serviceDrills } from "../../drills/services";
import { Stage } from "../../drills/stage";
import { shapeDrills } from "../../shapes/drill";
import { destroyDrills } from "../../destroy/drill";
import { labProcesses } from "../../supervisor/labProcesses";
import { describeWithControlPlane } from "../supervisor/testLab";
import { labDirectory } from "./describeDrills";
import { sequences } from "./sequences";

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
    expect(new Set(drillNames).size).toBe(drillNames.length);
  });

  it("has no cluster drill that the tests leave out, except the long forms of others", () => {
    const tested = [
      ...Object.values(sequences).flat().map(drillNamed),
      ...shapeDrills,
      ...destroyDrills,
      ...featureDrills,
      ...serviceDrills,
    ];
    const untested = drills.filter((drill) => !tested.includes(drill));
    expect(untested.map(({ name }) => name)).toEqual(["shapes", "scale", "interrupted-soak"]);
  });

  it("finds a drill by its name, by an alias, and suggests a similar name", () => {
    expect(drills).toContain(drillNamed("cut-link"));
    expect(drillNamed("lost-state").name).toBe("identity");
    expect(() => drillNamed("loose-home")).toThrow("Did you mean 'lose-home'?");
  });
});
