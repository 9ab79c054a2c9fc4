import * as policy from "@pulumi/policy";
import { programInputs } from "../../policies/engine/program";
import type { rules } from "../../policies/rules";
import { withoutNulls } from "../../base/values";

/** The package exports both without type declarations. */
const { UnknownValueError, unknownCheckingProxy } = policy as unknown as {
  readonly UnknownValueError: new () => Error;
  readonly unknownCheckingProxy: (properties: object) => object;
};

type Rule = (typeof rules)[number];
type StackRule = Extract<Rule, { validateStack: unknown }>;
type PolicyResource = Parameters<StackRule["validateStack"]>[0]["resources"][number];

interface Named {
  readonly type: string;
  readonly name: string;
}

/** A resource as the engine shows it to the rules. */
export interface Subject extends Named {
  /** What resource rules see. */
  readonly inputs?: Readonly<Record<string, unknown>>;
  /** What stack rules see; the inputs when absent. */
  readonly outputs?: Readonly<Record<string, unknown>>;
  readonly protect?: boolean;
  readonly parent?: Named;
  readonly ignoreChanges?: readonly string[];
  /** Resources it is created after. */
  readonly dependencies?: readonly Named[];
  /** For each input, the resources that its value comes from. */
  readonly propertyDependencies?: Readonly<Record<string, readonly Named[]>>;
}

export interface Verdict {
  readonly violations: readonly string[];
  /** For each violation the URN it was reported at; resource rules report at the resource. */
  readonly urns: readonly (string | undefined)[];
  /** What the rule could not check because a preview does not know it. */
  readonly unchecked: readonly string[];
}

/** The engine's placeholder for an unknown value. */
export const unknown = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";

/** Called for every property that a rule reads. */
export type Watch = (read: {
  readonly subject: Subject;
  readonly side: "inputs" | "outputs";
  readonly path: readonly string[];
}) => void;

/** Wraps a value in a proxy that calls `onRead` for each property access. */
function watched<T>(value: T, onRead: (path: readonly string[]) => void): T {
  if (typeof value !== "object" || value === null) return value;
  return new Proxy(value, {
    get: (target, key): unknown => {
      const child: unknown = Reflect.get(target, key);
      if (typeof key === "symbol" || !Object.hasOwn(target, key) || key === "length") return child;
      onRead([key]);
      return watched(child, (path) => {
        onRead([key, ...path]);
      });
    },
  });
}

/** The URN of a test resource. */
export const urnOf = ({ type, name }: Named): string => `urn:pulumi:test::hybrid::${type}::${name}`;

const notApplicable = (): never => {
  throw new Error("no rule of this pack declares itself not applicable");
};

function policyOptions({
  protect = false,
  ignoreChanges = [],
  parent,
}: Subject): PolicyResource["opts"] {
  return {
    protect,
    ignoreChanges: [...ignoreChanges],
    aliases: [],
    additionalSecretOutputs: [],
    customTimeouts: { createSeconds: 0, updateSeconds: 0, deleteSeconds: 0 },
    ...(parent && { parent: urnOf(parent) }),
  };
}

const configuration =
  (config: object): Parameters<StackRule["validateStack"]>[0]["getConfig"] =>
  () =>
    config as never;

const stackTags: ReadonlyMap<string, string> = new Map();

const urnsBySubject = new WeakMap<Named, string>();

/** A map hashes each new string, so the mutated programs share the URNs of their resources. */
function sharedUrn(named: Named): string {
  let urn = urnsBySubject.get(named);
  if (urn === undefined) urnsBySubject.set(named, (urn = urnOf(named)));
  return urn;
}

const common = (subject: Subject, config: object, props: object) => ({
  props,
  type: subject.type,
  name: subject.name,
  urn: sharedUrn(subject),
  opts: policyOptions(subject),
  stackTags,
  isType: () => false,
  asType: () => undefined,
  getConfig: configuration(config),
  notApplicable,
});

type Side = "inputs" | "outputs";

/** Cached as in the pack, because thousands of mutated programs share most of their resources. */
const shown = { inputs: new WeakMap<Subject, object>(), outputs: new WeakMap<Subject, object>() };

