import { splitWords } from "../../../base/splitWords";
import type { Properties, Value } from "../values";

type Scalar = "boolean" | "integer" | "number" | "string";

/** How the official plugin handles one input property. */
export interface PropertyBehavior {
  /** `[]` marks a list, `{}` a map. */
  readonly type: Scalar | `${Scalar}[]` | `${Scalar}{}` | "object" | "object[]";
  readonly isRequired?: true;
  /** Default that `check` adds to the inputs. */
  readonly default?: Value;
  /** Default that `diff` uses, but `check` does not add. */
  readonly implied?: Value;
  /** The default is the resource's name with a random suffix. */
  readonly isAutonamed?: true;
  /** If the program does not set the property, the vendor's value stays. */
  readonly isComputed?: true;
  /** The order of the items is irrelevant. */
  readonly isSet?: true;
  /** Result of `diff` for a changed value. */
  readonly change: "none" | "replace" | "update";
  /** Property that `diff` reports as replaced; default: the changed one. */
  readonly reason?: string;
}

export interface ResourceBehavior {
  /**
   * Terraform library of the resource. With `sdk`, `check` lists the added defaults in `__defaults`,
   * `diff` reports full paths, and an empty value equals an absent one.
   */
  readonly library: "framework" | "sdk";
  /** Version of the state's format, which the plugin records in the output `__meta`; default: 0. */
  readonly schemaVersion?: number;
  /** Set if the deletion of a missing object fails. */
  readonly missing?: "fails";
  /** Inputs that an import restores; undefined if the provider cannot import the type. */
  readonly imported?: readonly string[];
  /** By path. `[]` means each item of a list. */
  readonly properties: Readonly<Record<string, PropertyBehavior>>;
  /** Outputs that `diff` also reports if one of these inputs changes. */
  readonly recomputed?: {
    readonly outputs: readonly string[];
    readonly by: readonly string[];
  };
}

/** Behavior of one release of an official plugin, by resource type. */
export interface ProviderTable {
  readonly provider: string;
  readonly version: string;
  /** Set if the table was derived from the plugin's source, not from a running plugin. */
  readonly isFromSource?: true;
  readonly resources: Readonly<Record<string, ResourceBehavior>>;
}

const parsed = (text: string): Value => {
  try {
    return JSON.parse(text) as Value;
  } catch {
    return text;
  }
};

function changeOf(has: (flag: string) => boolean): PropertyBehavior["change"] {
  if (has("replaces")) return "replace";
  return has("ignored") ? "none" : "update";
}

/**
 * The properties of a resource, grouped by type and traits: `"string required": "name type"`.
 * `path=value` gives a default, `path~value` an implied value. The trait `__meta` sets `reason`.
 *
 * @param blocks defaults that are objects or lists, by path
 */
export function properties(
  groups: Readonly<Record<string, string>>,
  blocks: Properties = {},
): ResourceBehavior["properties"] {
  const rows = Object.entries(groups).flatMap(([group, paths]) => {
    const [type, ...traits] = group.split(" ");
    const has = (trait: string): boolean => traits.includes(trait);
    return splitWords(paths).map((word): [string, PropertyBehavior] => {
      const [, path = "", sign, text = ""] = /^([^=~]+)([=~])?(.*)$/.exec(word) ?? [];
      const block = blocks[path];
      return [
        path,
        {
          type: type as PropertyBehavior["type"],
          ...(has("required") && { isRequired: true }),
          ...(has("autonamed") && { isAutonamed: true }),
          ...(has("computed") && { isComputed: true }),
          ...(has("set") && { isSet: true }),
          ...(has("__meta") && { reason: "__meta" }),
          ...(sign === "=" && { default: parsed(text) }),
          ...(sign === "~" && { implied: parsed(text) }),
          ...(block !== undefined && { default: block }),
          change: changeOf(has),
        },
      ];
    });
  });
  return Object.fromEntries(rows);
}

/** Path of a property below another one; `parent` ends with `[]` for the items of a list. */
export const childPath = (parent: string, key: string): string =>
  parent === "" ? key : `${parent}.${key}`;

/** Properties of one object, by key. */
export const childrenOf = (
  { properties }: ResourceBehavior,
  parent: string,
): readonly (readonly [key: string, PropertyBehavior])[] =>
  Object.entries(properties).flatMap(([path, behavior]) => {
    const key = path.slice(path.lastIndexOf(".") + 1);
    return childPath(parent, key) === path ? [[key, behavior] as const] : [];
  });
