import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { backUpState } from "../../../cli/deploy/nodes/stateBackup";
import { runPulumi } from "../../../config/pulumi/process";
import { fakeBackend, stateText } from "../../support/fakePulumi";

jest.mock("../../../config/pulumi/process");
jest.mock("../../../cli/base/tools/ensureTools");

let directory: string;

beforeEach(() => {
  const backend = fakeBackend([{ name: "mine" }], () => ({
    stdout: stateText([{ urn: "a", type: "a" }]),
  }));
  jest
    .mocked(runPulumi)
    .mockImplementation((args) => backend.run(args) as ReturnType<typeof runPulumi>);
  directory = mkdtempSync(path.join(tmpdir(), "hybrid-maintenance-"));
  writeFileSync(path.join(directory, "Pulumi.yaml"), "name: hybrid\n");
  jest.spyOn(process, "cwd").mockReturnValue(directory);
});

afterEach(() => {
  jest.restoreAllMocks();
  rmSync(directory, { recursive: true });
});

async function printed(settings?: object, name = "mine", timeoutSeconds?: number): Promise<string> {
  if (settings) writeFileSync(path.join(directory, "backup.yaml"), JSON.stringify(settings));
  const lines: string[] = [];
  const { signal } = new AbortController();
  await backUpState(
    { name, command: "", signal, log: (line) => void lines.push(line) },
    timeoutSeconds,
  );
  return lines.join("\n");
}

describe("the state backup of an upgrade or a replacement", () => {
  it("writes one archive to the remote", async () => {
    const remote = path.join(directory, "remote");
    const recipients = [await identityToRecipient(await generateX25519Identity())];
    expect(await printed({ remote, recipients })).not.toContain("warning");
    const files = readdirSync(remote, { recursive: true, encoding: "utf8" });
    expect(files.filter((file) => file.endsWith(".age"))).toHaveLength(1);
  });

  it("warns with the cause, and continues", async () => {
    expect(await printed({ remote: directory })).toMatch(/warning: .*recipients: .*--stack mine/s);
  });

  it("gives up a remote that does not answer", async () => {
    const server = createServer().listen(0, "127.0.0.1");
    await once(server, "listening");
    const remote = `:webdav,url='http://127.0.0.1:${(server.address() as AddressInfo).port}':`;
    const recipients = [await identityToRecipient(await generateX25519Identity())];
    const text = await printed({ remote, recipients }, "mine", 1);
    server.close().closeAllConnections();
    expect(text).toContain("not backed up: it took more than 1 s");
  });

  it("warns of missing settings, except in the lab", async () => {
    expect(await printed()).toContain("warning");
    expect(await printed(undefined, "lab")).toBe("");
  });
});
