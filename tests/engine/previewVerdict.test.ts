import { createServer } from "node:http";
import { program } from "../../base/root";
import { shellWord } from "../../base/shell";
import { listen, type Listener } from "../../simulation/machineApi/server";
import { EngineProject, root } from "../support/engine";
import { recordedText } from "../support/recordedState";

const release = "b0135dea-machine";
const stackFile = recordedText(release, "Pulumi.prod.yaml");

/** With `TEST_SERVER`, the program has only a provider whose plugin is not installed. */
const index = `import * as pulumi from "@pulumi/pulumi";
import { hybridStack } from "./api";
const pluginDownloadURL = process.env["TEST_SERVER"];
if (pluginDownloadURL) new pulumi.ProviderResource("other", "other", {}, { version: "1.0.0", pluginDownloadURL });
export = pluginDownloadURL ? {} : hybridStack();
`;

let project: EngineProject;
let server: Listener;
let asked: string[];

async function preview(options: string, variables: NodeJS.ProcessEnv = {}): Promise<string> {
  const command = [process.execPath, ...program("cli/main.ts")].map(shellWord).join(" ");
  const { code, stdout, stderr } = await project.shell(
    `ln -s ${shellWord(root)}/policies .; ${command} preview --stack prod ${options}`,
    { PULUMI_CONFIG_PASSPHRASE: "recorded", ...variables },
  );
  expect(code).toBe(1);
  return stdout + stderr;
}

const { deployment } = JSON.parse(recordedText(release, "state.json")) as { deployment: object };

beforeEach(async () => {
  project = EngineProject.ofSources({ "index.ts": index });
  project.writeStackFile("prod", stackFile);
  asked = [];
  const notFound = createServer(({ url = "" }, response) => {
    asked.push(url);
    response.writeHead(404).end();
  });
  server = await listen(notFound, "127.0.0.1", 0);
});
afterEach(async () => {
  await server.close();
  project.dispose();
});

describe("a missing plugin", () => {
  const mayDownload = (): NodeJS.ProcessEnv => ({
    TEST_SERVER: `http://127.0.0.1:${server.port}`,
    PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "false",
  });

  it("fails the live preview, and is no rejection", async () => {
    project.writeState("prod", { ...deployment, resources: [] });
    expect(await preview("--live", mayDownload())).toMatch(/^prod: FAILED, see below$/m);
    expect(asked).toContainEqual(expect.stringContaining("pulumi-resource-other"));
  });

  it("is not downloaded by the offline preview", async () => {
    expect(await preview("", mayDownload())).toMatch(/^prod: FAILED[^]*pulumi-resource-other/m);
    expect(asked).toEqual([]);
  });
});

it.each([
  ["a change that a guard refuses", "REJECTED", "name: renamed"],
  ["an error in the stack file", "FAILED", "name: Not Valid"],
])("%s is %s", async (_, verdict, name) => {
  project.writeState("prod", deployment);
  project.writeStackFile("prod", stackFile.replace(/(hybrid:cluster:\s+)name: .*/, `$1${name}`));
  const screen = await preview("--live");
  expect(screen).toContain(`prod: ${verdict}, see below\n`);
  expect(screen).toContain("hybrid:cluster.name");
});
