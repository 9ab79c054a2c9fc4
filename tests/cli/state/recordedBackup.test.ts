import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { readIdentities } from "../../../cli/backups/state/encryption";
import { fetchArchive } from "../../../cli/backups/state/fetchProject";
import { readObjectPath } from "../../../cli/backups/state/objectName";
import type { BackupStore } from "../../../cli/backups/state/remote";
import { restore } from "../../../cli/backups/state/restore";
import { parseSheet } from "../../../cli/backups/sheet/sheet";
import type { PulumiCli } from "../../../config/pulumi/cli";
import { fakeBackend } from "../../support/fakePulumi";
import { recordedFile, recordedText, releasesWith } from "../../support/recordedState";

const notExpected = (): Promise<never> => Promise.reject(new Error("not expected"));

/** A read-only remote in a directory. */
const readOnlyRemote = (root: string): BackupStore => ({
  root,
  list: () =>
    Promise.resolve(
      readdirSync(root, { recursive: true, encoding: "utf8" }).flatMap((name) => {
        const backup = readObjectPath(name);
        return backup === undefined ? [] : [{ ...backup, path: name, sizeBytes: 0 }];
      }),
    ),
  download: (name) => Promise.resolve(readFileSync(path.join(root, name))),
  upload: notExpected,
  accept: notExpected,
  remove: notExpected,
});

/** A Pulumi CLI without stacks that stores an imported state. */
function emptyPulumi(): PulumiCli {
  let state = "";
  return fakeBackend([], (_, { input = state }) => ({ stdout: (state = input.toString()) }));
}

/** Secrets are reduced to their length, because each encryption has a new nonce. */
function resourcesOf(state: string): readonly unknown[] {
  const { deployment } = JSON.parse(state, (key, value: unknown) =>
    key === "ciphertext" ? String(value).length : value,
  ) as { deployment: { resources: unknown[] } };
  return deployment.resources;
}

describe.each(releasesWith("age-identity.txt"))("a state backup of version %s", (release) => {
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-recorded-backup-"));
  const stackFile = path.join(directory, "Pulumi.prod.yaml");

  afterAll(() => {
    rmSync(directory, { recursive: true });
  });

  async function restoreWith(
    isBucket: boolean,
    answer?: boolean,
    besideBucket = false,
  ): Promise<PulumiCli> {
    writeFileSync(path.join(directory, "Pulumi.yaml"), "name: hybrid\n");
    const pulumi = emptyPulumi();
    const identities = await readIdentities(
      readFileSync(recordedFile(release, "age-identity.txt"), "utf8"),
    );
    const store = readOnlyRemote(recordedFile(release, "backups"));
    const keep = { count: 1, days: 0 };
    const emptyBucket = {
      store: { ...store, list: () => Promise.resolve([]) },
      keep,
      isBucket: true,
    };
    await restore(
      {
        stack: "prod",
        at: new Date(),
        identities,
        keys: { passphrases: [] },
        replaces: false,
        forgetsPending: false,
      },
      {
        pulumi,
        directory,
        log: () => undefined,
        sources: {
          all: [{ store, keep, isBucket }, ...(besideBucket ? [emptyBucket] : [])],
          problems: [],
        },
        confirm: answer === undefined ? undefined : () => Promise.resolve(answer),
      },
    );
    return pulumi;
  }

  it("is refused in the bucket, after a no, and in a script of a stack with a bucket", async () => {
    await expect(restoreWith(true, true)).rejects.toThrow("is forged");
    await expect(restoreWith(false, false)).rejects.toThrow("not confirmed");
    await expect(restoreWith(false, undefined, true)).rejects.toThrow(
      "run the command on a terminal",
    );
    expect(readdirSync(directory)).toEqual(["Pulumi.yaml"]);
  });

  it("restores the whole state and the stack file", async () => {
    const pulumi = await restoreWith(false);
    const restored = resourcesOf(await pulumi.stateText());
    expect(restored.length).toBeGreaterThan(100);
    expect(restored).toEqual(
      resourcesOf(readFileSync(recordedFile(release, "state.json"), "utf8")),
    );
    expect(readFileSync(stackFile, "utf8")).toBe(
      readFileSync(recordedFile(release, "Pulumi.prod.yaml"), "utf8"),
    );
  });
});

describe.each(releasesWith("sheet.txt"))("the sheet and the state backup of %s", (release) => {
  const { endpoint, bucket, secretKey, ...keys } = parseSheet(recordedText(release, "sheet.txt"));

  it("name the bucket and its key", () => {
    expect([endpoint, bucket]).toEqual(["https://127.21.0.250/", "hybrid-backups"]);
    expect(secretKey).toMatch(/^\S+$/);
  });

  it("give the whole state, the stack file and the project", async () => {
    const sheet = { ...keys, remote: recordedFile(release, "backups") };
    const { state, files, content } = await fetchArchive({ sheet, at: new Date() }, jest.fn());
    expect(resourcesOf(state)).toEqual(resourcesOf(recordedText(release, "state.json")));
    expect(files["Pulumi.prod.yaml"]).toBe(recordedText(release, "Pulumi.prod.yaml"));
    expect(atob(content?.files["index.ts"]?.base64 ?? "")).toBe(
      recordedText(release, "index.ts.txt"),
    );
  });
});
