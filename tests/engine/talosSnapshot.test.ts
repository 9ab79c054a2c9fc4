import { createHash } from "node:crypto";
import { configOf } from "../../simulation/engine/dummyStack";
import { revokedToken } from "../../simulation/hetzner/cloud";
import { addSnapshot } from "../../simulation/hetzner/catalogue";
import { EngineProject } from "../support/engine";
import { exampleText } from "../support/examples";
import { givenSecrets } from "../support/givenSecrets";

const project = EngineProject.ofProgram();
const stack = ["--stack", "main"];

function configure(secrets: Readonly<Record<string, string>> = {}): void {
  const config = configOf(exampleText("one-vps"));
  project.configure("main", config, { ...givenSecrets(), ...secrets });
  for (const { id } of project.cloud.all("image")) project.cloud.remove("image", id);
}

/** Runs a command that must fail with one error. */
async function refusalOf(...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await project.pulumi([...args, ...stack]);
  const output = stdout + stderr;
  expect(code).not.toBe(0);
  expect(output).not.toMatch(/^\s+at |unhandled/im);
  expect(output.match(/^ {4}error: (?!(preview|update) failed).*/gm)).toHaveLength(1);
  return output;
}

beforeAll(() => {
  project.createStack("main");
});
afterAll(() => {
  project.dispose();
});

it("keeps the provider's message for a rejected token", async () => {
  configure({ "hybrid:hcloudToken": revokedToken });
  const output = await refusalOf("preview");
  expect(output).toContain("(unauthorized)");
  expect(output).not.toContain("hcloud-upload-image");
});

it("refuses a project without the snapshot, and prints the commands that create it", async () => {
  configure();
  const output = await refusalOf("preview");
  const [, selector = ""] = /hybrid:sites\.vps\.image: .* got "(.+?)"\. Fix: /.exec(output) ?? [];
  expect(await refusalOf("up", "--yes", "--skip-preview")).toContain(selector);
  expect([project.cloud.all("image"), project.cloud.all("server")]).toEqual([[], []]);

  const commands = output.match(/^ +(printf|hcloud-upload-image) .*/gm) ?? [];
  const stubs = 'node() { cat; }; hcloud-upload-image() { echo "$*" >&2; }';
  const { stdout: schematic, stderr: upload } = await project.shell(
    [stubs, ...commands].join("\n"),
  );
  expect(upload).toContain(`/image/${createHash("sha256").update(schematic).digest("hex")}/`);
  expect(upload).toContain(`--labels ${selector} `);

  const labels = selector.split(",").map((label) => label.split("=") as [string, string]);
  addSnapshot(project.cloud, Object.fromEntries(labels));
  expect(await project.pulumi(["preview", ...stack])).toMatchObject({ code: 0 });
});
