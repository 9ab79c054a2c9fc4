import { createHash, generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { chmodSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { defaultVersions } from "../../../catalog/images";
import { bootSteps } from "../../../cli/deploy/interview/machine";
import type { Report } from "../../../cli/health/status/report";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { features } from "../../../platform/features";
import { exampleText } from "../../support/examples";
import { CannotRunError } from "../harness/cannotRunError";
import { writeFiles } from "../harness/npmUser";
import { unnamedDrills } from "../harness/registry";
import { prepareTools } from "../harness/tools";
import { choicesIn, requireDeployable, withChoices } from "../life/official/choices";
import { official } from "../life/official/drill";
import { downloadIso, isoUrl } from "../life/official/iso";
import { missingForOfficial } from "../life/official/prerequisites";
import { faultsIn } from "../life/official/steps";
import { Workstation } from "../life/official/workstation";

/* The parts of the drill `official` that need neither KVM nor the internet. */

const { signal } = new AbortController();
let directory: string;
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), "hybrid-official-test-"));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

it("is not among the drills without NAME", () => {
  const names = unnamedDrills("all").map(({ name }) => name);
  expect(["official", "talos", "newcomer"].filter((name) => names.includes(name))).toEqual([
    "talos",
    "newcomer",
  ]);
});

it.each([
  ["absent", "ENOENT"],
  ["kvm", "neither vmx nor svm"],
])(
  "is not run with the device '%s' and no virtualization, before a tool is built",
  async (device, reason) => {
    writeFiles(directory, { kvm: "", cpuinfo: "flags : fpu hypervisor svm_lock\n" });
    const missing = () =>
      missingForOfficial({
        kvm: path.join(directory, device),
        processors: path.join(directory, "cpuinfo"),
        memoryGiB: 16,
        env: {},
      });
    const error = await prepareTools({ ...official, tools: ["no-rule"], missing }, signal).catch(
      (one: unknown) => one,
    );
    expect(error).toBeInstanceOf(CannotRunError);
    expect(String(error)).toContain(`KVM: not usable, got ${reason}`);
  },
);

it.each([
  [7.75, "", "memory: expected at least 11 GiB for the VM and Pulumi, got 7.7 GiB. Fix: "],
  [14.99, "gitea", "memory: expected at least 15 GiB for the VM and Pulumi, got 14.9 GiB. Fix: "],
  [11.6, "home-assistant", "KVM: "],
  [15.6, "gitea", "KVM: "],
])("with %s GiB and APPS=%s, is not run because of '%s'", async (memoryGiB, APPS, reason) => {
  const missing = () =>
    missingForOfficial({ kvm: path.join(directory, "absent"), memoryGiB, env: { APPS } });
  const preparation = prepareTools({ ...official, tools: ["no-rule"], missing }, signal);
  await expect(preparation).rejects.toThrow(CannotRunError);
  await expect(preparation).rejects.toThrow(reason);
});

describe("the variables", () => {
  it("reach the stack file", () => {
    const first = "  hybrid:apps: [{ use: home-assistant, hostname: house.example.org }]\n";
    const choices = choicesIn({ TALOS_VERSION: "1.13.99", APPS: "jellyfin, gitea,home-assistant" });
    const text = withChoices(exampleText("machine") + first, choices);
    const { cluster } = parseSettings(text, "machine", () => undefined, directory, features);
    expect(cluster.talosVersion).toBe("v1.13.99");
    expect(text.match(/(?<=use: )[\w-]+/g)).toEqual(["home-assistant", "jellyfin", "gitea"]);
    expect(isoUrl(choices.talosVersion)).toMatch(/\/v1\.13\.99\/metal-amd64\.iso$/);
  });

  it("are optional, and the image is then the one that 'hybrid init' names", () => {
    const choices = choicesIn({ TALOS_VERSION: "", APPS: "" });
    expect(choices).toEqual({ talosVersion: defaultVersions.talos, apps: [] });
    expect(bootSteps()).toContain(`  ${isoUrl(choices.talosVersion)}`);
  });

  it.each([{ TALOS_VERSION: "latest" }, { APPS: "gitea,jelyfin" }])("refuse %j", (env) => {
    expect(() => choicesIn(env)).toThrow(/^\w+: expected .*, got '(latest|jelyfin)'\. Fix: /);
  });

  it("must give a valid stack file", () => {
    const check = (env: NodeJS.ProcessEnv) => () => {
      requireDeployable(choicesIn(env));
    };
    expect(check({ APPS: "jellyfin,gitea" })).not.toThrow();
    expect(check({ APPS: "gitea,vaultwarden" })).toThrow(/'gitea,vaultwarden'.*apps\[2\]/s);
    expect(check({ TALOS_VERSION: "v1.2.0" })).toThrow(/'v1\.2\.0'.*talosVersion/s);
  });
});

