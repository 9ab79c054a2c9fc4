import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { offlinePreview } from "../../cli/commands/preview/previewStack";
import { fakeContext } from "../support/runHybrid";
import { configBytes, maximumConfigBytes } from "../../platform/stackFile/configSize";
import { checkWithEngine } from "../../platform/stackFile/engineParser";
import { parseStackFile } from "../../platform/stackFile/stackText";
import { stackFileYaml } from "../../simulation/engine/dummyStack";
import { acceptedFile, refusedForms, unparsedForms, withLine } from "../config/file/engineForms";
import { EngineProject } from "../support/engine";

const project = EngineProject.ofProgram();
project.writeState("a", {});
afterAll(() => {
  project.dispose();
});

const engineConfig = (text: string) => {
  project.writeStackFile("a", text);
  return project.pulumi(["config", "--json", "--stack", "a"]);
};

describe("the engine", () => {
  it.each(refusedForms)("cannot read %s", async (_name, text) => {
    const { code, stderr } = await engineConfig(text);
    expect(code).not.toBe(0);
    expect(stderr).toMatch(/yaml|unmarshal|unsupported value|only string keys/i);
  });

  it.each([
    ["as they are written", acceptedFile],
    [
      "in the copy of an offline preview",
      stackFileYaml({ config: parseStackFile(acceptedFile).config }),
    ],
  ])("reads the accepted forms as our parser does, %s", async (_name, text) => {
    const { stdout, stderr } = await engineConfig(text);
    expect(stderr).toBe("");
    expect(JSON.parse(stdout)).toEqual({
      "hybrid:helmValues": expect.objectContaining({
        objectValue: parseStackFile(acceptedFile).config["hybrid:helmValues"],
      }) as unknown,
    });
  });
});

describe("a form that only the engine's parser finds", () => {
  const many = (item: string): string => `[${Array(20).fill(item).join(",")}]`;
  const text = withLine(`a: &a ${many("1")}\n      b: &b ${many("*a")}\n      c: ${many("*b")}`);

  it("stops the offline preview, which gives the engine a copy without that form", async () => {
    const root = mkdtempSync(path.join(tmpdir(), "syntax-"));
    try {
      writeFileSync(path.join(root, "Pulumi.a.yaml"), text);
      await expect(
        offlinePreview(fakeContext({ directory: root, stack: "a" }), []),
      ).rejects.toThrow(
        "Pulumi.a.yaml: Pulumi cannot read the file: document contains excessive aliasing. Fix: use fewer aliases",
      );
    } finally {
      rmSync(root, { recursive: true, force: true });
    }
  });

  it.each(unparsedForms)("is reported with a fix: %s", (_name, form, message) => {
    expect(() => parseStackFile(form)).not.toThrow();
    expect(() => {
      checkWithEngine("a", form);
    }).toThrow(message);
  });

  it("is reported with its line, and a readable file is not", () => {
    expect(() => {
      checkWithEngine("a", withLine("a: [b?]"));
    }).toThrow(/^Pulumi\.a\.yaml: line 3 or the next one: /);
    expect(() => {
      checkWithEngine("a", acceptedFile);
    }).not.toThrow();
  });
});

it("starts a program with a configuration at the limit, and not with one byte more", async () => {
  const fixture = EngineProject.ofFixture("empty");
  const filled = (bytes: number) => {
    const config = (filler: string) => ({
      "fixture:a": { text: `<"é\n\\\u2028${filler}`, list: [1.5, true, null] },
      "fixture:b": '<"é',
    });
    return config("x".repeat(bytes - configBytes(config(""))));
  };
  const previewWith = (bytes: number) => {
    fixture.writeStackFile("a", stackFileYaml({ config: filled(bytes) }));
    return fixture.pulumi(["preview", "--stack", "a"]);
  };
  try {
    expect((await fixture.pulumi(["stack", "init", "a"])).code).toBe(0);
    expect((await previewWith(maximumConfigBytes)).code).toBe(0);
    const { stdout, stderr } = await previewWith(maximumConfigBytes + 1);
    expect(stdout + stderr).toContain("argument list too long");
  } finally {
    fixture.dispose();
  }
});
