import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { positionOf } from "../../cli/backups/state/descent";
import { migrateState } from "../../cli/stack/state/migrateState";
import type { PulumiResult } from "../../base/pulumi/cli";
import { parseState } from "../../base/pulumi/state";
import { dueSteps, steps } from "../../migrations/steps";
import { closeFakes, fakeProject } from "../support/fakeCluster";
import { fakePulumi } from "../support/fakePulumi";
import { recordedText, releasesWith } from "../support/recordedState";

afterEach(closeFakes);

/** A backend with one state, and the project beside it. */
class Backend {
  public readonly directory = fakeProject({});
  public readonly calls: string[] = [];
  public refusal: Partial<PulumiResult> | undefined;
  public afterExport = (): void => undefined;

  public constructor(public text: string) {}

  public get copies(): readonly string[] {
    const folder = path.join(this.directory, "keys", "migrated");
    const names = existsSync(folder) ? readdirSync(folder) : [];
    return names
      .filter((name) => name.endsWith(".json"))
      .map((name) => readFileSync(path.join(folder, name), "utf8"));
  }

  public migrate(known?: Parameters<typeof migrateState>[2]): Promise<boolean> {
    const pulumi = fakePulumi(([, verb = ""], { input }) => {
      this.calls.push(verb);
      const stdout = this.text;
      if (verb === "export") this.afterExport();
      else if (this.refusal) return this.refusal;
      else this.text = String(input);
      return { stdout };
    });
    const target = { directory: this.directory, stack: "prod", pulumi };
    return migrateState(target, () => undefined, known);
  }
}

const stateOf = (release: string): string => recordedText(release, "state.json");
const dueIn = (text: string) => dueSteps(parseState(text).deployment.resources);
const withDueSteps = [
  "3ec78f5-apps",
  "50898b88",
  "50898b88-machine",
  "f328bef9",
  "f4e3235",
  "09aa349a",
  "2984b9e6",
  "b0135dea",
  "fe4f3618",
];

describe.each(releasesWith("state.json"))("the state of %s", (release) => {
  it("migrates once, after a copy, and changes nothing but 'retainOnDelete'", async () => {
    const before = stateOf(release);
    const backend = new Backend(before);
    const isDue = withDueSteps.includes(release);
    expect(await backend.migrate()).toBe(isDue);
    const after = backend.text;
    expect([await backend.migrate(), backend.text === after]).toEqual([false, true]);
    expect(backend.copies.map((copy) => copy === before)).toEqual(isDue ? [true] : []);

    const withoutOption = (text: string): unknown =>
      JSON.parse(text, (key, value: unknown) => (key === "retainOnDelete" ? undefined : value));
    expect(withoutOption(after)).toEqual(withoutOption(before));
    const secretsOf = (text: string) => text.match(/(?<="ciphertext": ?")[^"]+/g) ?? [];
    expect(secretsOf(before).length).toBeGreaterThan(0);
    expect(secretsOf(after)).toEqual(secretsOf(before));
    expect(positionOf(parseState(after))).toEqual(positionOf(parseState(before)));

    const [old, migrated] = [before, after].map((text) => parseState(text).deployment.resources);
    const mustStay = /App\$kubernetes:core\/v1:Namespace::|:GatewayClassPatch::|-app-wiki-policy$/;
    expect(migrated?.filter(({ retainOnDelete }) => retainOnDelete).map(({ urn }) => urn)).toEqual(
      old
        ?.filter(({ urn, retainOnDelete }) => retainOnDelete === true || mustStay.test(urn))
        .map(({ urn }) => urn),
    );
  });
});

it("has a recorded state for each step", () => {
  expect(new Set(withDueSteps.flatMap((release) => dueIn(stateOf(release))))).toEqual(
    new Set(steps),
  );
});

describe("the migration", () => {
  const old = stateOf("3ec78f5-apps");

  it("starts no Pulumi for a known state that is current", async () => {
    const backend = new Backend(old);
    await backend.migrate(parseState(stateOf("09aa349a-machine")).deployment.resources);
    expect(backend.calls).toEqual([]);
  });

  it.each(["team.pub", ".gitignore"])(
    "hides only its copy from Git, beside the owner's keys/%s",
    async (name) => {
      const backend = new Backend(old);
      const git = (...args: string[]) =>
        execFileSync("git", args, { cwd: backend.directory, encoding: "utf8" });
      mkdirSync(path.join(backend.directory, "keys"), { recursive: true });
      writeFileSync(path.join(backend.directory, "keys", name), "*.pem\n");
      await backend.migrate();
      git("init", "--quiet");
      expect(git("ls-files", "--others", "--exclude-standard", "keys")).toBe(`keys/${name}\n`);
    },
  );

  it("imports nothing without its copy", async () => {
    const backend = new Backend(old);
    mkdirSync(path.join(backend.directory, "keys"), { recursive: true });
    writeFileSync(path.join(backend.directory, "keys", "migrated"), "");
    await expect(backend.migrate()).rejects.toThrow(/its copy keys.* cannot be written.*Fix:/);
    expect(backend.calls).toEqual(["export"]);
  });

  it("leaves pending operations, which an import would drop", async () => {
    const pending = '"pending_operations": [{"type": "creating", "resource": {"urn": "a"}}],';
    const backend = new Backend(old.replace('"resources"', `${pending}$&`));
    await expect(backend.migrate()).rejects.toThrow(/pending.*hybrid recover --stack prod/);
    expect(backend.calls).toEqual(["export"]);
  });

  it("does not overwrite what another run has written since the export", async () => {
    const backend = new Backend(old);
    backend.afterExport = () => (backend.text += "\n");
    await expect(backend.migrate()).rejects.toThrow("another run is changing it");
    expect(backend.calls).not.toContain("import");
  });

  it.each([
    ["error: the stack is currently locked by 1 lock(s).\n  a.json: created by me", "has its lock"],
    ["error: AccessDenied", "is not migrated: pulumi stack: error: AccessDenied. Fix:"],
  ])("can be repeated after the backend has answered %j", async (stderr, message) => {
    const backend = new Backend(old);
    backend.refusal = { code: 255, stderr };
    await expect(backend.migrate()).rejects.toThrow(message);
    expect(backend.copies).toEqual([old]);
    backend.refusal = undefined;
    expect([await backend.migrate(), dueIn(backend.text)]).toEqual([true, []]);
  });
});
