import { editsBetween, withEditedKeys } from "../../../cli/deploy/preview/editedKeys";
import { type PreviewEvents, readEvents } from "../../../cli/deploy/preview/events";
import { previewReport } from "../../../cli/deploy/preview/report";
import { fitted } from "../../../cli/base/terminal/wrap";
import { fullPath, rowsBelow, sectionSchemas } from "../../../cli/schema/keyRows";
import { stackSchemaOf } from "../../../platform/settings/schema";
import { type Json, type JsonObject, objectAt } from "../../../base/json";
import type { DecryptedConfig } from "../../../base/pulumi/cli";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { features } from "../../../platform/features";
import { closeFakes, fakeProject } from "../../support/fakeCluster";
import { fakePulumi } from "../../support/fakePulumi";

afterEach(closeFakes);

/** As Pulumi prints it. */
const configOf = (sections: JsonObject, secret = false): DecryptedConfig =>
  Object.fromEntries(
    Object.entries(sections).map(([key, value]) => [
      `hybrid:${key}`,
      typeof value === "string"
        ? { value, secret }
        : { value: JSON.stringify(value), objectValue: value, secret },
    ]),
  );

/** An application or a node, with one object that changes. */
function eventsOf(
  type: string = resourceType.app,
  [before, after]: readonly [Json, Json] = [{}, {}],
  op = "update",
): PreviewEvents {
  const parent = `urn:pulumi:prod::hybrid::${type}::one`;
  const steps = [
    { op: "same", urn: "stack", type: resourceType.stack },
    { op: op === "update" ? "same" : op, urn: parent, type },
    {
      op,
      urn: `${parent}-object`,
      type: "kubernetes:v1:Object",
      old: { parent, inputs: before },
      new: { parent, inputs: after },
    },
  ];
  return readEvents(
    steps.map((metadata) => JSON.stringify({ resourcePreEvent: { metadata } })).join("\n"),
  );
}

const planOf = (before: JsonObject, after: JsonObject, events = eventsOf()): string =>
  previewReport("prod", { ...events, edits: editsBetween(configOf(before), configOf(after)) });

const app = (keys: JsonObject): JsonObject => ({ apps: [{ name: "one", ...keys }] });

const nested = ([key, ...rest]: readonly string[], value: Json): Json => {
  if (key === undefined) return value;
  const below = nested(rest, value);
  return key.endsWith("[]") ? { [key.slice(0, -2)]: [below] } : { [key]: below };
};

describe.each([
  ["apps", resourceType.app],
  ["nodes", resourceType.talosNode],
])("an edit in hybrid:%s", (section, type) => {
  const rows = rowsBelow("", objectAt(sectionSchemas(features), section));
  const keys = [...new Set(rows.map((row) => fullPath(section, row)))];

  it.each(keys)("of %s is named with its note", (key) => {
    const path = key.split(".").slice(1);
    const withValue = (value: string): JsonObject => ({
      [section]: [{ name: "other" }, { name: "one", ...objectAt(nested(path, value)) }],
    });
    const plan = planOf(withValue("former"), withValue("one"), eventsOf(type));
    const [, subject, line = "", note = ""] = plan.split("\n");
    expect(subject).toBe("  ~  one");
    expect(line.replaceAll(/\[\w+\]/g, "[]").split(": ")).toEqual([
      `       ${path.join(".")}`,
      expect.stringMatching(/^(former → one|changes)$/),
    ]);
    expect(note).toContain(stackSchemaOf(features).changeRules[key]?.note ?? "");
  });
});

it("shows the values and the note in place of the kind of resource", () => {
  const stack = (keys: JsonObject, node: JsonObject): JsonObject => ({
    ...app(keys),
    nodes: [{ name: "home-0", ...node }],
  });
  const edited = {
    podSecurity: "privileged",
    env: { SIGNUPS_ALLOWED: "true" },
    egress: ["internet", "192.168.1.0/24"],
  };
  const plan = planOf(stack({ replicas: 2 }, { cores: 4, memoryMiB: 12_288 }), {
    ...stack(edited, { cores: 6, memoryMiB: 16_384 }),
    hubble: {},
  });
  expect(plan.split("\n")).toEqual([
    "prod: the plan",
    "  ~  one",
    "       podSecurity: not set → privileged",
    "       env.SIGNUPS_ALLOWED: is set",
    "       egress: not set → [internet, 192.168.1.0/24]",
    "       replicas: 2 → not set",
    "  ~  home-0",
    "       cores: 4 → 6",
    "       memoryMiB: 12288 → 16384",
    "         Applies when `hybrid upgrade` restarts the VM.",
    "  ~  hybrid:hubble",
    "       not set → {}",
  ]);
});

it("names no key of the entries that only move in their list, or of a new application", () => {
  const [a, b] = [{ use: "gitea" }, { name: "wiki", port: 80 }];
  const events = eventsOf(resourceType.app, [{}, {}], "create");
  expect(planOf({ apps: [a, b] }, { apps: [{ name: "one", port: 1 }, b, a] }, events)).toBe(
    "prod: the plan\n  +  one",
  );
});

