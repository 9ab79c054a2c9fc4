import { once } from "node:events";
import { createServer, type Server } from "node:net";
import { pinsChecked } from "../../../catalog/checked";
import { defaultVersions } from "../../../catalog/images";
import { UnavailableError } from "../../../cli/base/unavailableError";
import { upCommand } from "../../../cli/commands/up/definition";
import { formatText } from "../../../cli/health/checks/report";
import { exitCode, runChecks } from "../../../cli/health/checks/runChecks";
import { coreChecks } from "../../../cli/health/doctor";
import { withUnsetBuckets } from "../../../cli/health/doctor/undeployed";
import { extended } from "../../../cli/stack/context";
import { requiredPrivileges } from "../../../config/model/nodes/proxmoxPrivileges";
import { certificateAuthority } from "../../support/controlPlanes";
import { stateText } from "../../support/fakePulumi";
import { ran } from "../../support/runHybrid";
import { checkContext, type ContextInput, outcomes, runCheck, secrets } from "./checkContext";
import { VendorStub, type World } from "./vendorStub";
import { pageText } from "../../support/readme";

const hour = 3_600_000;
const recipient = `age1${"q".repeat(58)}`;
const bucket = { bucket: "backups", endpoint: "https://s3.example.org" };
const backupSettings = {
  cluster: { etcd: { snapshots: { ...bucket, recipients: [recipient] } } },
  dns: { backup: bucket },
  vault: { snapshots: bucket },
};

const healthy: World = {
  hetznerTokens: { [secrets.hcloudToken]: "readWrite", [secrets.hcloudCsiToken]: "readWrite" },
  hetznerVolumes: [],
  proxmoxTokens: { [secrets.proxmoxApiToken]: requiredPrivileges },
  proxmoxDisks: [],
  objects: {},
  bucketKeyId: secrets.backupAccessKeyId,
  skewSeconds: 0,
};

let world = healthy;
let stub: VendorStub;
const check = (name: string, input: Partial<ContextInput> = {}) =>
  runCheck(checkContext({ origin: stub.origin, ...input }), name);

beforeAll(async () => {
  stub = await VendorStub.open(() => world);
});

afterAll(() => {
  stub.close();
});

beforeEach(() => {
  world = healthy;
  stub.requests.length = 0;
});

describe("the check of the Hetzner tokens", () => {
  it("accepts tokens with read and write permissions", async () => {
    expect(outcomes(await check("hetzner"))).toEqual(["ok hcloudToken", "ok hcloudCsiToken"]);
  });

  it.each([
    ["read-only", { [secrets.hcloudToken]: "readOnly" }, "is read-only"],
    ["invalid", {}, "is invalid"],
  ] as const)("reports a token that is %s", async (_, tokens, seen) => {
    world = { ...healthy, hetznerTokens: { [secrets.hcloudCsiToken]: "readWrite", ...tokens } };
    const [first, second] = await check("hetzner");
    expect(first).toMatchObject({ outcome: "problem", subject: "hcloudToken", seen });
    expect(first?.fix).toContain("hybrid secret set hcloudToken --stack test");
    expect(second?.outcome).toBe("ok");
  });

  it("sends only one kind of change, for a server that cannot exist", async () => {
    await check("hetzner");
    const changes = stub.requests.filter((request) => !request.startsWith("GET"));
    expect([...new Set(changes)]).toEqual(["PUT /v1/servers/0"]);
  });
});

describe("the check of the Proxmox token", () => {
  it("requires the same privileges as docs/start/getting-started.md#deploy-your-cluster", async () => {
    expect(outcomes(await check("proxmox"))).toEqual(["ok proxmoxApiToken"]);
    const page = pageText("docs/start/getting-started.md#deploy-your-cluster");
    const [, role = ""] = /pveum role add hybrid --privs "([^"]+)"/.exec(page) ?? [];
    expect(role.match(/[\w.]+/g)?.toSorted()).toEqual([...requiredPrivileges].toSorted());
  });

  it("reports a missing privilege with the command that adds it", async () => {
    const privileges = requiredPrivileges.filter((one) => one !== "Mapping.Use");
    world = { ...healthy, proxmoxTokens: { [secrets.proxmoxApiToken]: privileges } };
    const [only] = await check("proxmox");
    expect(only?.seen).toBe("lacks Mapping.Use at /");
    expect(only?.fix).toContain('--append 1 --privs "Mapping.Use"');
  });

  it("reports a token that does not exist", async () => {
    world = { ...healthy, proxmoxTokens: {} };
    expect(outcomes(await check("proxmox"))).toEqual(["problem proxmoxApiToken"]);
  });
});

