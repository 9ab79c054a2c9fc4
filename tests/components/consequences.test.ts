import { appsInState, textsInState } from "../../platform/apps/components/deployedApps";
import {
  identityWarnings,
  skippedBackupWarnings,
} from "../../platform/apps/components/lastingEdits";
import { resolvedAppsOf } from "../../platform/apps/model/resolved";
import { backupWarnings } from "../../config/deployed/changes/backupChanges";
import { exposedKeyWarnings } from "../../migrations/state/exposedKey";
import { type Json, type JsonObject, objectsAt, textAt } from "../../base/json";
import { dataWarnings } from "../../platform/apps/deployed/changes";
import type { Settings } from "../../config/sections/settings";
import { parseSettings } from "../../platform/stackFile/stackSettings";
import { features } from "../../platform/features";
import { type Document, parseDocument, type YAMLSeq } from "yaml";
import { recordedText } from "../support/recordedState";

/* Edits of the stack file of release 0.3.0, against the state that it has deployed. */

const release = "f328bef9";
const state = JSON.parse(recordedText(release, "state.json")) as Json;
const resources: JsonObject = Object.fromEntries(
  objectsAt(state, "deployment", "resources").map((one) => [textAt(one, "urn"), one]),
);
const deployed = appsInState(resources);

type Edit = (file: Document) => void;

function settingsWith(edit: Edit): Settings {
  const file = parseDocument(recordedText(release, "Pulumi.prod.yaml"));
  edit(file);
  const readState = () => Object.values(resources) as readonly JsonObject[];
  return parseSettings(file.toString(), "prod", () => undefined, undefined, features, readState);
}

function warningsOf(edit: Edit): readonly string[] {
  const settings = settingsWith(edit);
  const apps = resolvedAppsOf(settings).map(({ app }) => app);
  return [
    ...dataWarnings(deployed, apps),
    ...apps.flatMap((app) => skippedBackupWarnings(deployed, app)),
    ...backupWarnings(settings, resources),
    ...(settings.features ?? []).flatMap(
      ({ key, own }) => features[key]?.consequences?.(own, settings, resources) ?? [],
    ),
  ];
}

const pathOf = (path: string): readonly string[] => ["config", ...`hybrid:${path}`.split(".")];
const set =
  (path: string, value: unknown): Edit =>
  (file) => {
    file.setIn(pathOf(path), file.createNode(value));
  };
const unset =
  (path: string): Edit =>
  (file) => {
    file.deleteIn(pathOf(path));
  };
const addApp =
  (app: object): Edit =>
  (file) => {
    (file.getIn(pathOf("apps")) as YAMLSeq).add(file.createNode(app));
  };
const [git, api, vaultwarden, prowlarr] = ["apps.1", "apps.3", "apps.5", "apps.7"];

it("an unchanged stack file and longer backups get no warning", () => {
  expect(warningsOf(set("appBackups.retentionDays", 31))).toEqual([]);
});

it.each<[string, Edit, RegExp]>([
  [
    "a new name with a database",
    set(`${git}.name`, "code"),
    /^Application 'git' is removed.\s+What stays: volumes var-lib-gitea .*; its database; the backups.*\s+.*: hybrid app purge git\s+If 'code' .* empty volumes and an empty database/,
  ],
  ["a first database", set(`${api}.database`, "postgres"), /'api' gets a database. Nothing moves/],
  ["no client", set(`${vaultwarden}.login`, false), /'vaultwarden' loses its client/],
  ["no proxy", set(`${prowlarr}.login`, false), /'prowlarr' loses the login in front of it/],
  ["another host name", set(`${api}.hostname`, "v2.example.org"), /no longer served at api\./],
  [
    "a stored secret for a generated one",
    set(`${api}.secrets.KEY`, { config: "smtpPassword" }),
    /'api' no longer gets these generated secrets: KEY\./,
  ],
  ["skipBackup", set(`${api}.skipBackup`, ["/var/lib/api"]), /no further backups of \/var\/lib/],
  [
    "another host name of the login",
    set("login.hostname", "id.example.org"),
    /^hybrid:login.hostname: changes the issuer from "https:\/\/login.* to "https:\/\/id.*: vaultwarden, git, paperless, prowlarr, syncthing, kubectl, vault, harbor\. Every passkey stops working.*hybrid login reset-factor/,
  ],
])("%s gets one warning", (_, edit, warning) => {
  expect(warningsOf(edit)).toEqual([expect.stringMatching(warning)]);
});

it("'database: false' warns that the application starts without its data", () => {
  expect(warningsOf(set(`${git}.database`, false))[0]).toMatch(/'git' loses its database/);
});

