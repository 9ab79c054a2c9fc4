import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { stopsDeployment } from "../../../cli/deploy/up/checks";
import type { CheckContext } from "../../../cli/health/checks/check";
import { sharedFolders } from "../../../cli/health/doctor/bucket";
import { claimFolder } from "../../../cli/stack/bucket/owner";
import { trustScript, trustVariables } from "../../../components/shared/uploads/bucketUpload";
import { withBackupSettings } from "../../../config/model/backups/destination";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { certificateAuthority } from "../../support/controlPlanes";
import { stateText } from "../../support/fakePulumi";
import { checkContext, runCheck, secrets } from "./checkContext";
import { VendorStub, type World } from "./vendorStub";

const empty: World = {
  hetznerTokens: {},
  hetznerVolumes: [],
  proxmoxTokens: {},
  proxmoxDisks: [],
  objects: {},
  bucketKeyId: secrets.backupAccessKeyId,
  skewSeconds: 0,
};

let world = empty;
let nas: VendorStub;
let ca = "";
let directory = "";

beforeAll(async () => {
  const { certificatePem, privateKeyPem } = await certificateAuthority(undefined, ["127.0.0.1"]);
  ca = certificatePem;
  nas = await VendorStub.open(() => world, { cert: ca, key: privateKeyPem });
  directory = mkdtempSync(path.join(tmpdir(), "hybrid-bucket-test-"));
});

afterAll(() => {
  nas.close();
  rmSync(directory, { recursive: true });
});

beforeEach(() => {
  world = empty;
  nas.requests.length = 0;
});

/** A cluster with `hybrid:backup` on the NAS. Without a seed, it is not deployed. */
function cluster(seed?: string, keys: object = { ca }): CheckContext {
  const type = "random:index/randomBytes:RandomBytes";
  const urn = `urn:pulumi:test::hybrid::${resourceType.persistentAuth}$${type}::auth-seed`;
  const stdout = stateText(seed ? [{ urn, type, outputs: { base64: seed } }] : []);
  const backup = { bucket: "backups", endpoint: nas.origin, prefix: "main", ...keys };
  const context = checkContext({
    origin: nas.origin,
    settings: { backup },
    pulumi: () => ({ stdout }),
  });
  return { ...context, settings: withBackupSettings(context.settings) };
}

async function verdict(context: CheckContext): Promise<string> {
  const [finding] = await runCheck(context, "bucket");
  return finding && stopsDeployment(finding)
    ? `stops: ${finding.fix ?? ""}`
    : (finding?.outcome ?? "");
}

const uploads = (): readonly string[] => nas.requests.filter((one) => one.startsWith("PUT "));

it("lets only the cluster that has marked the folder deploy, although others have its name", async () => {
  expect(await verdict(cluster())).toBe("ok");
  await claimFolder(cluster("one"));
  expect(uploads()).toEqual([expect.stringMatching(/^PUT \/backups\/main\/cluster-[\da-f]{16}$/)]);
  world = { ...empty, objects: { [uploads().join().replace("PUT /backups/", "")]: new Date() } };
  expect(await verdict(cluster("one"))).toBe("ok");
  for (const twin of [cluster("two"), cluster()]) {
    expect(await verdict(twin)).toMatch(/^stops: .* hybrid:backup.prefix/);
  }
  await claimFolder(cluster("two"));
  expect(uploads()).toHaveLength(1);
});

it("stops a deployment for an unknown root or a wrong key, but not for a NAS that is off", async () => {
  expect(await verdict(cluster("one", {}))).toMatch(/^stops: .* hybrid:backup.caFile/);
  world = { ...empty, bucketKeyId: "another" };
  expect(await verdict(cluster("one"))).toMatch(/^stops: .* hybrid:backupSecretKey/);
  const off = await VendorStub.open(() => world);
  const endpoint = off.origin;
  off.close();
  expect(await verdict(cluster("one", { endpoint }))).toBe("unknown");
});

it("lists the backups of hybrid:backup behind a private root", async () => {
  world = { ...empty, objects: { "main/dns/2026-11-21T03-17-00Z.sql.gz.age": new Date() } };
  expect(await runCheck(cluster("one"), "copies")).toContainEqual(
    expect.objectContaining({
      subject: "database in backups/main/dns",
      seen: expect.stringContaining("0.0 hours old") as string,
    }),
  );
});

it("a job trusts the private root", async () => {
  const variables = trustVariables({ ca }).map(({ name, value }) => [name, value] as const);
  const remote = `:s3,provider=Other,endpoint='${nas.origin}',access_key_id=${secrets.backupAccessKeyId},secret_access_key=x:backups`;
  const script = `${trustScript({ ca })} rclone lsf "$REMOTE"`;
  const env = { ...Object.fromEntries(variables), HOME: directory, REMOTE: remote };
  world = { ...empty, objects: { file: new Date() } };
  expect(
    (await cluster().run("sh", ["-c", script], { variables: { ...env, AWS_CA_BUNDLE: undefined } }))
      .stdout,
  ).toBe("file\n");
});

it("reports a default prefix only if another stack of the project uses the same folder", () => {
  const bucket = "bucket: backups, endpoint: https://s3.example.net";
  const write = (stack: string, text: string): void => {
    writeFileSync(path.join(directory, `Pulumi.${stack}.yaml`), `config:\n  ${text}\n`);
  };
  const subjects = () => sharedFolders({ ...cluster(), directory }).map(({ subject }) => subject);
  write("test", `hybrid:appBackups: {${bucket}}\n  hybrid:vault: {snapshots: {${bucket}}}`);
  expect(subjects()).toEqual([]);
  write(
    "staging",
    `hybrid:appBackups: {${bucket}, prefix: own}\n  hybrid:vault: {snapshots: {${bucket}}}`,
  );
  write("broken", "hybrid:vault: {");
  expect(subjects()).toEqual(["vault.snapshots"]);
});