describe("a self-signed certificate of Proxmox VE", () => {
  let proxmox: VendorStub;

  beforeAll(async () => {
    const authority = await certificateAuthority(undefined, ["127.0.0.1"]);
    const tls = { cert: authority.certificatePem, key: authority.privateKeyPem };
    proxmox = await VendorStub.open(() => world, tls);
  });

  afterAll(() => {
    proxmox.close();
  });

  it("is reported with a fix that keeps the verification", async () => {
    const settings = { sites: { home: { proxmox: { insecure: false } } } };
    const [only] = await check("proxmox", { origin: proxmox.origin, settings });
    expect(only).toMatchObject({ outcome: "problem", subject: "endpoint" });
    expect(only?.seen).toContain("certificate is not trusted (DEPTH_ZERO_SELF_SIGNED_CERT)");
    expect(only?.fix).toMatch(
      /^run 'hybrid up --stack test' .* on a terminal.* --proxmox-fingerprint/,
    );
    expect(proxmox.requests).toEqual([]);
  });

  it("is accepted with `insecure: true`", async () => {
    const settings = { sites: { home: { proxmox: { insecure: true } } } };
    const found = await check("proxmox", { origin: proxmox.origin, settings });
    expect(outcomes(found)).toEqual(["ok proxmoxApiToken"]);
  });
});

describe("the check of the clocks", () => {
  it.each([
    [-29, "ok"],
    [0, "ok"],
    [31, "problem"],
    [-3_600, "problem"],
  ])("for a difference of %s s reports %s", async (skewSeconds, outcome) => {
    world = { ...healthy, skewSeconds };
    const found = await check("clock");
    expect(found.map((one) => one.outcome)).toEqual([outcome, outcome]);
  });
});

describe("the check of the backups", () => {
  const deployed = { kubeconfig: "of a cluster" };
  const hoursAgo = (hours: number): Date => new Date(Date.now() - hours * hour);
  const objects = (etcdHours: number) => ({
    "etcd/2026-11-21T06-23-00Z.snapshot.age": hoursAgo(etcdHours),
    "etcd/2026-11-20T06-23-00Z.snapshot.age": hoursAgo(30),
    "galera/physicalbackup-20261121031700.xb.gz": hoursAgo(20),
    "vault/2026-11-21T02-47-00Z.snap": hoursAgo(20),
  });

  it("accepts backups that are younger than two intervals of their schedules", async () => {
    world = { ...healthy, objects: objects(5) };
    const found = await check("copies", { settings: backupSettings });
    expect(found.map(({ outcome }) => outcome)).toEqual(["ok", "ok", "ok"]);
  });

  it("reports an older backup with the command that creates a new one", async () => {
    world = { ...healthy, objects: objects(14) };
    const [etcd, ...others] = await check("copies", { settings: backupSettings });
    expect(etcd).toMatchObject({ outcome: "problem", subject: "etcd in backups/etcd" });
    expect(etcd?.fix).toBe("hybrid backup etcd");
    expect(others.map(({ outcome }) => outcome)).toEqual(["ok", "ok"]);
  });

  it("reports a bucket without backups, also if it contains other files", async () => {
    world = {
      ...healthy,
      objects: { "etcd/notes.txt": hoursAgo(0), "vault/x.snap.part": hoursAgo(0) },
    };
    const found = await check("copies", { settings: backupSettings, outputs: deployed });
    expect(found.map(({ seen }) => seen)).toEqual(Array(3).fill("no backup"));
  });

  it("expects no backups before the first deployment", async () => {
    const found = await check("copies", { settings: backupSettings });
    expect(found.map(({ outcome, seen }) => [outcome, seen])).toEqual(
      Array(3).fill(["ok", "no backup, because the cluster is not deployed yet"]),
    );
  });

  it("expects backups only from the jobs that the state has", async () => {
    const inputs = { kind: "CronJob", metadata: { namespace: "vault", name: "vault-snapshot" } };
    const stdout = stateText([{ urn: "urn", type: "kubernetes:batch/v1:CronJob", inputs }]);
    const found = await check("copies", {
      settings: backupSettings,
      outputs: deployed,
      pulumi: () => ({ stdout }),
    });
    expect(found.map(({ seen, fix }) => [seen, fix])).toEqual([
      ["its backup is not deployed yet", undefined],
      ["its backup is not deployed yet", undefined],
      ["no backup", "hybrid backup vault"],
    ]);
  });

  it("does not take a missing bucket for one without backups", async () => {
    const run = () => ran({ code: 3, stderr: "directory not found" });
    const [found] = await check("copies", { settings: backupSettings, run });
    expect(found).toMatchObject({
      outcome: "problem",
      seen: `backups at ${stub.origin} was not found`,
    });
  });

  it("reports unknown if the bucket rejects the access key", async () => {
    world = { ...healthy, bucketKeyId: "another" };
    const found = await check("copies", { settings: backupSettings });
    expect(found.map(({ outcome }) => outcome)).toEqual(["unknown", "unknown", "unknown"]);
    expect(found[0]?.seen).toContain("cannot be listed");
  });

  it("checks the backups of a plan, and reports one without a bucket", async () => {
    world = { ...healthy, objects: { ...objects(5), "store/base.tar": hoursAgo(60) } };
    const context = checkContext({ origin: stub.origin, settings: backupSettings });
    const { backup } = context.settings.dns;
    const job = { pattern: "*.tar", command: "kubectl -n store get backups" };
    const backups = [
      {
        ...job,
        name: "store",
        path: "store.backup",
        bucket: backup && { ...backup, prefix: "store" },
      },
      { ...job, name: "files", path: "store.files", bucket: undefined },
    ];
    const features = [{ key: "store", title: "Store", own: {}, plan: { backups } }];
    const found = await runCheck(
      { ...context, settings: { ...context.settings, features } },
      "copies",
    );
    expect(found.filter(({ outcome }) => outcome !== "ok")).toMatchObject([
      { outcome: "problem", subject: "store.files" },
      { outcome: "problem", subject: "store in backups/store", fix: job.command },
    ]);
  });

  it("reports data for which no backups are configured", async () => {
    expect(await check("copies")).toMatchObject([
      {
        subject: "backup",
        seen: "is not set, so there are no backups of etcd, Vault, DNS database",
        fix: expect.stringContaining("set hybrid:backup") as string,
      },
    ]);
  });

  it.each([
    ["a warning before the first deployment", () => Promise.resolve({}), 0],
    ["a problem with a cluster", () => Promise.resolve({ kubeconfig: "" }), 1],
    ["a problem with an unreadable state", () => Promise.reject(new Error("no answer")), 1],
  ])("makes such data %s", async (_, outputs, code) => {
    const { state } = checkContext({ origin: "http://127.0.0.1" });
    state.outputs = outputs;
    expect(exitCode(await withUnsetBuckets({ state }, await check("copies")))).toBe(code);
  });
});

