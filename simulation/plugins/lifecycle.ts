import { isDeepStrictEqual } from "node:util";
import { randomBytes } from "node:crypto";
import { valueAt } from "../../base/json";
import { unknownValue } from "../../base/pulumi/engineValues";
import { checkRawState } from "./bridge";
import { withDefaults, withoutNulls } from "./defaults";
import { type Change, changesBetween } from "./diff";
import { prunedTo, refreshProperties } from "./drift";
import type { Inventory, Item } from "./inventory";
import {
  type Created,
  type ProviderModel,
  type CheckFailure,
  type ResourceModel,
  type ResourceContext,
  InitFailedError,
  VendorError,
} from "./model";
import { officialChanges } from "./officialDiff";
import type { ResourceBehavior } from "./tables/table";
import { schemaFailures } from "./checkInputs";
import {
  type Properties,
  containsUnknown,
  markSecrets,
  merged,
  revealAll,
  withValue,
} from "./values";

export interface Target {
  readonly type: string;
  /** Name of the resource in the program. */
  readonly name: string;
}

export interface Identified extends Target {
  readonly id: string;
}

/** A resource in the engine's state, in wire format. */
export interface Recorded {
  readonly inputs: Properties;
  readonly outputs: Properties;
  /** The resource's option `ignoreChanges`. */
  readonly ignored?: readonly string[];
}

/** The old values of the inputs. An official plugin takes them from the old outputs, not from the old inputs. */
function priorInputs(
  { inputs, outputs, ignored = [] }: Recorded,
  { properties }: ResourceBehavior,
): Properties {
  const [given, stored] = [revealAll(inputs), revealAll(outputs)];
  const kept = nonNullProperties(given, Object.keys(stored));
  // Blocks that the vendor has and the program lacks count as removed.
  const blocks = Object.entries(properties)
    .filter(
      ([key, { type, isComputed }]) =>
        type.startsWith("object") && !isComputed && !ignored.includes(key),
    )
    .map(([key]) => key);
  return {
    ...nonNullProperties(stored, blocks),
    ...refreshProperties(kept, stored),
    ...nonNullProperties(given, ignored),
  };
}

const nonNullProperties = (properties: Properties, names: readonly string[]): Properties =>
  Object.fromEntries(
    names.flatMap((name) => {
      const value = properties[name];
      return value === undefined || value === null ? [] : [[name, value] as const];
    }),
  );

/** Whether inputs equal those of the base of a preview, which stores the outputs of what is not simulated as a mark. */
function hasSameUnknowns(olds: Properties, news: Properties): boolean {
  const unmarked = (inputs: Properties): unknown =>
    JSON.parse(JSON.stringify(inputs).replaceAll(`stored:${unknownValue}`, unknownValue));
  return containsUnknown(news) && isDeepStrictEqual(unmarked(olds), unmarked(news));
}

const timeout = (timeoutSeconds: number): { readonly timeoutSeconds?: number } =>
  timeoutSeconds > 0 ? { timeoutSeconds } : {};

/** An object that exists but did not become ready. The engine stores it in the state. */
export class IncompleteError extends Error {
  public constructor(
    message: string,
    public readonly item: Item,
  ) {
    super(message);
  }
}

/** Creates, reads, updates and deletes the resources of a provider. */
export class Lifecycle {
  /** The provider's configuration, secrets in clear. */
  public config: Properties = {};

  public constructor(
    private readonly provider: ProviderModel,
    private readonly inventory: Inventory,
    private readonly signal = new AbortController().signal,
  ) {}

  /** A type without a model can be previewed, but not created. */
  public modelOf(type: string): ResourceModel {
    const create = (): never => {
      throw new VendorError(
        `${type}: not simulated. Fix: leave it out of this stack, or add it to simulation/plugins/providers/${this.provider.name}.ts`,
      );
    };
    return this.provider.resource(type) ?? { create };
  }

