import { createPrivateKey, X509Certificate } from "node:crypto";
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { parse } from "yaml";
import { trialSummaryOf } from "../../../cli/commands/init/summary";
import { decrypt, encrypt, readIdentities } from "../../../cli/backups/state/encryption";
import { loadBackupSettings } from "../../../cli/backups/state/settings";
import { requiredPrivileges } from "../../../config/model/nodes/proxmoxPrivileges";
import { optionWords } from "../../support/optionWords";
import { Draft } from "../../../cli/commands/init/draft";
import { Stacks } from "../../../cli/deploy/interview/backend";
import { findProject, writeBackupSettings } from "../../../cli/deploy/interview/project";
import type { AnswerOptions } from "../../../cli/deploy/interview/questions";
import { PassphraseCipher } from "../../../base/secrets/passphraseCipher";
import { outputOf } from "../../../base/processes";
import { runPulumi } from "../../../base/pulumi/process";
import { program, root } from "../../../base/root";
import { ownerPrivilegesSetting } from "../../../simulation/proxmox/permissions";
import { changeSetting } from "../../../simulation/settings";
import { readmeStackFile } from "../../support/readme";
import { fakeMachine, runHybrid } from "../../support/runHybrid";
import { fillToolCache } from "../../support/toolCache";
import { VendorStub } from "../doctor/vendorStub";
import { keys, Pty } from "./pty";
import { tokens, useWorld } from "./vendors";

const world = useWorld();

const at = (name: string): string => path.join(world().directory, name);
const read = (name: string): string => readFileSync(at(name), "utf8");