describe("the check of the nodes", () => {
  let talosApi: Server;
  const node = (address: string) => ({
    nodes: [{ name: "node-0", site: "vps", role: "worker", address }],
  });

  beforeAll(async () => {
    talosApi = createServer((socket) => socket.destroy());
    talosApi.listen(50000, "127.77.0.1");
    await once(talosApi, "listening");
  });

  afterAll(() => {
    talosApi.close();
  });

  it("accepts a node whose Talos API accepts connections", async () => {
    const found = await check("nodes", { outputs: node("127.77.0.1") });
    expect(outcomes(found)).toEqual(["ok node-0 127.77.0.1:50000"]);
  });

  it("reports a node whose Talos API does not accept connections", async () => {
    const [first] = await check("nodes", { outputs: node("127.77.0.2") });
    expect(first).toMatchObject({ outcome: "problem", seen: "Talos API: ECONNREFUSED" });
    expect(first?.fix).toContain("adminCidrs");
  });

  it("expects no nodes before the first deployment", async () => {
    expect(outcomes(await check("nodes"))).toEqual(["ok nodes"]);
  });
});

describe("the check of the secrets", () => {
  it("reports each missing secret with the command that sets it", async () => {
    const found = await check("secrets", { secrets: { ...secrets, hcloudToken: " " } });
    const missing = found.filter(({ outcome }) => outcome === "problem");
    expect(missing.map(({ subject }) => subject)).toEqual([
      "hcloudToken",
      "sealingCertificate",
      "sealingPrivateKey",
    ]);
    expect(missing[0]?.fix).toBe("hybrid secret set hcloudToken --stack test");
  });
});

describe("an error of the engine", () => {
  it.each([
    ["error: PULUMI_ACCESS_TOKEN must be set for login", "pulumi login"],
    ["error: no stack named 'test' found", "pulumi stack init test"],
    ["error: incorrect passphrase", "export PULUMI_CONFIG_PASSPHRASE="],
  ])("such as '%s' is reported with the fix %s", async (stderr, fix) => {
    const [found] = await check("lock", {
      pulumi: ([command]) =>
        command === "whoami"
          ? { stdout: '{"url": "https://api.pulumi.com"}' }
          : { code: 255, stderr },
    });
    expect(found).toMatchObject({ outcome: "unknown", subject: "lock" });
    expect(found?.fix).toContain(fix);
  });
});