const propertiesOf = ({ inputs, outputs = inputs }: Subject, side: Side): object =>
  withoutNulls({ ...(side === "outputs" ? outputs : inputs) });

/** Properties as a rule sees them. */
function shownProps(subject: Subject, side: Side, watch?: Watch): object {
  if (watch !== undefined) {
    return unknownCheckingProxy(
      watched(propertiesOf(subject, side), (path) => {
        watch({ subject, side, path });
      }),
    );
  }
  const props = shown[side].get(subject) ?? unknownCheckingProxy(propertiesOf(subject, side));
  shown[side].set(subject, props);
  return props;
}

function policyResources(
  subjects: readonly Subject[],
  config: object,
  watch?: Watch,
): PolicyResource[] {
  const resources = subjects.map((subject): PolicyResource => ({
    ...common(subject, config, shownProps(subject, "outputs", watch)),
    dependencies: [],
    propertyDependencies: {},
  }));
  const byUrn = new Map(resources.map((resource) => [resource.urn, resource]));
  const found = (named: Named): readonly PolicyResource[] => {
    const resource = byUrn.get(sharedUrn(named));
    return resource === undefined ? [] : [resource];
  };
  subjects.forEach(({ parent, dependencies = [], propertyDependencies = {} }, index) => {
    const resource = resources[index];
    const above = parent && byUrn.get(sharedUrn(parent));
    if (resource === undefined) return;
    if (above !== undefined) resource.parent = above;
    resource.dependencies.push(...dependencies.flatMap(found));
    for (const [input, sources] of Object.entries(propertyDependencies)) {
      resource.propertyDependencies[input] = sources.flatMap(found);
    }
  });
  return resources;
}

/** For each list of `asOneRun`, the resources that the pack has collected from it. */
const runs = new WeakMap<readonly Subject[], unknown>();

/** A copy of a program whose rules share what they have read, as in one preview. So Helm renders a chart once. */
export function asOneRun(subjects: readonly Subject[]): readonly Subject[] {
  const program = [...subjects];
  runs.set(program, undefined);
  return program;
}

/**
 * Runs a rule as the policy SDK does. The stack is the first resource. Reading an unknown property ends the
 * rule, and is reported as unchecked instead of as a violation.
 */
export async function violationsOf(
  rule: Rule,
  subjects: readonly Subject[],
  config: object = {},
  watch?: Watch,
): Promise<Verdict> {
  const violations: string[] = [];
  const urns: (string | undefined)[] = [];
  const unchecked: string[] = [];
  const report = (message: string, urn?: string): void => {
    violations.push(message);
    urns.push(urn);
  };
  const run = async (validate: () => Promise<void> | void): Promise<void> => {
    try {
      await validate();
    } catch (error) {
      if (!(error instanceof UnknownValueError)) throw error;
      unchecked.push(error.message);
    }
  };

  const shownAs = (subject: Subject) =>
    common(subject, config, shownProps(subject, "inputs", watch));
  const seen = [{ type: "pulumi:pulumi:Stack", name: "hybrid-test" }, ...subjects];
  const validations = "validateResource" in rule ? [rule.validateResource ?? []].flat() : [];
  const isCollected = runs.has(subjects) && runs.get(subjects) === programInputs.resources;
  for (const subject of isCollected && validations.length === 0 ? [] : seen) {
    const resource = shownAs(subject);
    if ("validateStack" in rule) programInputs.note(resource);
    // At the stack, such a rule would delete the notes of the rules that have run before it.
    if ("validateStack" in rule && subject.type === "pulumi:pulumi:Stack") continue;
    for (const validate of validations) await run(() => validate(resource, report));
  }
  if ("validateStack" in rule) {
    if (runs.has(subjects)) runs.set(subjects, programInputs.resources);
    const stack = {
      resources: policyResources(subjects, config, watch),
      stackTags,
      getConfig: configuration(config),
      notApplicable,
    };
    await run(() => rule.validateStack(stack, report));
  }
  return { violations, urns, unchecked };
}
