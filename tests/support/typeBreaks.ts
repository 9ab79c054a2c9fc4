/* Compares the exported types of a release with the current ones. `node tools/package/report.js types` prints both. */

/** An index of `nodes`. */
type Id = number;

interface Member {
  readonly type: Id;
  readonly optional?: true;
  /** A key of the stack file. */
  readonly setting?: true;
}

interface Call {
  readonly parameters: readonly Id[];
  readonly required: number;
  readonly result: Id;
}

interface TypeNode {
  readonly union?: readonly Id[];
  readonly primitive?: string;
  readonly literal?: string;
  /** The types of dependencies that it is or extends, the nearest first. `of` has the arguments of the first. */
  readonly library?: readonly string[];
  readonly of?: readonly Id[];
  readonly members?: Readonly<Record<string, Member>>;
  readonly isClass?: true;
  readonly index?: Id;
  readonly calls?: readonly Call[];
}

/** The exports by `<file>: <name>`. `classes` has the types of instances. */
export type TypeGraph = Readonly<Record<Kind, Readonly<Record<string, Id>>>> & {
  readonly nodes: readonly TypeNode[];
};

/** A program reads a result, and writes an argument. */
type Use = "read" | "write";

const kinds = ["types", "classes", "values"] as const;
type Kind = (typeof kinds)[number];

/** Each is the rest of a path, and what is wrong there. */
type Breaks = readonly string[];

const below = (path: string, breaks: Breaks): Breaks => breaks.map((one) => path + one);
const fewest = (lists: readonly Breaks[]): Breaks | undefined =>
  lists.toSorted((a, b) => a.length - b.length)[0];
const nameOf = ({ literal, primitive, library }: TypeNode): string =>
  literal ?? primitive ?? library?.[0] ?? "an object";

const variantsOf = ({ nodes }: TypeGraph, id: Id) =>
  (nodes[id]?.union ?? [id]).map((one) => ({ id: one, ...nodes[one] }));

/** Without a look at the members. A text or a number that is read, such as a version, may have another value. */
function fits(source: TypeNode, target: TypeNode, use: Use): boolean {
  if (source.primitive !== target.primitive)
    return target.primitive === "object" && source.primitive === undefined;
  const base = target.library?.at(target.members ? -1 : 0);
  if (base !== undefined) return source.library?.includes(base) === true;
  if (source.of !== undefined) return false;
  return use === "read" || target.literal === undefined || target.literal === source.literal;
}

/** What a program could do with the exports of `released`, and cannot do with those of `current`. */
export function typeBreaks(released: TypeGraph, current: TypeGraph): Breaks {
  // The breaks of an exported type are reported under its own name only.
  const exported = new Set(
    (["types", "classes"] as const).flatMap((kind) =>
      Object.entries(released[kind]).map(([name, id]) => `${id} ${current[kind][name]}`),
    ),
  );
  const known = new Map<string, Breaks>();

  function compare(old: Id, now: Id, use: Use): Breaks {
    if (exported.has(`${old} ${now}`)) return [];
    const key = `${old} ${now} ${use}`;
    // The empty list ends the comparison of a recursive type.
    if (!known.has(key)) known.set(key, []).set(key, compareVariants(old, now, use));
    return known.get(key) ?? [];
  }

  function compareVariants(old: Id, now: Id, use: Use): Breaks {
    const [olds, nows] = [variantsOf(released, old), variantsOf(current, now)];
    const [sources, targets] = use === "read" ? [nows, olds] : [olds, nows];
    if (targets.some(({ primitive = "" }) => /^(any|unknown|void)$/.test(primitive))) return [];
    return sources.flatMap((source) => {
      if (/^(any|never)$/.test(source.primitive ?? "")) return [];
      const tried = targets
        .filter((target) => fits(source, target, use))
        .map((target) => {
          const [a, b] = use === "read" ? [target, source] : [source, target];
          return a.id === old && b.id === now ? compareParts(a, b, use) : compare(a.id, b.id, use);
        });
      return fewest(tried) ?? `: ${use === "read" ? "can now be" : "refuses"} ${nameOf(source)}`;
    });
  }

  function compareCalls(old: Call, now: Call, use: Use): Breaks {
    const [called, declared] = use === "read" ? [now, old] : [old, now];
    return [
      ...(called.required > declared.required ? [`: has ${now.required} required arguments`] : []),
      ...old.parameters.flatMap((id, index) =>
        below(`(${index + 1})`, kept(id, now.parameters[index], use === "read" ? "write" : "read")),
      ),
      ...below("()", compare(old.result, now.result, use)),
    ];
  }

  const kept = (old: Id, now: Id | undefined, use: Use): Breaks =>
    now === undefined ? [": is removed"] : compare(old, now, use);

  function compareParts(old: TypeNode, now: TypeNode, use: Use): Breaks {
    const [had, has] = [old.members ?? {}, now.members ?? {}];
    // A program gets an instance from its constructor, and its settings from the schema, which adds the default of a new key.
    const demanded = Object.entries(use === "write" && !old.isClass ? has : {}).filter(
      ([name, { optional, setting }]) => !optional && (had[name] ? had[name].optional : !setting),
    );
    return [
      ...demanded.map(([name]) => `.${name}: is now required`),
      ...Object.entries(had).flatMap(([name, { type, optional }]) =>
        below(`.${name}`, kept(type, has[name]?.type ?? (optional && now.index), use)),
      ),
      ...(old.index === undefined ? [] : below("[]", kept(old.index, now.index, use))),
      ...(old.of ?? []).flatMap((id, index) => below("[]", kept(id, now.of?.[index], use))),
      ...(old.calls ?? []).flatMap(
        (call) =>
          fewest((now.calls ?? []).map((one) => compareCalls(call, one, use))) ?? "(): is removed",
      ),
    ];
  }

  const breaks = kinds.flatMap((kind) =>
    Object.entries(released[kind]).flatMap(([name, old]) => {
      const now = current[kind][name];
      if (kind === "values" || now === undefined) return below(name, kept(old, now, "read"));
      const uses: readonly Use[] = kind === "types" ? ["read", "write"] : ["read"];
      return uses.flatMap((use) => below(name, compareVariants(old, now, use)));
    }),
  );
  return [...new Set(breaks)];
}
