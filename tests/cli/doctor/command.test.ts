import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { program } from "../../../base/root";
import { offlineEnvironment } from "../../../simulation/engine/offlineEnvironment";
import { finished, root } from "../../support/engine";
import { VendorStub } from "./vendorStub";

const pulumi = path.join(root, ".tools", "bin", "pulumi");

const token = "confidential-hetzner-token".padEnd(64, "x");
const stack = "mine";

interface Report {
  readonly exitCode: number;
  readonly findings: readonly {
    readonly check: string;
    readonly subject: string;
    readonly outcome: string;
    readonly seen: string;
  }[];
}

describe("hybrid doctor", () => {
  let directory: string;
  let stub: VendorStub;
  let environment: NodeJS.ProcessEnv;
  const state = (): string => path.join(directory, "state");

  const stackFile = (): string => path.join(directory, `Pulumi.${stack}.yaml`);

  const doctor = async (
    args: readonly string[],
    changes: NodeJS.ProcessEnv = {},
  ): Promise<{ code: number; all: string; report: () => Report }> => {
    const { code, stdout, stderr } = await finished(
      process.execPath,
      [...program("cli/main.ts"), "doctor", ...args],
      {
        cwd: directory,
        env: { ...environment, ...changes },
      },
    );
    return { code, all: stdout + stderr, report: () => JSON.parse(stdout) as Report };
  };

  beforeAll(async () => {
    directory = mkdtempSync(path.join(tmpdir(), "hybrid-doctor-"));
    const home = path.join(directory, "home");
    for (const one of [home, state()]) mkdirSync(one);
    stub = await VendorStub.open(() => ({
      hetznerTokens: { [token]: "readOnly" },
      hetznerVolumes: [],
      proxmoxTokens: {},
      proxmoxDisks: [],
      objects: {},
      bucketKeyId: "none",
      skewSeconds: 0,
    }));
    environment = {
      ...offlineEnvironment(root, { home, state: state() }, process.env),
      HCLOUD_ENDPOINT: `${stub.origin}/v1`,
    };
    writeFileSync(path.join(directory, "package.json"), "{}");
    writeFileSync(path.join(directory, "Pulumi.yaml"), "name: hybrid\nruntime: nodejs\n");
    writeFileSync(
      path.join(directory, `Pulumi.${stack}.yaml`),
      readFileSync(path.join(root, "Pulumi.prod.yaml"), "utf8").replace("10.2.0.2", "127.77.0.9"),
    );
    const run = (args: readonly string[], input = ""): void => {
      const options = { cwd: directory, env: environment, input, encoding: "utf8" } as const;
      const { status, stderr } = spawnSync(pulumi, [...args, "--non-interactive"], options);
      if (status !== 0) throw new Error(stderr);
    };
    run(["stack", "init", stack]);
    run(["config", "set", "--stack", stack, "--secret", "hybrid:hcloudToken"], token);
  });

  afterAll(() => {
    stub.close();
    rmSync(directory, { recursive: true, force: true });
  });

  it("decrypts the secrets, calls the vendor APIs, prints no secret, and changes no file", async () => {
    const contents = (): readonly string[] =>
      [stackFile(), path.join(state(), ".pulumi", "stacks", "hybrid", `${stack}.json`)].map(
        (file) => readFileSync(file, "utf8"),
      );
    const before = contents();
    const { code, all, report } = await doctor(["--stack", stack, "--json"]);
    const found = report().findings.map((one) => `${one.check} ${one.outcome} ${one.subject}`);
    expect(found).toEqual(
      expect.arrayContaining([
        "secrets ok hcloudToken",
        "secrets problem proxmoxApiToken",
        "lock ok lock",
        "lock ok state",
        "nodes ok nodes",
        "prices ok Hetzner",
      ]),
    );
    expect(code).toBe(1);
    expect(report().exitCode).toBe(1);
    expect(all).not.toContain(token);
    expect(contents()).toEqual(before);
  });

  it("reports a lock and its holder", async () => {
    const locks = path.join(state(), ".pulumi", "locks", "organization", "hybrid", stack);
    mkdirSync(locks, { recursive: true });
    const lock = {
      pid: 4_711,
      username: "ops",
      hostname: "runner",
      timestamp: "2026-11-21T22:00:00Z",
    };
    writeFileSync(path.join(locks, "0.json"), JSON.stringify(lock));
    const { code, report } = await doctor(["--stack", stack, "--json", "--only", "lock"]);
    rmSync(locks, { recursive: true });
    expect(code).toBe(1);
    expect(report().findings[0]?.seen).toBe(
      "held by ops@runner (pid 4711) since 2026-11-21T22:00:00Z",
    );
  });

  it("reports a wrong passphrase with its fix, and runs the other checks", async () => {
    const { code, all } = await doctor(
      ["--stack", stack, "--only", "hetzner", "--only", "prices"],
      {
        PULUMI_CONFIG_PASSPHRASE: "another",
      },
    );
    expect(code).toBe(3);
    expect(all).toMatch(/unknown +hetzner/);
    expect(all).toMatch(/ok +prices/);
    expect(all).toContain("fix: export PULUMI_CONFIG_PASSPHRASE=");
    expect(all).not.toMatch(/^ {2,}at /m);
  });

  it("rejects an unknown check and suggests the nearest name", async () => {
    const { code, all } = await doctor(["--stack", stack, "--only", "locks"]);
    expect(code).toBe(2);
    expect(all).toContain("did you mean 'lock'?");
  });

  it("adds no new salt to a stack file without one", async () => {
    const original = readFileSync(stackFile(), "utf8");
    const withoutSalt = original.replace(/^encryptionsalt: .*\n/m, "");
    expect(withoutSalt).not.toBe(original);
    writeFileSync(stackFile(), withoutSalt);
    const { all } = await doctor(["--stack", stack]);
    const after = readFileSync(stackFile(), "utf8");
    writeFileSync(stackFile(), original);
    expect(after).toBe(withoutSalt);
    expect(all).toMatch(/unknown +secrets/);
  });
});
