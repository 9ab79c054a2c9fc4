import { parse } from "yaml";
import { readyMadeEntries } from "../../../../platform/readyMade/entries";
import { parsePath, type Problem } from "../../../../config/problems/problem";
import { validate } from "../../../../platform/settings/validate";
import { valueAtPath } from "../../../../base/values";
import { features } from "../../../../platform/features";
import { exampleInput, exampleNames } from "../../../support/examples";
import { homeNode } from "../../../support/settings";

/* Each ready-made application on each shape. An owner follows every way that a fix offers. */

type Keys = Record<string, unknown>;
type Stack = Keys & { apps: [Keys, ...Keys[]]; nodes: Keys[]; sites: Keys };
type Edit = (stack: Stack, ...words: string[]) => unknown;

/** A key that the owner has not written cannot be removed. */
function change(stack: Stack, path: string, value?: unknown): Stack {
  const keys = parsePath(path);
  const key = keys.at(-1) ?? "";
  const parent = valueAtPath(stack, keys.slice(0, -1)) as Keys;
  if (value !== undefined) parent[key] = value;
  else if (parent[key] === undefined) throw new Error(`the stack file has no ${path}`);
  else Reflect.deleteProperty(parent, key);
  return stack;
}

const addKeys: Edit = (stack, ...pairs) => {
  for (const pair of pairs) Object.assign(stack.apps[0], parse(pair));
};

const addHome: Edit = (stack) => {
  stack.sites["home"] ??= valueAtPath(exampleInput("hybrid"), ["sites", "home"]);
  stack.nodes.push({ ...homeNode({ address: "192.168.1.20", localPathGiB: 0 }) });
};

const zone = { provider: { name: "cloudflare", zones: ["example.org"] } };

/** Each pattern is one way of a fix. */
const ways: readonly (readonly [RegExp, Edit])[] = [
  [/(?:add|set) '(\w+: [^'<]+)'/, addKeys],
  [/, or '(egress: \w+)' for neither/, addKeys],
  [/with '(shared: \{})' and '([^']+)'/, addKeys],
  [/add '(\w+)', such as ([^,]+),/, (stack, key, value) => addKeys(stack, `${key}: ${value}`)],
  [
    /add (\w+) to 'env', such as ([^,]+),/,
    (stack, key, url) => addKeys(stack, `env: {${key}: "${url}"}`),
  ],
  [/add the application (\{.*?})/, (stack, entry) => stack.apps.push(parse(entry) as Keys)],
  [/remove '(\w+)'/, (stack, key) => change(stack, `apps[0].${key}`)],
  [/add a worker at home/, addHome],
  [/add hybrid:login/, (stack) => change(stack, "login", { hostname: "login.example.org" })],
  [/add hybrid:dns\.provider/, (stack) => change(stack, "dns", zone)],
  [
    /add hybrid:sharedStorage/,
    (stack) => change(stack, "sharedStorage", { server: "nas.example.org", path: "/tank" }),
  ],
  [
    /larger serverType, such as (\w+)/,
    ({ nodes }, type) => {
      for (const node of nodes) if (node["site"] === "vps") node["serverType"] = type;
    },
  ],
];

function editsFor(problem: Problem): readonly Edit[] {
  const { remedy } = problem;
  if (remedy.kind === "changes") {
    const edit: Edit = (stack) => {
      for (const { path, value, isPlaceholder } of remedy.changes) {
        const address = /address in (\S+)\.0\//.exec(String(value))?.[1];
        change(stack, path, isPlaceholder ? `${address}.99` : value);
      }
    };
    return [edit];
  }
  // Loading replaces `{file: …}` by the text of the file.
  const fix = problem.fix.replace(/\{file: \S+?}/, '"{}"');
  return ways.flatMap(([pattern, edit]): readonly Edit[] => {
    const words = pattern.exec(fix)?.slice(1);
    return words === undefined ? [] : [(stack) => edit(stack, ...words)];
  });
}

/** The chains of fixes that do not end in a valid stack file. */
function deadEnds(stack: Stack, followed: readonly string[] = []): readonly string[] {
  const [problem] = validate(stack, features).problems;
  if (problem === undefined) return [];
  const chain = [...followed, `${problem.path}: ${problem.fix}`];
  const edits = editsFor(problem);
  if (edits.length === 0 || new Set(chain).size < chain.length) return [chain.join(" → ")];
  return edits.flatMap((edit) => {
    const next = structuredClone(stack);
    edit(next);
    return deadEnds(next, chain);
  });
}

const examples = new Map(exampleNames.map((name) => [name, exampleInput(name)]));
const stackWith = (shape: string, app: Keys): Stack =>
  structuredClone({ ...examples.get(shape), apps: [app] }) as unknown as Stack;
const names = Object.keys(readyMadeEntries);

it.each(exampleNames)("each entry passes on the shape %s, or after its fixes", (shape) => {
  const stacks = names.map((use) => stackWith(shape, { use, hostname: "app.example.org" }));
  expect(stacks.flatMap((stack) => deadEnds(stack, [String(stack.apps[0]["use"])]))).toEqual([]);
});

it("an entry without its host name gets no fix for a key of the catalogue", () => {
  const needing = Object.entries(readyMadeEntries).filter(([, entry]) => entry.needsHostname);
  const paths = needing.flatMap(([use]) =>
    validate(stackWith("home", { use }), features).problems.map(({ path }) => path),
  );
  expect(paths.filter((path) => path !== "apps[0].shared")).toEqual(
    needing.map(() => "apps[0].hostname"),
  );
});

it("too little memory on a VPS is answered with the cheapest type that fits", () => {
  const [problem] = validate(stackWith("one-vps", { use: "firecrawl" }), features).problems;
  expect(problem?.fix).toContain("such as cx43,");
});