/** The text of each file of the project. */
const files = (): Readonly<Record<string, string>> =>
  Object.fromEntries(
    readdirSync(world().directory, { recursive: true, encoding: "utf8" })
      .filter((name) => !/^\.(tools|git)\//.test(name) && statSync(at(name)).isFile())
      .map((name) => [name, read(name)]),
  );

/** Runs the command in this process, without a terminal. @returns what it printed @throws Error with the message of a refusal */
async function init(
  options: AnswerOptions,
  variables: NodeJS.ProcessEnv = {},
  { hasRclone = true } = {},
): Promise<string> {
  const flags = Object.entries(options).map(
    ([key, value]) =>
      [key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`), value] as const,
  );
  const { code, output, stderr } = await runHybrid(
    ["init", ...optionWords(Object.fromEntries(flags))],
    {
      directory: world().directory,
      env: { ...world().env, PATH: `${path.join(root, ".tools", "bin")}:/usr/bin`, ...variables },
      programs: { pulumi: "real", ...(hasRclone && { rclone: "real" }) },
    },
  );
  if (code !== 0) throw new Error(stderr.trimEnd());
  return output;
}

afterEach(() => jest.restoreAllMocks());

const topic = "https://ntfy.invalid/a-long-name";

it("leads through the hybrid shape on a terminal, with a wrong token, a missing right and Ctrl-C", async () => {
  const { directory, store, proxmox, requests } = world();
  const env = { ...world().env, HYBRID_CACHE: path.join(directory, "..", "cache") };
  fillToolCache(env.HYBRID_CACHE);
  const start = (): Pty =>
    new Pty([process.execPath, ...program("cli/main.ts"), "init"], { cwd: directory, env });
  changeSetting(
    store,
    ownerPrivilegesSetting,
    requiredPrivileges.filter((one) => one !== "SDN.Use"),
  );

  const first = start();
  await first.press("Which shape", keys.up + keys.enter);
  for (const prompt of ["Deploy it", "Where does Pulumi", "Name of the cluster"])
    await first.press(prompt);
  await first.press("Hetzner API token", tokens.unknown + keys.enter);
  await first.see("Hetzner does not know the token");
  await first.type("Hetzner API token", tokens.hetzner);
  for (const prompt of ["Hetzner location", "Server type", "Public IPv4"])
    await first.press(prompt);
  await first.type("Address of the Proxmox host", proxmox);
  await first.see(world().proxmoxFingerprint);
  await first.press("Does the host print", keys.up + keys.enter);
  await first.see("pveum user token add hybrid@pve pulumi --privsep 0");
  await first.type("Proxmox API token", tokens.proxmox);
  await first.see('Fix: pveum role modify hybrid --append 1 --privs "SDN.Use"');
  await first.press("After the fix", keys.interrupt);
  expect((await first.ended).code).toBe(130);
  expect(first.screen).toMatch(/Run 'hybrid init' again to go on\.\s*$/);
  const halfway = files();

  const second = start();
  await second.see("lacks SDN.Use");
  changeSetting(store, ownerPrivilegesSetting, requiredPrivileges);
  await second.press("After the fix");
  await second.press("Free addresses");
  await second.type("Your e-mail address", "me@mine.test");
  await second.type("Your domain", "my-domain.net");
  await second.press("Who answers", keys.down + keys.enter);
  await second.press("URL of an S3 service");
  await second.press("Who tells you");
  await second.type("URL of the ntfy topic", topic);
  await second.press("URL of a heartbeat service");
  await second.press("Your first application");
  await second.see("hybrid up");
  expect((await second.ended).code).toBe(0);

  // With the answer to `hybrid up`, the limit is 10.
  expect([...first.typed, ...second.typed]).toHaveLength(6);
  const seen = JSON.stringify([halfway, files(), first.screen, second.screen]);
  for (const secret of [...Object.values(tokens), topic, "PRIVATE KEY"])
    expect(seen).not.toContain(secret);
  const writes = requests.filter(({ method }) => method !== "GET").map(({ url }) => url.pathname);
  expect(new Set(writes)).toEqual(new Set(["/v1/servers/0"]));

  // Pulumi has the stack selected, and decrypts its secrets.
  const { stdout } = await runPulumi(["config", "--json", "--show-secrets"], {
    cwd: directory,
    env: { ...env, PATH: at(".tools/bin"), PULUMI_CONFIG_PASSPHRASE_FILE: "keys/main.passphrase" },
  });
  const config = JSON.parse(stdout) as Record<string, { value: string } | undefined>;
  const value = (key: string): string => config[`hybrid:${key}`]?.value ?? "";
  expect(value("proxmoxApiToken")).toBe(`hybrid@pve!pulumi=${tokens.proxmox}`);
  expect([JSON.parse(value("monitoring")), value("monitoringNtfyUrl")]).toEqual([
    { alertsOnly: true, alerts: { ntfy: true } },
    topic,
  ]);
  expect(JSON.parse(value("apps"))).toMatchObject([{ use: "home-assistant", access: "home" }]);
  expect(value("dns")).toContain("ns2.my-domain.net");
  const certificate = new X509Certificate(value("sealingCertificate"));
  expect(certificate.publicKey.asymmetricKeyDetails?.modulusLength).toBe(4_096);
  expect(certificate.checkPrivateKey(createPrivateKey(value("sealingPrivateKey")))).toBe(true);

  const { recipients } = await loadBackupSettings(directory, {}, "backup");
  const identities = await readIdentities(read("keys/age-identity.txt"));
  expect(await decrypt((await encrypt("state", recipients)).ciphertext, identities)).toBe("state");

  const keyFiles = ["keys/age-identity.txt", "keys/main.passphrase"];
  expect(readdirSync(at("keys"))).toHaveLength(keyFiles.length + 1);
  expect(keyFiles.map((name) => statSync(at(name)).mode & 0o777)).toEqual([0o600, 0o600]);
  await outputOf("git", ["init"], { cwd: directory, env });
  const untracked = await outputOf("git", ["status", "--short", "-uall"], { cwd: directory, env });
  expect(untracked).toContain("Pulumi.main.yaml");
  expect(untracked).not.toContain("keys");
});

it("goes on after the stack file is written, and then refuses its name in this and in another folder", async () => {
  const variables = { HCLOUD_TOKEN: tokens.hetzner, PULUMI_CONFIG_PASSPHRASE: "my own" };
  const options = { shape: "one-vps", email: "me@mine.test", defaults: true };
  jest.spyOn(Stacks.prototype, "create").mockRejectedValueOnce(new Error("stopped"));
  await expect(init(options, variables)).rejects.toThrow("stopped");
  const { "keys/main.unfinished.json": draft, ...written } = files();
  expect(draft).toBeDefined();
  await expect(init({})).rejects.toThrow(
    "Fix: set PULUMI_CONFIG_PASSPHRASE as for the first 'hybrid init'",
  );
  await expect(init({}, { PULUMI_CONFIG_PASSPHRASE: "other" })).rejects.toThrow(
    "is not the passphrase",
  );

  expect(await init({}, variables)).toContain("The passphrase is in no file of the project");
  await expect(init(options, variables)).rejects.toThrow("Pulumi.main.yaml exists");
  expect(files()).toEqual(written);

  rmSync(at("Pulumi.main.yaml"));
  await expect(init(options, variables)).rejects.toThrow("the backend already has a stack main");
});

it("writes hybrid:backup and stores the key of its bucket, also if the bucket does not answer yet", async () => {
  const options = { shape: "one-vps", email: "me@mine.test", defaults: true };
  const variables = { HCLOUD_TOKEN: tokens.hetzner, PULUMI_CONFIG_PASSPHRASE: "my own" };
  await expect(init({ ...options, backupBucket: "all" }, variables)).rejects.toThrow(
    "--backup-bucket: has no effect without --backup-endpoint",
  );
  await expect(
    init({ backupEndpoint: "http://s3.mine.net", defaults: true }, variables),
  ).rejects.toThrow(
    "--backup-endpoint: expected an https:// URL, an http:// URL with a private address",
  );
  const closed = await VendorStub.open(() => ({}) as never);
  const backup = { backupEndpoint: closed.origin, backupBucket: "all", defaults: true };
  closed.close();
  await expect(init(backup, variables)).rejects.toThrow(
    /BACKUP_ACCESS_KEY_ID\n.*BACKUP_SECRET_KEY$/,
  );
  const key = { BACKUP_ACCESS_KEY_ID: "the-id", BACKUP_SECRET_KEY: "the-secret" };
  expect(await init(backup, { ...variables, ...key })).toMatch(/bucket: all at http:.* refused/);
  const text = read("Pulumi.main.yaml");
  const { encryptionsalt, config } = parse(text) as {
    encryptionsalt: string;
    config: Record<string, { secure: string }>;
  };
  expect(config["hybrid:backup"]).toEqual({ bucket: "all", endpoint: backup.backupEndpoint });
  const cipher = new PassphraseCipher("my own", encryptionsalt);
  const stored = ["backupAccessKeyId", "backupSecretKey"].map((name) =>
    cipher.decrypt(config[`hybrid:${name}`]?.secure ?? ""),
  );
  expect(stored).toEqual(Object.values(key));
  expect(JSON.stringify(files())).not.toContain("the-secret");
});

it("leaves the check of the bucket to 'hybrid up' while rclone is not installed", async () => {
  const backup = { backupEndpoint: "http://127.0.0.1:9000", backupBucket: "all" };
  const options = { shape: "one-vps", email: "me@mine.test", ...backup, defaults: true };
  const variables = {
    HCLOUD_TOKEN: tokens.hetzner,
    PULUMI_CONFIG_PASSPHRASE: "my own",
    BACKUP_ACCESS_KEY_ID: "the-id",
    BACKUP_SECRET_KEY: "the-secret",
  };
  expect(await init(options, variables, { hasRclone: false })).not.toContain("is not installed");
});

it("names the option of each missing value without a terminal, and writes nothing", async () => {
  await expect(init({})).rejects.toThrow("Fix: add --shape <one-vps|");
  await expect(init({ shape: "hybrid" })).rejects.toThrow(
    /^--hcloud-token-file: .*HCLOUD_TOKEN\n--proxmox: .*\n--proxmox-token-file: .*\n--email: .*$/,
  );
  await expect(init({ shape: "one-vm", location: "fsn1" })).rejects.toThrow(
    "--location: has no effect",
  );
  await expect(init({ shape: "one-vm", trial: true, stack: "../x" })).rejects.toThrow(
    "--stack: expected 1 to 30",
  );
  expect(Object.keys(files())).toEqual(["package.json"]);
});

it("writes a trial without a vendor, a tool or a key, and keeps the files that exist", async () => {
  const own = { ".gitignore": "node_modules/\r\n", "index.ts": "console.log(1);\n" };
  for (const [name, text] of Object.entries(own)) writeFileSync(at(name), text);
  const printed = await init({ shape: "vps", trial: true, domain: "mine.test" }, { PATH: "" });
  expect(printed).toMatch(
    /index\.ts was kept.*\n.*\.gitignore was kept\. Add these lines: \.tools\/ .*kubeconfig/,
  );
  expect(files()).toMatchObject(own);
  expect(read("Pulumi.trial.yaml")).toContain("ns1.mine.test");
  expect(printed).not.toContain("security updates");
  expect([world().requests, existsSync(at("keys"))]).toEqual([[], false]);
});

it("names the versions without security updates in a trial that exists", () => {
  const cluster = "{ name: trial, kubernetesVersion: v1.32.9 }";
  writeFileSync(at("Pulumi.trial.yaml"), `config:\n  hybrid:cluster: ${cluster}\n`);
  expect(trialSummaryOf(at("."), "trial", []).join("\n")).toMatch(
    /Talos 1\.13 gets no security updates[^]*no way back[^]*before 'hybrid up'[^]*Kubernetes 1\.32 gets no/,
  );
});

it("adds only the files of a project to a stack file that was copied", async () => {
  writeFileSync(at("Pulumi.prod.yaml"), "config: {}\n");
  expect(await init({ stack: "prod" }, { PATH: "" })).toContain("Wrote Pulumi.yaml");
  expect([read("Pulumi.prod.yaml"), existsSync(at("keys"))]).toEqual(["config: {}\n", false]);
});

it("gives a stack file that the owner has written its keys, its secrets and its stack", async () => {
  const written = `# mine\n${readmeStackFile()}`;
  writeFileSync(at("Pulumi.main.yaml"), written);
  const uuid = "00000000-0000-4000-8000-00000000f1d1";
  const keys = { BACKUP_ACCESS_KEY_ID: "id", BACKUP_SECRET_KEY: "secret-of-the-bucket" };
  await expect(init({}, keys)).rejects.toThrow("--proxmox-token-file: missing");
  expect(read("Pulumi.main.yaml")).toBe(written);
  expect(await init({}, { ...keys, PROXMOX_VE_API_TOKEN: uuid })).toContain(
    "The stack main is ready",
  );
  const text = read("Pulumi.main.yaml");
  expect(text.match(/(?<=hybrid:)\w+(?=:\n +secure: )/g)).toEqual([
    "proxmoxApiToken",
    "backupAccessKeyId",
    "backupSecretKey",
    "sealingCertificate",
    "sealingPrivateKey",
  ]);
  expect([text.includes("# mine"), text.includes(uuid)]).toEqual([true, false]);
});

it("keeps the backup.yaml of a clone, whose backups work without an edit", async () => {
  const { directory } = world();
  const template = readFileSync(path.join(root, "backup.yaml"), "utf8");
  writeFileSync(at("backup.yaml"), template);
  await expect(loadBackupSettings(directory, {}, "backup")).rejects.toThrow("2 problems");
  await writeBackupSettings(directory);
  expect(read("backup.yaml")).toBe(template);
  const recipients = /age1\w+/.exec(read("keys/age-identity.txt"))?.slice(0, 1);
  const load = (): Promise<unknown> => loadBackupSettings(directory, {}, "backup");
  expect(await load()).toMatchObject({ remote: at("backups"), recipients });

  const own = await identityToRecipient(await generateX25519Identity());
  writeFileSync(at("backup.yaml"), `remote: gdrive:state\nrecipients: [${own}]\n`);
  expect(await load()).toMatchObject({ remote: "gdrive:state", recipients: [own] });
});

it("refuses an empty passphrase", () => {
  const env = { PULUMI_CONFIG_PASSPHRASE: "" };
  expect(() => new Draft(world().directory, "main", env, fakeMachine().keyMaker)).toThrow(
    "is empty",
  );
});

it.each([
  ["Pulumi.yaml", "name: shop\n", 'belongs to another project, "shop"'],
  ["package.json", '{"type":"module"}', "Fix: npm pkg delete type"],
])("refuses a folder with another %s", (name, text, message) => {
  writeFileSync(at(name), text);
  expect(() => findProject(world().directory)).toThrow(message);
});
