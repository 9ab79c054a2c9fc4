import { parse } from "yaml";
import { offlinePassphrase } from "../../simulation/engine/offlineEnvironment";
import { EngineProject } from "../support/engine";
import { givenSecrets } from "../support/givenSecrets";
import { readmeBlock } from "../support/readme";

const { config } = parse(readmeBlock("yaml")) as { readonly config: Record<string, unknown> };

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
    const { code, stdout } = await project.shell(readmeBlock("sh", "pulumi preview"));

    expect(stdout.match(/\[mandatory\].*\n.*\n.*/g)).toBeNull();
    for (const name of ["hybrid-cluster@v", "immich", "vaultwarden", "wiki"])
      expect(stdout).toContain(name);
    expect(code).toBe(0);
  });

  // A whole deployment needs a control plane. The lab's drill `secrets` runs it, with the same pack.
  it("plain Pulumi read the passphrase in keys/, and stop at a violated policy", async () => {
    const exemption = {
      rule: "pods-can-be-scheduled",
      resource: "Deployment 'wiki/wiki'",
      reason: "its node is added next week",
      expires: "2020-01-01",
    };
    const expired = { ...config, "hybrid:policy": { exemptions: [exemption] } };
    project.configure("main", expired, givenSecrets());
    await project.shell(`mkdir keys && echo ${offlinePassphrase} >keys/main.passphrase`);
    const { code, stdout } = await project.shell(readmeBlock("sh", "pulumi up"), {
      PULUMI_CONFIG_PASSPHRASE: undefined,
      PULUMI_SKIP_CONFIRMATIONS: "true",
    });

    expect(stdout).toContain("vaultwarden");
    expect(stdout).toMatch(/\[mandatory\].*exemptions-are-current/);
    expect(project.existingAt("proxmoxve")).toEqual([]);
    expect(code).not.toBe(0);
  });
});