describe("the check of the tools", () => {
  const printing = (output: string) => ({
    run: () => ran({ code: 0, stdout: output, stderr: "" }),
  });

  it.each([
    ["v99.0.0", ["ok", "ok", "problem", "problem", "ok", "ok", "ok"]],
    ["Client Version: v1.35.9", Array(7).fill("problem").fill("ok", 3, 4).fill("ok", 6, 7)],
    ["no number", Array(7).fill("problem")],
  ])("compares each version with the supported ones: %s", async (output, outcomes) => {
    const found = await check("versions", { ...printing(output), settings: backupSettings });
    expect(found.map(({ outcome }) => outcome)).toEqual(outcomes.concat("ok", "ok"));
  });

  it("does not require age without etcd snapshots", async () => {
    const found = await check("versions", printing("v99.0.0"));
    expect(found.map(({ subject }) => subject)).not.toContain("age");
  });

  it.each([
    ["v1.13.6", "problem"],
    [defaultVersions.talos, "ok"],
  ])("requires the talosctl that upgrades need: %s", async (output, outcome) => {
    expect((await check("versions", printing(output)))[2]?.outcome).toBe(outcome);
  });

  it.each([
    ["v3.258.0", "problem"],
    ["v3.259.0", "warning"],
    ["v3.277.0", "ok"],
  ])("warns of a Pulumi that can hang: %s", async (output, outcome) => {
    expect((await check("versions", printing(output)))[1]?.outcome).toBe(outcome);
  });

  it.each([
    ["v24.24.0", "problem"],
    ["v25.9.0", "problem"],
    ["v26.13.0", "warning"],
    ["v26.13.1", "ok"],
  ])("requires a Node.js that runs hybrid: %s", async (output, outcome) => {
    expect((await check("versions", printing(output)))[0]?.outcome).toBe(outcome);
  });

  it("requires no tool that 'hybrid up' leaves out", async () => {
    const found = await check("versions", printing(""));
    const [, ...tools] = found.filter(({ outcome }) => outcome === "problem");
    expect(upCommand.needs?.({} as never).tools).toEqual(
      expect.arrayContaining(tools.map(({ subject }) => subject)),
    );
  });

  it("reports missing tools", async () => {
    const run = () => Promise.reject(new UnavailableError("gone", "install"));
    const found = await check("versions", { run });
    const [required, others] = [found.slice(0, -2), found.slice(-2)];
    expect(new Set(required.map(({ seen }) => seen))).toEqual(new Set(["is not installed"]));
    const seen = "only runbooks need it; 'hybrid tools' installs it";
    expect(others).toMatchObject(["hcloud", "bao"].map((subject) => ({ subject, seen })));
  });
});

describe("the check of the price table", () => {
  it.each([
    ["2026-11-21", "ok"],
    ["2027-03-30", "ok"],
    ["2027-03-31", "problem"],
  ])("on %s reports %s", async (day, outcome) => {
    const [only] = await check("prices", { now: new Date(`${day}T12:00:00Z`) });
    expect(only?.outcome).toBe(outcome);
  });
});

describe("the check of the pins", () => {
  it.each([
    [90, "ok"],
    [91, "warning"],
  ])(
    "%i days after the advisories were read reports %s, and exits with 0",
    async (days, outcome) => {
      for (const [subject, day] of Object.entries(pinsChecked)) {
        const now = new Date(Date.parse(`${day}T12:00:00Z`) + days * 86_400_000);
        const found = await check("pins", { now });
        expect(found).toContainEqual(expect.objectContaining({ subject, outcome }));
        expect(exitCode(found)).toBe(0);
      }
    },
  );
});

describe("the doctor", () => {
  it("continues if a check cannot run, and exits with 2", async () => {
    const context = extended(checkContext({ origin: stub.origin }), {
      secrets: () => Promise.reject(new UnavailableError("not logged in", "pulumi login")),
    });
    const found = await runChecks(
      context,
      coreChecks().filter(({ name }) => ["hetzner", "proxmox", "prices"].includes(name)),
    );
    expect(found.map(({ check, outcome }) => `${check} ${outcome}`)).toEqual([
      "hetzner unknown",
      "proxmox unknown",
      "prices ok",
    ]);
    expect(exitCode(found)).toBe(2);
    // Both checks have the same cause, so the fix is printed once.
    expect(formatText(found).match(/fix: pulumi login/g)).toHaveLength(1);
  });

  it("sends no request that changes something", async () => {
    const context = checkContext({ origin: stub.origin, settings: backupSettings });
    await runChecks(
      context,
      coreChecks().filter(({ name }) => name !== "lock"),
    );
    const changes = stub.requests.filter((request) => !/^(GET|HEAD) /.test(request));
    expect([...new Set(changes)]).toEqual(["PUT /v1/servers/0"]);
  });
});
