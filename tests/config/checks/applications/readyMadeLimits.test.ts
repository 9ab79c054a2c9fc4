import { spawnSync } from "node:child_process";
import { deploymentSpec, podSpec } from "../../../../platform/apps/components/pod";
import type { App } from "../../../../platform/apps/model/app";
import { resolveApp } from "../../../../platform/apps/model/resolve";
import type { AppSettings } from "../../../../platform/apps/section";
import { readyMadeLimits } from "../../../../platform/apps/checks/readyMadeLimits";
import { type JsonObject, objectsAt } from "../../../../base/json";
import { dataWarnings } from "../../../../platform/apps/deployed/changes";
import { features } from "../../../../platform/features";
import { problemsWith } from "../../../support/plannedFeatures";
import { nodes } from "../../../support/readyMade";

const html = "/var/www/html";
const own = (use: string, keys: object = {}) =>
  ({ use, name: use, hostname: "app.example.org", ...keys }) as AppSettings;
const appOf = (use: string, keys?: object): App => resolveApp(own(use, keys), { nodes: [] }).app;
const containers = (app: App, key = "containers") =>
  objectsAt(podSpec(app) as unknown as JsonObject, key);
const problemsOf = (use: string, keys: object) => readyMadeLimits({ apps: [own(use, keys)] });

it.each([
  ["bazel-remote", { files: { "/data/config.yaml": "" } }],
  ["element", { user: 1_026 }],
  ["gitea", { user: 0 }],
  ["gitea", { volumes: { "/var/lib/gitea": 100 } }],
  ["gitlab", { env: { GITLAB_POST_RECONFIGURE_SCRIPT: "true" } }],
  ["immich", { env: { IMMICH_MEDIA_LOCATION: "/database" } }],
  ["immich", { env: { IMMICH_PORT: 80 }, port: 80 }],
  ["registry", { files: { "/etc/distribution/config.yml": "" } }],
  ["jellyfin", { volumes: { "/config": 20, "/cache": 2 } }],
  ["nextcloud", { secrets: { NEXTCLOUD_ADMIN_PASSWORD: { generate: 16 } } }],
  ["nextcloud", { templates: { [`${html}/config/config.php`]: "" } }],
  ["qbittorrent", { files: { "/config/qBittorrent/qBittorrent.conf": "" } }],
  ["radarr", { env: { PUID: 1_026 } }],
  ["sonarr", { env: { SONARR__SERVER__PORT: 80 } }],
])("warns of %s with %j", (use, keys) => {
  const path = `apps[0].${Object.keys(keys)[0]}`;
  expect(problemsOf(use, keys)).toMatchObject([{ path, isWarning: true }]);
});

it.each([
  ["immich", { env: { IMMICH_MEDIA_LOCATION: "/a/b" }, shared: { "/a": "a" } }],
  ["jellyfin", { volumes: { "/config": 3 } }],
  ["mediamanager", { user: 1_026 }],
  ["paperless", { user: 0, shared: { "/usr/src/paperless/scripts": "scripts" } }],
  [
    "nextcloud",
    { volumes: { [`${html}/data`]: 500 }, env: { NEXTCLOUD_DATA_DIR: `${html}/data` } },
  ],
  ["nextcloud", { files: { [`${html}/config/own.config.php`]: "" } }],
  ["nextcloud", { image: "ghcr.io/me/cloud:1", user: 33 }],
  ["vaultwarden", { env: { ROCKET_PORT: 81, PUID: 1_000 }, port: 81 }],
])("accepts %s with %j", (use, keys) => {
  expect(problemsOf(use, keys)).toEqual([]);
});

it.each([
  ["nextcloud", { env: { NEXTCLOUD_DATA_DIR: "/data" } }],
  ["nextcloud", { env: { PARALLEL_REQUESTS: "many" } }],
  ["paperless", { env: { PARALLEL_REQUESTS: "0" } }],
  ["paperless", { env: { PARALLEL_REQUESTS: "1.5" } }],
  ["nextcloud", { user: 33 }],
  ["gitlab", { user: 1_000 }],
  ["inventree", { user: 1_000 }],
])("refuses %s with %j as a finding", (use, keys) => {
  expect(problemsWith(features, { nodes, apps: [own(use, keys)] })).toEqual([
    expect.stringContaining("does not support"),
  ]);
  const [problem] = problemsOf(use, keys);
  expect(problem?.finding?.name).toBe("images-take-their-overrides");
});

it("gives a data volume to Nextcloud's user, and warns if it hides deployed files", () => {
  const app = appOf("nextcloud", { volumes: { [`${html}/data`]: 500 } });
  expect(containers(app, "initContainers")[0]?.["args"]).toContain("33:/mnt/1");
  const warningsAfter = (...paths: string[]) => {
    const mounts = paths.map((path) => ({ path, claim: "a", directory: ".", isReadOnly: false }));
    return dataWarnings([{ name: app.name, volumes: [], generatedSecrets: [], mounts }], [app]);
  };
  expect(warningsAfter(html)).toEqual([expect.stringContaining(`${html}/data, which hides`)]);
  expect(warningsAfter(html, `${html}/data`)).toEqual([]);
});

