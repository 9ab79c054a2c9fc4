import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { backUpState } from "../../../cli/deploy/nodes/stateBackup";
import { root } from "../../../base/root";
import { closeFakes, fakeProject } from "../../support/fakeCluster";
import { stateText } from "../../support/fakePulumi";
import { fakeContext, fakeMachine, type FakeProgram } from "../../support/runHybrid";
import { hangSeconds } from "../../support/hang";

const pulumi: FakeProgram = ([first = "", second]) => {
  const texts: Readonly<Record<string, string>> = {
    version: "v3.259.0",
    whoami: '{"url": "https://api.pulumi.com"}',
    stack: second === "ls" ? '[{"name": "mine"}]' : stateText([{ urn: "a", type: "a" }]),
  };
  return { stdout: texts[first] ?? "" };
};

let directory: string;

beforeEach(() => {
  directory = fakeProject({});
  process.chdir(directory);
});

afterEach(() => {
  process.chdir(root);
  closeFakes();
});

async function printed(
  settings?: object,
  name = "mine",
  timeoutSeconds = hangSeconds,
): Promise<string> {
  if (settings) writeFileSync(path.join(directory, "backup.yaml"), JSON.stringify(settings));
  const machine = fakeMachine({ programs: { pulumi, rclone: "real" } });
  await backUpState(fakeContext({ directory, stack: name }, machine), timeoutSeconds);
  return machine.printed.stdout;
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
