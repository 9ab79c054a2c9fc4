import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { readArchive } from "../../../cli/backups/state/archive";
import { backUp, type BackupContext } from "../../../cli/backups/state/backUp";
import { decrypt } from "../../../cli/backups/state/encryption";
import { objectPath, readObjectPath, unverifiedPath } from "../../../cli/backups/state/objectName";
import type { BackupStore } from "../../../cli/backups/state/remote";
import type { PulumiCli } from "../../../config/pulumi/cli";
import { fakeBackend } from "../../support/fakePulumi";

/* Faults of remotes and backends that the state drill cannot reproduce with rclone and the real engine. */

const directory = mkdtempSync(path.join(tmpdir(), "hybrid-back-up-"));
let recipients: readonly string[];

beforeAll(async () => {
  writeFileSync(path.join(directory, "Pulumi.yaml"), "name: hybrid\n");
  recipients = [await identityToRecipient(await generateX25519Identity())];
});
afterAll(() => {
  rmSync(directory, { recursive: true });
});

const state = (count: number): string =>
  JSON.stringify({
    version: 3,
    deployment: {
      resources: Array.from({ length: count }, (_, n) => ({ urn: `urn:${n}`, type: "a" })),
    },
  });

const pulumiWith = (
  stacks: readonly { name: string; updateInProgress?: boolean }[],
  exportState: (stack: string) => string = () => state(1),
): PulumiCli => fakeBackend(stacks, (_, { stack = "" }) => ({ stdout: exportState(stack) }));

/** A remote in memory. */
class MemoryRemote implements BackupStore {
  public readonly root = "memory:";
  public readonly objects = new Map<string, Buffer>();
  public list = () =>
    Promise.resolve(
      [...this.objects].flatMap(([path, { length: sizeBytes }]) => {
        const name = readObjectPath(path);
        return name === undefined ? [] : [{ ...name, path, sizeBytes }];
      }),
    );
  public upload = (path: string, content: Buffer) =>
    Promise.resolve(void this.objects.set(path, content));
  public download = (path: string) => Promise.resolve(this.objects.get(path) ?? Buffer.alloc(0));
  public accept: BackupStore["accept"] = (unverified, name) => {
    this.objects.set(objectPath(name), this.objects.get(unverified) ?? Buffer.alloc(0));
    this.objects.delete(unverified);
    return Promise.resolve();
  };
  public remove = (path: string) => Promise.resolve(void this.objects.delete(path));
  public verified = async () => (await this.list()).filter(({ isVerified }) => isVerified);
}

const earlier = objectPath({
  project: "hybrid",
  stack: "prod",
  time: new Date("2020-01-01"),
  checksum: "0".repeat(64),
});

function contextWith(pulumi: PulumiCli, remote: BackupStore) {
  const logged: string[] = [];
  const all = [{ store: remote, keep: { count: 1, days: 0 }, isBucket: false }];
  const context: BackupContext = {
    pulumi,
    recipients,
    destinationsOf: () => Promise.resolve({ all, problems: [] }),
    directory,
    log: (line) => logged.push(line),
  };
  return { context, logged };
}

