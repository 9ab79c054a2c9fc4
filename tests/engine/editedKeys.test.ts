import { program } from "../../base/root";
import { shellWord } from "../../base/shell";
import { EngineProject, root } from "../support/engine";
import { recordedText } from "../support/recordedState";

const release = "b0135dea-machine";
const passphrase = { PULUMI_CONFIG_PASSPHRASE: "recorded" };

/** With `EMPTY`, a deployment only adds the stack file to the history. */
const index = `import { hybridStack } from "./api";
export = process.env["EMPTY"] ? {} : hybridStack();
`;

it("'hybrid preview --live' names the keys that differ from the last complete deployment", async () => {
  const project = EngineProject.ofSources({ "index.ts": index });
  try {
    const recorded = recordedText(release, "Pulumi.prod.yaml");
    const { deployment } = JSON.parse(recordedText(release, "state.json")) as {
      deployment: object;
    };
    const edited = recorded
      .replace("cores: 4", "cores: 6")
      .replace(
        "      hostname: cloud.example.org\n",
        `$&      podSecurity: privileged
      devices: [/dev/dri/renderD128]
      egress: [internet, 127.121.1.0/24]
      env: { TOKEN: hunter2 }
`,
      )
      .replace(
        "  hybrid:apps:\n",
        `$&    - { use: immich, hostname: photos.example.org }
    - { use: vaultwarden, hostname: passwords.example.org }
    - { use: paperless, hostname: papers.example.org }
    - { name: wiki, image: "ghcr.io/me/wiki:2.4.0", port: 8080, hostname: wiki.example.org }
`,
      );
    project.writeState("prod", { ...deployment, resources: [] });
    for (const [text, ...options] of [[recorded], [edited, "--target", "**:none"]] as const) {
      project.writeStackFile("prod", text);
      const args = ["up", "--stack", "prod", "--yes", "--skip-preview", ...options];
      expect(await project.pulumi(args, { ...passphrase, EMPTY: "1" })).toMatchObject({ code: 0 });
    }
    project.writeState("prod", deployment);
    const command = [process.execPath, ...program("cli/main.ts")].map(shellWord).join(" ");
    const { stdout, stderr } = await project.shell(
      `ln -s ${shellWord(root)}/policies .; ${command} preview --live --stack prod`,
      passphrase,
    );
    const plan = stdout + stderr;
    expect(plan).toContain("       podSecurity: not set → privileged\n");
    expect(plan).toContain("       env.TOKEN: is set\n");
    expect(plan).toMatch(/~ {2}home-0.*\n +cores: 4 → 6\n/);
    expect(plan).toContain(
      "New privileges and connections\n  nextcloud: may run privileged, reaches 127.121.1.0/24, uses /dev/dri/renderD128 of its node\n\n",
    );
    expect(plan).not.toMatch(/hunter2|~ {2}hybrid:/);
  } finally {
    project.dispose();
  }
});
