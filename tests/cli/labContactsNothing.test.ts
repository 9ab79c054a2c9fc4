import dns from "node:dns";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { Socket } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { exitCodes } from "../../cli/base/command/exitCodes";
import { optionsOf, isCommand } from "../../cli/base/command/parser";
import { commands } from "../../cli/commandLine/commands";
import { packageDirectory } from "../../base/root";
import { type CommandResult, runHybrid } from "../support/runHybrid";

/* Each command with `--stack lab`. No connection is opened and no name is resolved: the attempts are recorded. */

const stackFile = `${readFileSync(path.join(packageDirectory, "Pulumi.lab.yaml"), "utf8")}
  hybrid:apps:
    - { name: web, image: "registry.invalid/web:1.0.0", site: home }
`;

let directory: string;
let attempts: string[];

function refusal(target: unknown): Error {
  attempts.push(JSON.stringify(target, ["host", "port"]));
  return new Error("this test opens no connection");
}

beforeEach(() => {
  attempts = [];
  directory = mkdtempSync(path.join(tmpdir(), "hybrid-lab-contacts-"));
  writeFileSync(path.join(directory, "Pulumi.yaml"), "name: hybrid\nruntime: nodejs\n");
  writeFileSync(path.join(directory, "package.json"), "{}");
  for (const stack of ["lab", "other"])
    writeFileSync(path.join(directory, `Pulumi.${stack}.yaml`), stackFile);
  jest.spyOn(Socket.prototype, "connect").mockImplementation(function (this: Socket, ...target) {
    const error = refusal(target);
    setImmediate(() => this.destroy(error));
    return Object.assign(this, { connecting: true });
  });
  jest.spyOn(dns.promises, "lookup").mockImplementation((name) => Promise.reject(refusal(name)));
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(directory, { recursive: true });
});

const hybrid = (line: string): Promise<CommandResult> =>
  runHybrid(line, {
    directory,
    env: { PULUMI_CONFIG_PASSPHRASE: "test", HCLOUD_ENDPOINT: "https://hetzner.invalid/v1" },
  });

it.each([
  ["doctor --only clock", "hetzner.invalid"],
  ["outdated", "registry.invalid"],
])("records that '%s' contacts %s for another stack", async (command, host) => {
  await hybrid(`${command} --stack other`);
  expect(attempts.join()).toContain(host);
});

it.each([
  "doctor --json --only clock",
  "outdated",
  "credentials",
  "state backup",
  "device add phone",
  "preview --live",
])("'%s' refuses the lab, and names the command that works", async (command) => {
  const { code, stderr } = await hybrid(`${command} --stack lab`);
  expect([code, attempts]).toEqual([exitCodes.invalidInput, []]);
  expect(stderr).toContain("Fix: name another stack, or run 'hybrid status --stack lab'");
});

it("runs the checks of the doctor that contact nobody", async () => {
  const { stdout } = await hybrid("doctor --json --stack lab");
  const checks = new Set(stdout.match(/(?<="check": ")[\w-]+/g));
  expect([[...checks], attempts]).toEqual([["versions", "pins"], []]);
});

it("runs the doctor on the lab's copy in a project without Pulumi.lab.yaml", async () => {
  rmSync(path.join(directory, "Pulumi.lab.yaml"));
  expect((await hybrid("doctor --stack lab")).stderr).toMatch(/there is no lab.*Fix: hybrid lab/s);
  const copy = path.join(directory, ".lab", "lab", "project");
  mkdirSync(copy, { recursive: true });
  writeFileSync(path.join(copy, "Pulumi.lab.yaml"), stackFile);
  const { stdout } = await hybrid("doctor --json --stack lab");
  expect([stdout.includes('"check": "versions"'), attempts]).toEqual([true, []]);
});

/**
 * The offline preview starts Pulumi with a backend of its own. `import` asks about the images of a compose file, and
 * `tools` downloads programs.
 */
const exempt = ["preview", "import", "tools"];

const lines = commands
  .filter((entry) => isCommand(entry))
  .filter((command) => optionsOf(command).some(([name]) => name === "stack"))
  .filter(({ name }) => !exempt.includes(name))
  .map(({ name, arguments: words = [] }) =>
    [name, ...words.filter((word) => word.name.startsWith("<")).map(() => "web")].join(" "),
  );

it.each(lines)("'%s --stack lab' contacts no host, state backend or bucket", async (line) => {
  const { calls } = await hybrid(`${line} --stack lab`);
  const clients = calls.filter((call) => /^(pulumi|rclone|helm) (?!version)/.test(call));
  expect([...attempts, ...clients]).toEqual([]);
});