describe("hybrid state backup", () => {
  it("backs up all stacks that have resources", async () => {
    const remote = new MemoryRemote();
    const stacks = [{ name: "prod" }, { name: "lab" }, { name: "new" }];
    const pulumi = pulumiWith(stacks, (stack) => state(stack === "new" ? 0 : 2));
    const { context, logged } = contextWith(pulumi, remote);
    await backUp(context);
    expect((await remote.verified()).map(({ stack }) => stack)).toEqual(["prod", "lab"]);
    expect(logged.join("\n")).toContain("new: skipped, because the stack has no resources");
    expect(remote.objects.size).toBe(2);
  });

  it("fails for a stack without resources, and keeps its earlier backup", async () => {
    const remote = new MemoryRemote();
    remote.objects.set(earlier, Buffer.from("good"));
    const { context } = contextWith(
      pulumiWith([{ name: "prod" }], () => state(0)),
      remote,
    );
    await expect(backUp(context, "prod")).rejects.toThrow("nothing was backed up");
    expect([...remote.objects.keys()]).toEqual([earlier]);
  });

  it("uploads encrypted data only", async () => {
    const remote = new MemoryRemote();
    await backUp(contextWith(pulumiWith([{ name: "prod" }]), remote).context);
    const [content = Buffer.alloc(0)] = [...remote.objects.values()];
    expect(content.toString("latin1")).toMatch(/^age-encryption\.org\/v1\n/);
    expect(content.includes("deployment")).toBe(false);
  });

  it("includes the text of a stack file in UTF-16", async () => {
    const stackFile = path.join(directory, "Pulumi.prod.yaml");
    writeFileSync(stackFile, Buffer.from("\uFEFFencryptionsalt: v1:a\n", "utf16le"));
    const identity = await generateX25519Identity();
    recipients = [await identityToRecipient(identity)];
    const remote = new MemoryRemote();
    await backUp(contextWith(pulumiWith([{ name: "prod" }]), remote).context);
    rmSync(stackFile);
    const [content = Buffer.alloc(0)] = [...remote.objects.values()];
    const { files } = readArchive(await decrypt(content, [identity]));
    expect(files["Pulumi.prod.yaml"]).toBe("encryptionsalt: v1:a\n");
  });

  it("includes the files that the stack file names, and reports a missing one", async () => {
    const stackFile = path.join(directory, "Pulumi.prod.yaml");
    writeFileSync(stackFile, "config: {apps: [{files: {/a: {file: ./a.conf}, /b: {file: b}}}]}\n");
    writeFileSync(path.join(directory, "a.conf"), "a");
    const identity = await generateX25519Identity();
    recipients = [await identityToRecipient(identity)];
    const remote = new MemoryRemote();
    const { context, logged } = contextWith(pulumiWith([{ name: "prod" }]), remote);
    await backUp(context);
    rmSync(stackFile);
    const [content = Buffer.alloc(0)] = [...remote.objects.values()];
    expect(readArchive(await decrypt(content, [identity])).files["a.conf"]).toBe("a");
    expect(logged.join()).toContain('got "b", which does not exist');
  });

  it("writes no backup without an HMAC to the bucket, and still serves the remote", async () => {
    const [bucket, remote] = [new MemoryRemote(), new MemoryRemote()];
    const { context } = contextWith(pulumiWith([{ name: "prod" }]), remote);
    const { all } = await context.destinationsOf("prod");
    const both = [{ store: bucket, keep: { count: 1, days: 1 }, isBucket: true }, ...all];
    const destinationsOf = () => Promise.resolve({ all: both, problems: [] });
    await expect(backUp({ ...context, destinationsOf })).rejects.toThrow(
      "needs the stack's passphrase",
    );
    expect([bucket.objects.size, remote.objects.size]).toEqual([0, 1]);
  });

  it("deletes expired backups after the new one is verified", async () => {
    const remote = new MemoryRemote();
    remote.objects.set(earlier, Buffer.from("old"));
    await backUp(contextWith(pulumiWith([{ name: "prod" }]), remote).context);
    expect(remote.objects.has(earlier)).toBe(false);
    expect(await remote.verified()).toHaveLength(1);
  });

  it("does not count unverified uploads as backups", async () => {
    const remote = new MemoryRemote();
    const time = new Date(Date.now() + 3_600_000);
    const name = { project: "hybrid", stack: "prod", time, checksum: "1".repeat(64) };
    remote.objects.set(unverifiedPath(name), Buffer.from("half"));
    await backUp(contextWith(pulumiWith([{ name: "prod" }]), remote).context);
    expect(await remote.verified()).toHaveLength(1);
  });

  it("deletes failed uploads after a day, and keeps younger ones, which can still be running", async () => {
    const remote = new MemoryRemote();
    const days = [0.5, 2].map((age) => new Date(Date.now() - age * 86_400_000));
    const paths = days.map((time) =>
      unverifiedPath({ project: "hybrid", stack: "prod", time, checksum: "2".repeat(64) }),
    );
    for (const path of paths) remote.objects.set(path, Buffer.from("half"));
    await backUp(contextWith(pulumiWith([{ name: "prod" }]), remote).context);
    expect(paths.map((path) => remote.objects.has(path))).toEqual([true, false]);
  });

  it.each([
    {
      fault: "loses uploads",
      addFault: (remote: MemoryRemote) => (remote.upload = () => Promise.resolve(undefined)),
    },
    {
      fault: "returns other bytes",
      addFault: (remote: MemoryRemote) =>
        (remote.download = () => Promise.resolve(Buffer.from("other"))),
    },
    {
      fault: "truncates a renamed file",
      addFault: (remote: MemoryRemote) =>
        (remote.accept = (unverified, name) => {
          const content = remote.objects.get(unverified) ?? Buffer.alloc(0);
          remote.objects.set(objectPath(name), content.subarray(1));
          return Promise.resolve();
        }),
    },
    {
      fault: "cannot rename files",
      addFault: (remote: MemoryRemote) =>
        (remote.accept = () => Promise.reject(new Error("refused"))),
    },
  ])("fails if the remote $fault, and keeps the earlier backup", async ({ addFault }) => {
    const remote = new MemoryRemote();
    remote.objects.set(earlier, Buffer.from("good"));
    addFault(remote);
    await expect(
      backUp(contextWith(pulumiWith([{ name: "prod" }]), remote).context),
    ).rejects.toThrow();
    expect(remote.objects.get(earlier)?.toString()).toBe("good");
  });

  it("exports the state again if it changes during the export", async () => {
    const remote = new MemoryRemote();
    const exports = [1, 2, 2, 2];
    const pulumi = pulumiWith([{ name: "prod" }], () => state(exports.shift() ?? 2));
    await backUp(contextWith(pulumi, remote).context);
    expect(exports).toEqual([]);
    expect(await remote.verified()).toHaveLength(1);
  });

  it("fails if the state changes during every export", async () => {
    let count = 0;
    const pulumi = pulumiWith([{ name: "prod" }], () => state(++count));
    await expect(backUp(contextWith(pulumi, new MemoryRemote()).context)).rejects.toThrow(
      "changed during each of 3 attempts",
    );
  });

  it("reports a stack that is being changed, and backs up the others", async () => {
    const remote = new MemoryRemote();
    const pulumi = pulumiWith([{ name: "prod", updateInProgress: true }, { name: "lab" }]);
    await expect(backUp(contextWith(pulumi, remote).context)).rejects.toThrow(
      /'prod' is being changed:[^]*pulumi cancel --yes prod/,
    );
    expect((await remote.verified()).map(({ stack }) => stack)).toEqual(["lab"]);
  });

  it("backs up the other stacks if Pulumi cannot export one", async () => {
    const remote = new MemoryRemote();
    const pulumi = fakeBackend([{ name: "prod" }, { name: "lab" }], (_, { stack }) =>
      stack === "prod" ? { code: 255 } : { stdout: state(1) },
    );
    await expect(backUp(contextWith(pulumi, remote).context)).rejects.toThrow(
      "'pulumi stack export --stack prod' failed",
    );
    expect(await remote.verified()).toMatchObject([{ stack: "lab" }]);
  });

  it("rejects an unknown stack and lists the existing ones", async () => {
    const pulumi = pulumiWith([{ name: "prod" }, { name: "lab" }]);
    await expect(backUp(contextWith(pulumi, new MemoryRemote()).context, "pord")).rejects.toThrow(
      'stack: does not exist, got "pord". Fix: use one of these: prod, lab',
    );
  });

  it("reports the pending operations of an interrupted run", async () => {
    const pending = [{ type: "creating", resource: { urn: "urn:half" } }];
    const text = JSON.stringify({ version: 3, deployment: { pending_operations: pending } });
    const { context, logged } = contextWith(
      pulumiWith([{ name: "prod" }], () => text),
      new MemoryRemote(),
    );
    await backUp(context);
    expect(logged.join("\n")).toMatch(/creating urn:half[^]*hybrid recover --stack prod/);
  });
});