it.each<JsonObject>([
  app({ env: { A: "hunter2" } }),
  app({ args: ["--password", "hunter2"] }),
  app({ healthCommand: ["hunter2"] }),
  app({ files: { "/a": "hunter2" } }),
  app({ secrets: { A: "hunter2" } }),
  app({ health: "/up?token=hunter2" }),
  app({ containers: [{ name: "side", command: ["hunter2"] }] }),
  app({ setup: [{ name: "first", script: "hunter2" }] }),
  app({ calls: ["wiki", { env: "hunter2" }] }),
  app({ vpn: { env: { A: "hunter2" } } }),
  { helmValues: { cilium: { key: "hunter2" } } },
  { talosPatches: [{ patch: { token: "hunter2" } }] },
  { registryMirrors: { "docker.io": ["https://me:hunter2@mirror.test"] } },
  { hcloudToken: "hunter2" },
])("hides the value in %j", (sections) => {
  const plain = app({});
  const edited = { ...plain, ...sections };
  expect(planOf(plain, edited)).toMatch(/ (is set)$/m);
  expect(planOf(plain, edited) + planOf(edited, plain)).not.toContain("hunter2");
});

it("hides each value of a section that is or was encrypted, and names a changed secret", () => {
  const sections = (text: string) => ({ smtp: { username: text }, hcloudToken: `{"${text}":1}` });
  const edits = editsBetween(configOf(sections("a"), true), configOf(sections("b"), true));
  expect(edits.map(({ name, key, text, note }) => [name, key, text, note])).toEqual([
    ["hybrid:smtp", "username", "changes", undefined],
    ["hybrid:hcloudToken", "", "changes", "It must belong to the same project."],
  ]);
  const [decrypted] = editsBetween(configOf(sections("a"), true), configOf(sections("b")));
  expect(decrypted?.text).toBe("changes");
});

it("fits 100 columns, and passes no control character to the screen", () => {
  const image = (digit: string): string => `registry.test/a/long/name:1@sha256:${digit.repeat(64)}`;
  const edited = app({ image: image("b"), access: "home", schedule: "\u001B[2J" });
  const screen = fitted({ isTTY: true }, planOf(app({ image: image("a") }), edited));
  expect(screen.split("\n").filter(({ length }) => length > 100)).toEqual([]);
  expect(screen).toMatch(/aaaa →\s+registry.*bbbb$/m);
  expect(screen).not.toContain("\u001B");
});

describe("the former settings", () => {
  const run = (port: number, result = "succeeded", more: object = {}) => ({
    kind: "update",
    result,
    config: configOf(app({ port })),
    ...more,
  });
  async function planAfter(history: readonly object[] | undefined): Promise<string> {
    const pulumi = fakePulumi(([command]) => {
      if (command === "config") return { stdout: JSON.stringify(configOf(app({ port: 3 }))) };
      return history ? { stdout: JSON.stringify(history) } : { code: 1 };
    });
    const directory = fakeProject({ "Pulumi.prod.yaml": "config: {}\n" });
    return previewReport(
      "prod",
      await withEditedKeys({ pulumi, directory, stack: "prod" }, eventsOf()),
    );
  }

  it.each([
    ["a failed run", run(3, "failed")],
    ["a run with targets", run(3, "succeeded", { environment: { "pulumi.flag.target": "set" } })],
    ["a refresh", run(3, "succeeded", { kind: "refresh" })],
  ])("are those of the last complete deployment, also after %s", async (_, later) => {
    expect(await planAfter([later, run(2), run(1)])).toContain("port: 2 → 3");
  });

  it("include those of a failed run whose edit is undone", async () => {
    expect(await planAfter([run(4, "failed"), run(3)])).toContain("port: 4 → 3");
  });

  it.each([[undefined], [[]], [[run(1, "failed")]]])(
    "are unknown for the history %j",
    async (history) => {
      expect(await planAfter(history)).toMatch(
        /~ {2}one {2}settings\n {2}The edited keys are unknown/,
      );
    },
  );
});

describe("without any edited key", () => {
  const level = (name: string): Json => ({
    metadata: { labels: { "pod-security.kubernetes.io/enforce": name } },
  });
  const pod = (spec: Json): Json => ({ spec: { template: { spec } } });
  const internet = { toCIDRSet: [{ cidr: "0.0.0.0/0" }] };
  const lan = { toCIDR: ["192.168.1.0/24"], toPorts: [{ ports: [{ port: "22" }] }] };

  it.each<[string, Json, Json]>([
    ["may run as root", level("restricted"), level("baseline")],
    ["may run privileged", level("baseline"), level("privileged")],
    ["uses /dev/dri of its node", {}, pod({ volumes: [{ hostPath: { path: "/dev/dri" } }] })],
    [
      "has NET_ADMIN",
      {},
      pod({ containers: [{ securityContext: { capabilities: { add: ["NET_ADMIN"] } } }] }),
    ],
    ["reaches the internet", {}, { spec: { egress: [internet] } }],
    [
      "reaches 192.168.1.0/24:22",
      { spec: { egress: [internet] } },
      { spec: { egress: [internet, lan] } },
    ],
  ])("the plan says that an application now %s, and nothing of the reverse", (text, less, more) => {
    const reportOf = (...sides: [Json, Json]) =>
      previewReport("prod", eventsOf(resourceType.app, sides));
    expect(reportOf(less, more).split("\n").slice(-2)).toEqual([
      "New privileges and connections",
      `  one: ${text}`,
    ]);
    expect(reportOf(more, less)).not.toContain("New privileges");
  });

  it("a preview that ends with an error does not say 'no changes'", () => {
    const events = { ...eventsOf(), changes: [], errors: ["the provider has crashed"] };
    expect(previewReport("prod", events)).toMatch(/^prod: FAILED, see below\n/);
  });
});

it("says that a volume starts empty for another path, and not for another size", () => {
  const planFor = (volumes: JsonObject): string =>
    planOf(app({ volumes: { "/data": 10 } }), app({ volumes }));
  expect(planFor({ "/data": 20 })).toContain("10 → 20");
  expect(planFor({ "/data": 20 })).not.toContain("starts empty");
  expect(planFor({ "/files": 10 })).toContain("starts empty");
});
