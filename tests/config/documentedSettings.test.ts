import { parse } from "yaml";
import { StackDocument } from "../../cli/commands/init/stackDocument";
import { validate } from "../../platform/settings/validate";
import { features } from "../../platform/features";
import { gettingStartedSteps, pageText } from "../support/readme";

const steps = "start/getting-started.md";
const textOf = (name: string): string =>
  name === steps ? gettingStartedSteps() : pageText(`docs/${name}`);
const page = textOf("start/shapes.md");

/** The numbers in the row of the section "Memory" that starts with this cell. */
function numbersOf(firstCell: string): readonly number[] {
  const lines = page.slice(page.indexOf("## Memory")).split("\n");
  const row = lines.find((line) => line.split("|")[1]?.trim() === firstCell) ?? "";
  return (row.match(/\d+/g) ?? []).map(Number);
}

const appsOf = (...names: readonly string[]) =>
  names.map((use) => ({ use, hostname: `${use}.example.org` }));
const login = { hostname: "login.example.org" };

/** The paths of the problems of a shape whose last node has this memory. */
function problemsWith(shape: string, added: object, memoryGiB: number): readonly string[] {
  const document = new StackDocument(shape);
  const index = document.nodesAt("home").at(-1)?.index ?? 0;
  document.set(["nodes", index, "memoryMiB"], memoryGiB * 1_024);
  return validate({ ...document.sections, ...added }, features).problems.map(
    (problem) => problem.path,
  );
}

it.each([
  ["Vaultwarden", { apps: appsOf("vaultwarden") }],
  ["and the login", { login, apps: appsOf("vaultwarden") }],
  ["and Immich", { login, apps: appsOf("vaultwarden", "immich") }],
  ["and Nextcloud", { login, apps: appsOf("vaultwarden", "immich", "nextcloud") }],
  [
    "and Jellyfin and monitoring",
    { login, monitoring: {}, apps: appsOf("vaultwarden", "immich", "nextcloud", "jellyfin") },
  ],
])(
  "docs/start/shapes.md has the least memory that the checks accept in the row '%s'",
  (row, added) => {
    for (const [column, shape] of ["one-vm", "hybrid"].entries()) {
      const memoryGiB = numbersOf(row)[column] ?? 0;
      expect(problemsWith(shape, added, memoryGiB)).toEqual([]);
      expect(problemsWith(shape, added, memoryGiB - 1)).not.toEqual([]);
    }
  },
);

it.each(["one-vm", "hybrid", "entry", "home"])(
  "docs/start/shapes.md has the VMs of %s",
  (shape) => {
    const vms = new StackDocument(shape).nodesAt("home");
    expect(numbersOf(`\`${shape}\``)).toEqual(vms.map(({ memoryMiB }) => memoryMiB / 1_024));
  },
);

/** The YAML blocks of a page as sections. A later one replaces the same section of an earlier one. */
function sectionsOf(name: string): Readonly<Record<string, unknown>> {
  const blocks = [...textOf(name).matchAll(/^ *```yaml\n([^]*?)```/gm)];
  return Object.fromEntries(
    blocks
      .flatMap(([, text = ""]) => Object.entries(parse(text) as Record<string, unknown>))
      .map(([key, value]) => [key.replace("hybrid:", ""), value]),
  );
}

it.each([steps, "operate/everyday.md"])(
  "the edits of docs/%s pass the checks on one VM, without a warning",
  (name) => {
    const edits = { ...sectionsOf(steps), ...sectionsOf(name) };
    const { problems, warnings } = validate(
      { ...new StackDocument("one-vm").sections, ...edits },
      features,
    );
    expect(edits).toHaveProperty("apps");
    expect([...problems, ...warnings]).toEqual([]);
  },
);

it.each([
  ["operate/network.md", "nas"],
  ["applications/host-names.md#lan-applications", "adguard"],
])("the application of docs/%s named '%s' passes the checks on one VM", (source, name) => {
  const edits = { ...sectionsOf(steps), apps: sectionsOf(source)["apps"] };
  const { problems, warnings } = validate(
    { ...new StackDocument("one-vm").sections, ...edits },
    features,
  );
  expect(edits.apps).toMatchObject([{ name }]);
  expect([...problems, ...warnings]).toEqual([]);
});