  #context({ type, name }: Target): ResourceContext {
    const { config, inventory, signal } = this;
    return { type, name, config, inventory, signal };
  }

  /** Inputs in the format of the type's model. */
  #plain(type: string, inputs: Properties): Properties {
    return this.modelOf(type).behavior === undefined ? inputs : withoutNulls(inputs);
  }

  #recorded(type: string, { inputs, outputs }: Recorded): Recorded {
    return { inputs: revealAll(this.#plain(type, inputs)), outputs: revealAll(outputs) };
  }

  /** The inputs as the state stores them, with defaults and a generated name. */
  public check(
    { type, name }: Target,
    olds: Properties,
    news: Properties,
    seed: string,
  ): Properties {
    const { autonamed, behavior } = this.modelOf(type);
    if (autonamed === undefined || (valueAt(news, ...autonamed) ?? null) !== null) {
      return behavior === undefined ? news : withDefaults(behavior, news);
    }
    const suffix = (seed === "" ? randomBytes(4).toString("hex") : seed).slice(0, 8);
    const generated = valueAt(olds, ...autonamed) ?? `${name}-${suffix}`;
    return behavior === undefined
      ? withValue(news, autonamed, generated)
      : withDefaults(behavior, news, withValue({}, autonamed, generated));
  }

  /** The changes of an update to these inputs. */
  public changes({ type }: Target, olds: Recorded, news: Properties): Change[] {
    if (hasSameUnknowns(olds.inputs, news)) return [];
    const { behavior, replaceOnChange = [], rereadLists = [], stored } = this.modelOf(type);
    if (stored !== undefined) {
      const real = changesBetween(stored(olds.inputs), news, []).map(({ path }) => path);
      return changesBetween(olds.inputs, news, replaceOnChange).filter(
        ({ path, kind }) => kind !== "delete" || real.includes(path),
      );
    }
    const lists = nonNullProperties(olds.outputs, rereadLists);
    return behavior === undefined
      ? changesBetween(olds.inputs, news, replaceOnChange)
      : officialChanges(
          behavior,
          { ...olds, inputs: { ...priorInputs(olds, behavior), ...lists } },
          news,
        );
  }

  public checkFailures({ type }: Target, inputs: Properties): readonly CheckFailure[] {
    const { behavior, checkInputs } = this.modelOf(type);
    const plain = revealAll(this.#plain(type, inputs));
    const bySchema = behavior === undefined ? [] : schemaFailures(behavior, plain);
    return [...bySchema, ...(checkInputs?.(plain) ?? [])];
  }

  /** @throws IncompleteError when the object exists, but did not become ready */
  public async create(target: Target, inputs: Properties, timeoutSeconds = 0): Promise<Item> {
    const model = this.modelOf(target.type);
    const creation = {
      ...this.#context(target),
      ...timeout(timeoutSeconds),
      inputs: revealAll(this.#plain(target.type, inputs)),
    };
    const create = async (): Promise<Created> => (await model.create?.(creation)) ?? {};
    return this.#complete(target, inputs, create);
  }

  /** Previews a creation, or an update of `olds`. @throws Error if the vendor would reject it */
  public async dryRun(target: Target, news: Properties, olds?: Recorded): Promise<void> {
    const { type } = target;
    const { dryRun } = this.modelOf(type);
    if (dryRun === undefined) return;
    const inputs = revealAll(this.#plain(type, news));
    if (containsUnknown(inputs)) return;
    await dryRun({ ...this.#context(target), inputs }, olds && this.#recorded(type, olds));
  }

  /** Creates or updates the object, and returns what the state stores. */
  async #complete(
    { type }: Target,
    inputs: Properties,
    apply: () => Promise<Created>,
  ): Promise<Item> {
    const model = this.modelOf(type);
    const itemOf = ({ id, outputs = {} }: Created): Item => ({
      type,
      id: id ?? `${this.inventory.next("id")}`,
      inputs,
      outputs: markSecrets(merged(outputs, this.#plain(type, inputs)), model.secretOutputs ?? []),
    });
    try {
      const item = itemOf(await apply());
      checkRawState(this.provider, type, item.outputs);
      if (model.read === undefined) this.inventory.put(item);
      return item;
    } catch (error) {
      throw error instanceof InitFailedError
        ? new IncompleteError(error.message, itemOf(error.created))
        : error;
    }
  }

  /** The current object, or undefined if it does not exist. Without `recorded`, this is an import. */
  public async read(target: Identified, recorded?: Recorded): Promise<Item | undefined> {
    const item = await this.#find(target, recorded);
    if (item !== undefined) checkRawState(this.provider, target.type, item.outputs);
    return item;
  }

  async #find(target: Identified, recorded?: Recorded): Promise<Item | undefined> {
    const { type } = target;
    const model = this.modelOf(type);
    const { inputs, outputs } = recorded ?? { inputs: {}, outputs: {} };
    const isImported = Object.keys(inputs).length === 0;
    const id = (isImported ? model.importedId?.(target.id) : undefined) ?? target.id;
    if (model.isStateOnly && recorded !== undefined) return { type, id, ...recorded };
    if (model.read === undefined) return this.inventory.get(type, id);
    const found = await model.read({
      ...this.#context(target),
      ...this.#recorded(type, { inputs, outputs }),
      id,
    });
    if (found === undefined) return undefined;
    const marked = markSecrets(found, model.secretOutputs ?? []);
    return {
      type,
      id,
      inputs: isImported
        ? nonNullProperties(marked, model.behavior?.imported ?? model.importedInputs ?? [])
        : refreshProperties(
            inputs,
            model.ignoresAdditions ? prunedTo(revealAll(inputs), found) : found,
          ),
      outputs: merged(marked, refreshProperties(outputs, found)),
    };
  }

  /** The outputs for the preview of an update: the new inputs, and the computed values of the old outputs. */
  public previewOutputs({ type }: Target, olds: Recorded, news: Properties): Properties {
    const kept = Object.entries(olds.outputs).filter(
      ([key]) => !Object.hasOwn(olds.inputs, key) || isDeepStrictEqual(olds.inputs[key], news[key]),
    );
    const { secretOutputs = [] } = this.modelOf(type);
    return markSecrets({ ...this.#plain(type, news), ...Object.fromEntries(kept) }, secretOutputs);
  }

  /** @returns the new outputs */
  public async update(
    target: Identified,
    olds: Recorded,
    news: Properties,
    timeoutSeconds = 0,
  ): Promise<Properties> {
    const { type, id } = target;
    const model = this.modelOf(type);
    if ((await this.#find(target, olds)) === undefined) {
      throw new VendorError(`${type} '${id}': does not exist. Fix: run 'pulumi refresh'`);
    }
    const change = {
      ...this.#context(target),
      ...this.#recorded(
        type,
        model.behavior === undefined
          ? olds
          : { ...olds, inputs: priorInputs(olds, model.behavior) },
      ),
      ...timeout(timeoutSeconds),
      id,
      news: revealAll(this.#plain(type, news)),
    };
    let found: Properties = {};
    const { outputs } = await this.#complete(target, news, async () => {
      found = (await model.update?.(change)) ?? {};
      return { id, outputs: { ...this.previewOutputs(target, olds, news), ...found } };
    });
    // An update ends with a read, which also finds the entries that others have added to a list, and empty ones.
    const lists = Object.entries(found).filter(([key, list]) => {
      const own = outputs[key];
      if (!Array.isArray(list) || !Array.isArray(own)) return false;
      return list.length > own.length || model.rereadLists?.includes(key) === true;
    });
    return { ...outputs, ...Object.fromEntries(lists) };
  }

  /** @throws VendorError for a missing object, if the official plugin also fails */
  public async delete(target: Identified, recorded: Recorded, timeoutSeconds = 0): Promise<void> {
    const { type, id, name } = target;
    const model = this.modelOf(type);
    if (model.behavior?.missing === "fails" && (await this.#find(target, recorded)) === undefined) {
      throw new VendorError(
        `${type} '${name === "" ? id : name}': cannot be deleted, does not exist. ` +
          "Fix: run 'pulumi refresh', then this command again.",
      );
    }
    await model.delete?.({
      ...this.#context(target),
      ...this.#recorded(type, recorded),
      ...timeout(timeoutSeconds),
      id,
    });
    this.inventory.remove(type, id);
  }
}