it("a tenant gets a warning for another site", () => {
  const settings = settingsWith(() => undefined);
  const tenants = settings.features?.find(({ key }) => key === "tenants")?.own as readonly object[];
  const moved = tenants.map((tenant) => ({ ...tenant, site: "vps" }));
  expect(features["tenants"]?.consequences?.(moved, settings, resources)).toEqual([
    expect.stringContaining('site: changes from "home" to "vps"'),
  ]);
});

const backups = [
  "cluster.etcd.snapshots",
  "vault.snapshots",
  "dns.backup",
  "appBackups",
  "postgres.backup",
];

it.each<[string, (path: string) => Edit, string]>([
  ["end", unset, ": is no longer set"],
  [
    "are kept shorter",
    (path) => set(`${path}.retentionDays`, 3),
    ".retentionDays: changes from 30 to 3",
  ],
])("all backups get a warning when they %s", (_, editOf, text) => {
  const warnings = warningsOf((file) => {
    for (const path of backups) editOf(path)(file);
  });
  expect(warnings).toEqual(backups.map((path): unknown => expect.stringContaining(path + text)));
});

it("each kind of backup names its old and its new folder when hybrid:backup replaces its setting", () => {
  const warnings = warningsOf((file) => {
    for (const path of backups) unset(path)(file);
    set("backup", { bucket: "all", endpoint: "https://s3.example.net", prefix: "one" })(file);
  });
  const moves = warnings.map((text) =>
    /^hybrid:backup: new backups go to (\S+)\. .* Those in \S+\/(\w+) stay/.exec(text)?.slice(1),
  );
  expect(moves).toEqual([
    ["all/one/etcd", "etcd"],
    ["all/one/vault", "vault"],
    ["all/one/dns", "galera"],
    ["all/one/volumes", "apps"],
    ["all/one/postgres", "postgres"],
  ]);
});

it("hybrid:backup beside the written settings moves nothing, and another endpoint does", () => {
  const elsewhere = "https://other.example.net";
  expect(warningsOf(set("backup", { bucket: "all", endpoint: elsewhere }))).toEqual([]);
  expect(warningsOf(set("postgres.backup.endpoint", elsewhere))).toEqual([
    expect.stringMatching(/^hybrid:postgres.backup: .* a base backup .* the former S3 service/),
  ]);
});

it("a bucket is named when its application is renamed, or loses it", () => {
  const shop = { image: "ghcr.io/me/shop:1.0.0", site: "home", user: 1_000, bucket: true };
  const secret = { outputs: { metadata: { name: "bucket-credentials", namespace: "report" } } };
  const before = appsInState({
    ...resources,
    "hybrid:app:App$kubernetes:core/v1:Secret::bucket": secret,
  }).filter(({ name }) => name === "report");
  const apps = resolvedAppsOf(settingsWith(addApp({ ...shop, name: "store" }))).map(
    ({ app }) => app,
  );
  expect(dataWarnings(before, apps)).toEqual([expect.stringContaining("loses its bucket")]);
  expect(dataWarnings(before, apps.slice(-1)).join()).toMatch(
    /What stays: its bucket\.[^]*'store' .* an empty bucket/,
  );
});

it.each([
  [{ hostname: "matrix.example.org" }, []],
  [{ hostname: "matrix.example.net", env: { SERVER_NAME: "matrix.example.org" } }, []],
  [{ hostname: "matrix.example.net" }, [/SERVER_NAME from "matrix.example.org" to ".*net"/]],
])("Synapse with %j warns of another server name: %p", (keys, warnings) => {
  const env = [
    { name: "HYBRID_HOSTNAME", value: "matrix.example.org" },
    { name: "SERVER_NAME", value: "$(HYBRID_HOSTNAME)" },
  ];
  const outputs = {
    metadata: { namespace: "synapse" },
    spec: { template: { spec: { containers: [{ name: "synapse", env }] } } },
  };
  const texts = textsInState(
    { "hybrid:app:App$kubernetes:apps/v1:Deployment::a": { outputs } },
    "synapse",
  );
  const last = resolvedAppsOf(settingsWith(addApp({ use: "synapse", ...keys }))).slice(-1);
  expect(last.flatMap((one) => identityWarnings(one, texts))).toEqual(
    warnings.map((warning) => expect.stringMatching(warning) as string),
  );
});

it("only the run that takes the key of the bucket from the applications asks to rotate it", () => {
  expect(exposedKeyWarnings(resources)).toEqual([
    expect.stringMatching(/from the namespaces api, git, .*rotate the key/),
  ]);
  const afterwards = Object.entries(resources).filter(([urn]) => !/:Secret::.*-backup$/.test(urn));
  expect(exposedKeyWarnings(Object.fromEntries(afterwards))).toEqual([]);
});
