import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { offlineEnvironment } from "../../simulation/engine/offlineEnvironment";
import { type Finished, finished, root } from "../support/engine";

/* A checkout with the real start scripts, whose program has only the owner's code. */

const checkout = mkdtempSync(path.join(tmpdir(), "hybrid dynamic "));
const at = (name: string): string => path.join(checkout, name);
const directories = { home: at("home"), state: at("state") };

const files: Readonly<Record<string, string>> = {
  "index.ts": `
    import { runCustom } from ${JSON.stringify(path.join(root, "platform/stages/custom"))};
    export const custom = runCustom(__dirname, {} as never);`,
  "custom/greeting.ts": "export const greeting = (name: string): string => `hello ${name}`;",
  "custom/index.ts": `
    import * as fs from "node:fs";
    import { join } from "node:path";
    import * as pulumi from "@pulumi/pulumi";
    import { greeting } from "./greeting";

    class NoteProvider implements pulumi.dynamic.ResourceProvider {
      private readonly file = join("custom", "note.txt");
      public async create({ name }: { name: string }) {
        fs.writeFileSync(this.file, greeting(name));
        return { id: this.file, outs: { text: fs.readFileSync(this.file, "utf8") } };
      }
      public async delete(id: string) {
        fs.rmSync(join(".", id));
      }
    }

    class Note extends pulumi.dynamic.Resource {
      public readonly text!: pulumi.Output<string>;
      public constructor(name: string) {
        super(new NoteProvider(), name, { name, text: undefined });
      }
    }

    export default () => ({ text: new Note("bob").text });`,
};

const pulumi = (...args: readonly string[]): Promise<Finished> =>
  finished("pulumi", ["--non-interactive", ...args], {
    cwd: checkout,
    env: { ...offlineEnvironment(root, directories, process.env), NO_COLOR: "1" },
  });

beforeAll(async () => {
  for (const name of ["home", "state", "custom"]) mkdirSync(at(name));
  const loader = ["typescript", "compileCache", "quickStart", "entries", "testedSdk"].map(
    (name) => `tools/loader/${name}.js`,
  );
  for (const name of [...loader, "start.js", "package.json", "package-lock.json", "Pulumi.yaml"]) {
    cpSync(path.join(root, name), at(name));
  }
  symlinkSync(path.join(root, "node_modules"), at("node_modules"));
  for (const [name, text] of Object.entries(files)) writeFileSync(at(name), text);
  expect(await pulumi("stack", "init", "test")).toMatchObject({ code: 0 });
});

afterAll(() => {
  rmSync(checkout, { recursive: true, force: true });
});

it("creates and deletes a resource of a dynamic provider in custom/, and returns its outputs", async () => {
  const { code, stdout } = await pulumi("up", "--yes", "--skip-preview");
  expect(stdout).toContain('text: "hello bob"');
  expect(code).toBe(0);
  expect(readFileSync(at("custom/note.txt"), "utf8")).toBe("hello bob");

  expect(await pulumi("destroy", "--yes", "--skip-preview")).toMatchObject({ code: 0 });
  expect(existsSync(at("custom/note.txt"))).toBe(false);
});
