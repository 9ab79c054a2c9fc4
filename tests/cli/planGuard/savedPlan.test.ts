import { requireSamePreview } from "../../../cli/commands/plan-guard/savedPlan";
import { readPlan } from "../../../cli/deploy/guard/readPlan";
import { type Action, planText, serverType, urnOf } from "./plans";

const resource = { type: serverType, name: "vps" };

const saved = (steps: Readonly<Record<string, readonly string[]>>): string =>
  JSON.stringify({
    manifest: { version: "v3.259.0" },
    resourcePlans: Object.fromEntries(
      Object.entries(steps).map(([urn, list]) => [urn, { steps: list }]),
    ),
  });

const compare = (action: Action, text: string) => (): void => {
  requireSamePreview(text, readPlan(planText([{ ...resource, action }])));
};

describe("a saved plan", () => {
  it.each<{ readonly action: Action; readonly steps: readonly string[] }>([
    { action: "same", steps: ["same"] },
    { action: "create", steps: ["create"] },
    { action: "update", steps: ["update"] },
    { action: "replace", steps: ["delete-replaced", "replace", "create-replacement"] },
    { action: "delete", steps: ["delete"] },
  ])("is accepted if it has the same action as the plan: $action", ({ action, steps }) => {
    expect(compare(action, saved({ [urnOf(resource)]: steps }))).not.toThrow();
  });

  it.each<{ readonly action: Action; readonly steps: Readonly<Record<string, readonly string[]>> }>(
    [
      { action: "same", steps: { [urnOf(resource)]: ["update"] } },
      { action: "update", steps: { [urnOf(resource)]: ["delete-replaced", "create-replacement"] } },
      { action: "replace", steps: {} },
      { action: "same", steps: { "urn:pulumi:prod::hybrid::t::other": ["delete"] } },
    ],
  )(
    "is rejected if the plan has the action $action and the file has $steps",
    ({ action, steps }) => {
      expect(compare(action, saved(steps))).toThrow(
        /^belongs to another preview: 1 resources differ/,
      );
    },
  );

  it.each(["", "{", "[]", '{"steps":[]}'])("is rejected if it has another format: '%s'", (text) => {
    expect(compare("same", text)).toThrow(/^is not a file that '--save-plan' wrote/);
  });
});