it("gives Paperless a writable inbox with another user, and polls a shared one", () => {
  const inbox = "/usr/src/paperless/consume";
  expect(appOf("paperless", { user: 1_026 }).scratch).toEqual([inbox]);
  const { scratch, env } = appOf("paperless", { user: 1_026, shared: { [inbox]: "nas:scans" } });
  expect([scratch, env["PAPERLESS_CONSUMER_POLLING_INTERVAL"]]).toEqual([[], "30"]);
});

it.each([
  ["paperless", { user: 1_026, scratch: ["/own"] }, ["/usr/src/paperless/consume", "/own"]],
  ["guacamole", { scratch: ["/own", "/setup"] }, ["/setup", "/own"]],
  ["gitlab", { scratch: [], volumes: { "/var/log": 5 } }, []],
])("gives %s with %j the scratch directories %j", (use, keys, scratch) => {
  expect(appOf(use, keys).scratch).toEqual(scratch);
});

it.each([
  ["/usr/src/paperless", {}],
  ["/usr/src/paperless/media", {}],
  ["/usr/src/paperless/consume/alice", {}],
  ["/nas", { PAPERLESS_CONSUMPTION_DIR: "/nas/scans/" }],
  ["/nas/scans/alice", { PAPERLESS_CONSUMPTION_DIR: "/nas/scans/" }],
])("refuses Paperless as root with a share at %s as a finding", (at, env) => {
  const keys = { user: 0, env, shared: { [at]: "scans" } };
  const [problem] = problemsOf("paperless", keys).filter(({ isWarning }) => !isWarning);
  expect(problem?.finding).toMatchObject({ subject: `application 'paperless', ${at}` });
});

it("keeps the owners of SearXNG's files as root", () => {
  expect(appOf("searxng", { user: 0 }).env).toMatchObject({ FORCE_OWNERSHIP: "false" });
});

it.each([
  [{ version: "10.8.13" }, false],
  [{ image: "jellyfin/jellyfin:10.8.13" }, false],
  [{ image: "example.org/jellyfin/jellyfin-rffmpeg:12.4" }, false],
  [{ image: "jellyfin/jellyfin:10.11.8" }, true],
  [{ version: "12.10.1" }, true],
])("replaces the entry point of a Jellyfin with %j: %s", (keys, isReplaced) => {
  expect(appOf("jellyfin", keys).command !== undefined).toBe(isReplaced);
});

it("creates the directory between a volume and a file as the application's user", () => {
  const app = appOf("jellyfin", { files: { "/config/config/network.xml": "" } });
  expect(containers(app, "initContainers")[0]).toMatchObject({
    args: ["/mnt/2/config"],
    volumeMounts: [{ name: "config", mountPath: "/mnt/2" }],
  });
});

it("needs no home directory for MediaManager", () => {
  expect(appOf("mediamanager").env).toMatchObject({ UV_NO_CACHE: "1" });
});

it.each(["jellyfin", "nextcloud", "gitlab", "litellm"])("has no probe that restarts %s", (use) => {
  const app = appOf(use);
  const keys = Object.keys(containers(app)[0] ?? {});
  expect(keys.filter((key) => key.endsWith("Probe"))).toEqual(["readinessProbe"]);
  expect(deploymentSpec(app, {}).progressDeadlineSeconds).toBe(600 + app.startSeconds);
});

it.each([
  [{}, 0],
  [{ maintenance: true }, 1],
  [{ needsDbUpgrade: true }, 1],
  [{ installed: false }, 1],
])("probes a Nextcloud with %j: exit code %i", (state, code) => {
  const body = JSON.stringify({
    installed: true,
    maintenance: false,
    needsDbUpgrade: false,
    ...state,
  });
  const script = `curl() { echo '${body}'; }\n${appOf("nextcloud").healthCommand?.[2]}`;
  expect(spawnSync("/bin/sh", ["-ec", script], { env: { TMPDIR: "/nonexistent" } }).status).toBe(
    code,
  );
});

it.each([
  [{ maintenanceMode: true }, false],
  [{ maintenanceMode: false, isInitialized: false }, true],
])("signs up at an Immich with %j: %s", (config, signsUp) => {
  const fetch = `const fetch = (url) => (console.log(url), { ok: true, json: () => (${JSON.stringify(config)}) });`;
  const code = appOf("immich").setup?.[0]?.script?.split("'")[1];
  const { status, stdout } = spawnSync(process.execPath, [
    "--input-type=module",
    "-e",
    `${fetch}${code}`,
  ]);
  expect([status, stdout.includes("admin-sign-up")]).toEqual([0, signsUp]);
});
