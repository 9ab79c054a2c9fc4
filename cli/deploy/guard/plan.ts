import type { OwnCosts } from "../../../config/model/cost/ownersBill";

/** Operations of the engine (3.259) in a preview. */
export const operations = [
  "same",
  "create",
  "update",
  "delete",
  "replace",
  "create-replacement",
  "delete-replaced",
  "read",
  "read-replacement",
  "refresh",
  "discard",
  "discard-replaced",
  "remove-pending-replace",
  "import",
  "import-replacement",
] as const;

/** What a plan does to a resource in all its steps. */
export type Action = "same" | "create" | "update" | "replace" | "delete";

/** Combines the engine's operations on one resource into one action. */
export function actionOf(steps: readonly string[]): Action {
  const has = (...some: readonly string[]): boolean => steps.some((step) => some.includes(step));
  const isCreated = has("create", "import", "read");
  if (has("replace", "create-replacement", "delete-replaced")) return "replace";
  if (has("import-replacement", "read-replacement")) return "replace";
  if (has("delete", "discard", "discard-replaced", "remove-pending-replace")) {
    return isCreated ? "replace" : "delete";
  }
  if (has("update")) return "update";
  return isCreated ? "create" : "same";
}

/** A resource before or after the plan. */
export interface ResourceState {
  readonly type: string;
  readonly inputs: Readonly<Record<string, unknown>>;
  readonly outputs?: Readonly<Record<string, unknown>> | undefined;
  readonly parent?: string | undefined;
  readonly isProtected: boolean;
  readonly retainOnDelete: boolean;
  /** URNs of all dependencies. */
  readonly dependencies: readonly string[];
  /** URNs of the resources whose outputs an input uses, by input. */
  readonly propertyDependencies: Readonly<Record<string, readonly string[]>>;
  /** Such as `BeforeUpdate` and `AfterCreate`. */
  readonly hooks: readonly string[];
  /** Errors of a creation or update that has failed halfway. */
  readonly initErrors?: readonly string[] | undefined;
  /** Time of the creation or the import, ISO 8601. */
  readonly created?: string | undefined;
}

export interface PlannedResource {
  readonly urn: string;
  readonly type: string;
  /** The last part of the URN. */
  readonly name: string;
  readonly action: Action;
  /** Whether a created resource existed before, and is only added to the state. */
  readonly isImported: boolean;
  /** Undefined if the plan creates the resource. */
  readonly before?: ResourceState | undefined;
  /** Undefined if the plan deletes the resource. */
  readonly after?: ResourceState | undefined;
  /** Changed inputs; empty if the engine does not name them. */
  readonly changed: readonly string[];
}

export interface Plan {
  readonly stack: string;
  readonly resources: readonly PlannedResource[];
  readonly ownCosts?: OwnCosts;
  /** Of the program. */
  readonly warnings?: readonly string[];
}

/** The new state of a resource, or the old one if the plan deletes it. */
export const latestState = ({ before, after }: PlannedResource): ResourceState | undefined =>
  after ?? before;

export const isReplacedOrDeleted = ({ action }: PlannedResource): boolean =>
  action === "replace" || action === "delete";

/** Whether the plan removes a resource from the state only. */
export const isRetained = ({ action, before }: PlannedResource): boolean =>
  action === "delete" && before?.retainOnDelete === true;
