import { PlanError } from "../../../cli/deploy/guard/planError";
import { readPlan } from "../../../cli/deploy/guard/readPlan";
import { stackSchemaOf } from "../../../platform/settings/schema";
import { features } from "../../../platform/features";
import { clusterResources, planText, serverType, vmType } from "./plans";

const validPlan = planText(clusterResources([{ name: "cp-0" }]));

const errorOf = (text: string): string => {
  try {
    readPlan(text);
  } catch (error) {
    if (error instanceof PlanError) return error.message;
    throw error;
  }
  return "accepted";
};

describe("an invalid plan", () => {
  it.each<{ readonly content: string; readonly text: string; readonly message: RegExp }>([
    { content: "an empty file", text: " \n", message: /^is empty\. Fix: pulumi preview .*--json/ },
    {
      content: "the output without --json",
      text: "Previewing update (prod):",
      message: /^is not JSON\. Fix: pulumi preview/,
    },
    {
      content: "an incomplete plan",
      text: validPlan.slice(0, validPlan.length / 2),
      message: /^is incomplete/,
    },
    {
      content: "a plan and a warning",
      text: `${validPlan}\nwarning: x`,
      message: /^is incomplete, or contains other text/,
    },
    {
      content: "a stream of events",
      text: '{"sequence":1}\n{"sequence":2}',
      message: /^is a stream of events\. Fix: unset/,
    },
    { content: "a list", text: "[]", message: /^is not a preview\. Fix: / },
    {
      content: "a saved plan",
      text: '{"resourcePlans":{}}',
      message: /^is a saved plan\. Fix: pass it with --saved-plan/,
    },
    {
      content: "an exported state",
      text: '{"version":3,"deployment":{}}',
      message: /^is an exported state\. Fix: pulumi preview/,
    },
    {
      content: "another JSON document",
      text: '{"result":"succeeded"}',
      message: /^is not a preview of Pulumi 3\.259.*steps/,
    },
    {
      content: "an unknown operation",
      text: validPlan.replace('"op":"same"', '"op":"teleport"'),
      message: /^is not a preview of Pulumi 3\.259 .*steps\[0\]\.op/,
    },
    {
      content: "a failed preview",
      text: planText([], { diagnostics: [{ severity: "error", message: "error: no\nmore" }] }),
      message: /^belongs to a failed preview: error: no\. Fix: run the preview without --json/,
    },
    {
      content: "a plan without unchanged resources",
      text: planText([], { changeSummary: { same: 3 } }),
      message: /--show-sames/,
    },
    {
      content: "a secret of the stack file",
      text: planText([], { config: { "hybrid:hcloudToken": "abc" } }),
      message: /^contains plaintext secrets\. Fix: delete it/,
    },
    {
      content: "a secret in an input",
      text: planText([
        {
          type: serverType,
          name: "x",
          inputs: {
            userData: {
              "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270",
              plaintext: '"key"',
            },
          },
        },
      ]),
      message: /^contains plaintext secrets/,
    },
  ])("with $content is rejected with a fix", ({ text, message }) => {
    expect(errorOf(text)).toMatch(message);
    expect(errorOf(text)).not.toContain("abc");
  });

  it.each([0.1, 0.3, 0.5, 0.7, 0.9, 0.999])(
    "that is truncated to %d of its length is rejected",
    (part) => {
      expect(errorOf(validPlan.slice(0, Math.floor(validPlan.length * part)))).toMatch(/^is /);
    },
  );
});

describe("a replacement without a named property", () => {
  it("lists the changed inputs", () => {
    const vm = { type: vmType, name: "worker", action: "replace" } as const;
    const inputs = { name: "worker", vmId: 2_102, __defaults: ["acpi"] };
    const text = planText([{ ...vm, inputs, oldInputs: { name: "worker", vmId: 2_101 } }]);
    const reason = '"detailedDiff":{"__meta":{"kind":"update-replace","inputDiff":false}}';
    const [replaced] = readPlan(text.replace('"detailedDiff":null', reason)).resources;
    expect(replaced).toMatchObject({ action: "replace", changed: ["vmId"] });
  });
});

describe("a plan", () => {
  it("is accepted with masked secrets and with the dummy secrets of `hybrid preview`", () => {
    const dummy = "dummy-token-of-an-offline-preview".padEnd(64, "-");
    for (const token of ["[secret]", dummy]) {
      expect(errorOf(planText([], { config: { "hybrid:hcloudToken": token } }))).toBe("accepted");
    }
  });

  it.each(stackSchemaOf(features).secretKeys)(
    "is rejected with a plaintext %s, and accepted with a masked one",
    (key) => {
      const errorWith = (value: string): string =>
        errorOf(planText([], { config: { [`hybrid:${key}`]: value } }));
      expect(errorWith("real-value")).toMatch(/^contains plaintext secrets/);
      expect(errorWith("real-value")).not.toContain("real-value");
      expect(errorWith("[secret]")).toBe("accepted");
    },
  );

  it("is accepted with the dummy of a secret that only some stacks have", () => {
    expect(errorOf(planText([], { config: { "hybrid:backupSecretKey": "dummy" } }))).toBe(
      "accepted",
    );
  });

  it("combines the steps of a resource into one action", () => {
    const text = planText([{ type: serverType, name: "a", action: "replace" }]);
    const [step] = (JSON.parse(text) as { steps: Record<string, unknown>[] }).steps;
    const { oldState, newState, ...rest } = step ?? {};
    const steps = [
      { ...rest, op: "delete-replaced", oldState },
      { ...rest, op: "replace", oldState, newState },
      { ...rest, op: "create-replacement", newState },
    ];
    const { resources, stack } = readPlan(planText([], { steps }));

    expect(stack).toBe("prod");
    expect(resources.map(({ name, type, action }) => [name, type, action])).toEqual([
      ["a", serverType, "replace"],
    ]);
  });
});
