import { VendorError } from "../vendorError";
import type { Inventory } from "./inventory";
import type { ProviderTable, ResourceBehavior } from "./tables/table";
import type { Properties } from "./values";

export { VendorError };

/** Result of a creation. */
export interface Created {
  /** Default: a number. */
  readonly id?: string;
  /** Computed values. Inputs with the same name have priority. */
  readonly outputs?: Properties;
}

/** An object was created but did not become ready. The state stores it. */
export class InitFailedError extends VendorError {
  public constructor(
    message: string,
    public readonly created: Required<Created>,
  ) {
    super(message);
  }
}

/** The resource of a request, and its provider. */
export interface ResourceContext {
  readonly type: string;
  /** Name of the resource in the program; may be empty. */
  readonly name: string;
  /** The provider's configuration, secrets in clear. */
  readonly config: Properties;
  readonly inventory: Inventory;
  /** Aborted when the run is cancelled. */
  readonly signal: AbortSignal;
}

export interface CreateRequest extends ResourceContext {
  /** The checked inputs in clear. */
  readonly inputs: Properties;
  /** The resource's timeout; default: that of the provider. */
  readonly timeoutSeconds?: number;
}

export interface ExistingResource extends ResourceContext {
  readonly id: string;
  /** From the state, secrets in clear; empty for an import. */
  readonly inputs: Properties;
  readonly outputs: Properties;
  /** The resource's timeout; default: that of the provider. */
  readonly timeoutSeconds?: number;
}

export interface UpdateRequest extends ExistingResource {
  /** The new inputs, in clear. */
  readonly news: Properties;
}

/** An invalid input, which `check` reports. */
export interface CheckFailure {
  /** Path of the input in the engine's notation. */
  readonly property: string;
  readonly reason: string;
}

/** The simulation of one resource type. By default, the outputs are the inputs. */
export interface ResourceModel {
  /** `check` and `diff` of the official plugin. */
  readonly behavior?: ResourceBehavior;
  /** Paths whose change replaces the object, such as `metadata.name`. */
  readonly replaceOnChange?: readonly string[];
  /** Path of the input whose default is generated from the resource's name. */
  readonly autonamed?: readonly string[];
  /** Outputs that are secret in addition to secret inputs. */
  readonly secretOutputs?: readonly string[];
  /** Lists that are stored and compared as the vendor has them, with all keys, also right after an update. */
  readonly rereadLists?: readonly string[];
  /** Outputs that an import adopts as inputs, for types without `behavior`. */
  readonly importedInputs?: readonly string[];
  /** Returns the id in the state for the id of an import; default: the same. */
  readonly importedId?: (given: string) => string;
  /** Set if the resource exists only in the state, so that a refresh changes nothing. */
  readonly isStateOnly?: true;
  /** Set if a refresh adopts into the inputs neither further keys nor further entries of a list. */
  readonly ignoresAdditions?: true;
  /** The inputs without the values that the vendor does not store. Their removal is no change. */
  readonly stored?: (inputs: Properties) => Properties;
  /** Additional checks of the inputs. */
  readonly checkInputs?: (inputs: Properties) => readonly CheckFailure[];
  readonly create?: (creation: CreateRequest) => Promise<Created> | Created;
  /** Tries a creation, or an update of `olds`, in a preview. Not called while an input is unknown. */
  readonly dryRun?: (
    change: CreateRequest,
    olds?: Pick<ExistingResource, "inputs" | "outputs">,
  ) => Promise<void>;
  /** Returns the current outputs, or undefined if the object does not exist; default: from the inventory. */
  readonly read?: (
    existing: ExistingResource,
  ) => Promise<Properties | undefined> | Properties | undefined;
  /** Returns the outputs that changed; other computed outputs stay the same. */
  readonly update?: (change: UpdateRequest) => Promise<Properties> | Properties;
  /** Must succeed for an object that does not exist. */
  readonly delete?: (existing: ExistingResource) => Promise<void> | void;
}

export interface Invocation {
  readonly args: Properties;
  readonly config: Properties;
  readonly inventory: Inventory;
  /** Aborted when the run is cancelled. */
  readonly signal: AbortSignal;
}

/** A provider function. Its arguments are in clear; secrets in its result are marked. */
export type FunctionModel = (invocation: Invocation) => Promise<Properties> | Properties;

/** One simulated provider. */
export interface ProviderModel {
  readonly name: string;
  /** Version of the Terraform bridge; default: that of the pinned plugin. */
  readonly bridge?: string | undefined;
  /** The model of a type, if the provider has it. */
  readonly resource: (type: string) => ResourceModel | undefined;
  readonly functions: Readonly<Record<string, FunctionModel>>;
  /** Returns the provider arguments whose change replaces the provider and all its resources. */
  readonly replaceProviderOn?: (olds: Properties, news: Properties) => readonly string[];
}

/** Models by type. */
export const fromTable =
  (table: Readonly<Record<string, ResourceModel>>) =>
  (type: string): ResourceModel | undefined =>
    Object.hasOwn(table, type) ? table[type] : undefined;

/** Models by type, with `check` and `diff` of the official plugin. */
export const withOfficialBehavior = (
  { resources }: ProviderTable,
  models: Readonly<Record<string, ResourceModel>>,
): ProviderModel["resource"] =>
  fromTable(
    Object.fromEntries(
      Object.entries(models).map(([type, model]) => {
        const behavior = resources[type];
        if (behavior === undefined) return [type, model];
        const isAutonamed = behavior.properties["name"]?.isAutonamed === true;
        return [type, { ...model, behavior, ...(isAutonamed && { autonamed: ["name"] }) }];
      }),
    ),
  );