describe("the download", () => {
  const image = "an image";
  const digest = createHash("sha256").update(image).digest("hex");
  type Answer = readonly [status: number, body: string];

  async function download(checksum: Answer, iso: Answer = [200, image], isDown = false) {
    const server = createServer(({ url = "" }, response) => {
      if (url === "/iso") return void response.writeHead(302, { location: "/cache" }).end();
      const [status, body] = url === "/iso.sha256" ? checksum : iso;
      response.writeHead(status, { connection: "close" }).end(body);
    }).listen(0, "127.0.0.1");
    await once(server, "listening");
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/iso`;
    if (isDown) await once(server.close(), "close");
    return downloadIso(url, path.join(directory, "iso"), signal).finally(() => server.close());
  }

  it("follows a redirect, and compares the published checksum", async () => {
    expect(await download([200, `${digest}  metal-amd64.iso\n`])).toBe(`${digest}, as published`);
    expect(readFileSync(path.join(directory, "iso"), "utf8")).toBe(image);
  });

  it("reports that the public factory has no checksum", async () => {
    expect(await download([402, ""])).toBe(`${digest}, not compared: none is published`);
  });

  it.each<[string, Answer, Answer]>([
    ["expected the SHA-256", [200, digest], [200, "a damaged image"]],
    ["iso.sha256: HTTP status 503", [503, ""], [200, image]],
    ["iso: HTTP status 404", [402, ""], [404, ""]],
  ])("fails with '%s'", async (message, checksum, iso) => {
    const error = await download(checksum, iso).catch((one: unknown) => one);
    expect([String(error), error instanceof CannotRunError]).toEqual([
      expect.stringContaining(message),
      false,
    ]);
  });

  it("is not run if the host does not answer", async () => {
    await expect(download([402, ""], undefined, true)).rejects.toThrow(CannotRunError);
  });
});

it("takes everything but the issuers for a fault of the cluster", () => {
  const one = (name: string, state: string) => ({ name, state, problems: [{ cause: "why" }] });
  const report = {
    nodes: [one("home-0", "ready")],
    platform: [one("vault", "starting")],
    applications: [],
    flux: [],
    objects: [one("ClusterIssuer letsencrypt", "degraded"), one("ExternalSecret a/b", "degraded")],
    unread: ["pods: 500"],
  } as unknown as Report;
  expect(faultsIn(report)).toEqual([
    "vault is starting: why",
    "ExternalSecret a/b is degraded: why",
    "pods: 500",
  ]);
});

describe("the logs of a failure", () => {
  const base64 = (text: string): string => Buffer.from(text).toString("base64");
  const pem = generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" });
  const planted = {
    passphrase: "0123456789abcdef0123456789abcdef",
    inState: "Zk3stateOnlyValue",
    inMachineConfig: "abc123.0123456789abcdef",
    encodedInState: "Hq7encodedValue",
    inCluster: "Wm5clusterOnlyValue",
  };
  const unknown = ["AGE-SECRET-KEY-1QQPZ", "eyJhbGc.eyJzdWI.c2ln", base64(pem)];
  const kept = [
    "home-assistant",
    "10.53.0.10",
    "talos:machine:Secrets",
    `sha256:${"0a".repeat(32)}`,
    "the end of a long line",
  ];
  const printed = [
    ...Object.values(planted).map((one) => `saw ${one} here`),
    ...unknown,
    pem,
    "  password  Rt9printedValue",
    "retrying with token=Lp2assignedValue",
    `${"word ".repeat(200)}${kept.join(" ")}`,
  ].join("\n");

  /** A project whose programs print all secrets. */
  function workstation(exportCode: number): Workstation {
    const owner = new Workstation(path.join(directory, "home"));
    const secret = (value: unknown) => ({
      "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270",
      plaintext: JSON.stringify(value),
    });
    const outputs = {
      result: secret(planted.inState),
      config: secret(`machine:\n  token: ${planted.inMachineConfig}\n`),
      object: secret({ name: kept[0], node: kept[1], data: base64(planted.encodedInState) }),
    };
    const programs = {
      hybrid: "cat printed; touch kubeconfig",
      pulumi: `[ "$PULUMI_CONFIG_PASSPHRASE" = ${planted.passphrase} ] && cat state && exit ${exportCode}`,
      kubectl: `case "$*" in *secrets*) cat secrets ;; *no-headers*) echo a pod 0/1 Error ;; *logs*) cat printed ;; esac`,
    };
    writeFiles(owner.project, {
      printed,
      state: JSON.stringify({
        version: 3,
        deployment: { resources: [{ urn: "a", type: "b", outputs }] },
      }),
      secrets: JSON.stringify({ items: [{ data: { value: base64(planted.inCluster) } }] }),
      "keys/main.passphrase": `${planted.passphrase}\n`,
      ".tools/log/up-main.log": printed,
    });
    for (const [name, script] of Object.entries(programs)) {
      writeFiles(owner.project, { [`.tools/bin/${name}`]: `#!/bin/sh\n${script}\n` });
      chmodSync(path.join(owner.project, ".tools", "bin", name), 0o755);
    }
    return owner;
  }

  it("have no secret of the keys, the state or the cluster, and keep names and addresses", async () => {
    const [owner, logs] = [workstation(0), path.join(directory, "logs")];
    await owner.hybrid(["up"]);
    await owner.writeLogs(path.join(logs, "official"), { console: printed });
    const names = ["cluster", "commands", "console", "engine"].map((one) => `official-${one}.log`);
    expect(readdirSync(logs)).toEqual(names);
    const secrets = [...Object.values(planted), ...unknown, pem.split("\n")[1] ?? "", "Rt9", "Lp2"];
    for (const text of names.map((name) => readFileSync(path.join(logs, name), "utf8")))
      expect([...secrets, ...kept].filter((one) => text.includes(one))).toEqual(kept);
  });

  it("are withheld if the state cannot be read", async () => {
    const [owner, logs] = [workstation(1), path.join(directory, "logs")];
    await expect(owner.hybrid(["up"])).rejects.toThrow("no output is shown");
    await expect(
      owner.writeLogs(path.join(logs, "official"), { console: printed }),
    ).rejects.toThrow();
    expect(existsSync(logs)).toBe(false);
  });
});
