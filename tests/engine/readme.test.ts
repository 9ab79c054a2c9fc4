import { readFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { program, root } from "../../base/root";
import { shellWord } from "../../base/shell";
import { offlinePassphrase } from "../../simulation/engine/offlineEnvironment";
import { EngineProject } from "../support/engine";
import { givenSecrets } from "../support/givenSecrets";
import { readmeBlock, readmeStackFile } from "../support/readme";

const { config } = parse(readmeStackFile()) as { readonly config: Record<string, unknown> };

const [deployment = "", ciPreview = ""] = readmeBlock("sh", "pulumi up").split("\n\n");

describe("with the README's stack file, its lines for", () => {
  let project: EngineProject;
  beforeAll(async () => {
    project = EngineProject.ofProgram(["policies"]);
    await project.pulumi(["stack", "init", "main"]);
  });
  afterAll(() => {
    project.dispose();
  });

  it("CI preview the applications with the policy pack", async () => {
    project.configure("main", config, givenSecrets());
    const { code, stdout } = await project.shell(ciPreview);

    expect(stdout.match(/\[mandatory\].*\n.*\n.*/g)).toBeNull();
    for (const name of ["hybrid-cluster@v", "home-assistant", "gitea"])
      expect(stdout).toContain(name);
    expect(code).toBe(0);
  });

  // A whole deployment needs a control plane. The lab's drill `secrets` runs it, with the same pack.
  it("plain Pulumi read the passphrase in keys/, and stop at a violated policy", async () => {
    const exemption = {
      rule: "pods-can-be-scheduled",
      resource: "Deployment 'gitea/gitea'",
      reason: "its node is added next week",
      expires: "2020-01-01",
    };
    const expired = { ...config, "hybrid:policy": { exemptions: [exemption] } };
    project.configure("main", expired, givenSecrets());
    await project.shell(`mkdir keys && echo ${offlinePassphrase} >keys/main.passphrase`);
    const { code, stdout } = await project.shell(deployment, {
      PULUMI_CONFIG_PASSPHRASE: undefined,
      PULUMI_SKIP_CONFIRMATIONS: "true",
    });

    expect(stdout).toContain("home-assistant");
    expect(stdout).toMatch(/\[mandatory\].*exemptions-are-current/);
    expect(project.existingAt("proxmoxve")).toEqual([]);
    expect(code).not.toBe(0);
  });
});

describe("with the README's large volume, the production example", () => {
  const example = readFileSync(path.join(root, "Pulumi.prod.yaml"), "utf8");
  const project = EngineProject.ofSources({
    "Pulumi.prod.yaml": example + readmeBlock("yaml", "archive"),
  });
  afterAll(() => {
    project.dispose();
  });

  /** The README wraps long lines. */
  const unwrapped = (text: string): string => text.replaceAll(/\s+/g, " ").trim();

  it("is refused with the lines that the README shows", async () => {
    const hybrid = [process.execPath, ...program("cli/main.ts")].map(shellWord).join(" ");
    const { code, stdout } = await project.shell(
      `ln -s ${shellWord(root)}/policies . && ${hybrid} preview`,
    );

    for (const shown of readmeBlock("text", "Rejected by the policy pack").split("…"))
      expect(unwrapped(stdout)).toContain(unwrapped(shown));
    expect(code).toBe(1);
  });
});
