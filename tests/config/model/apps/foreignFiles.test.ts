import { spawnSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { AppSettings } from "../../../../platform/apps/section";
import { withReadyMade } from "../../../../platform/apps/model/readyMadeSettings";

let root = "";
beforeEach(() => {
  root = mkdtempSync(path.join(tmpdir(), "foreign-"));
});
afterEach(() => {
  rmSync(root, { recursive: true });
});

function write(file: string, text = "mine"): void {
  mkdirSync(path.dirname(root + file), { recursive: true });
  writeFileSync(root + file, text);
}
const read = (file: string): string => readFileSync(root + file, "utf8");
const belowRoot = (script: string): string =>
  script.replaceAll(
    /(?<=[ ="-])\/(app|var|usr|etc|home|proc|data|cache|config|entrypoint)\b/g,
    `${root}$&`,
  );
const firstStep = (own: Partial<AppSettings>) => withReadyMade(own, {}).setup?.[0];
const start = (own: Partial<AppSettings>, env: NodeJS.ProcessEnv = {}) =>
  spawnSync("/bin/sh", ["-ec", belowRoot(firstStep(own)?.script ?? "exit 9")], {
    env: { PATH: `${root}/bin:${process.env["PATH"] ?? ""}`, TMPDIR: root, ...env },
    encoding: "utf8",
  });

it.each([
  ["jellyfin", "/cache", "/film.mkv", "/config/data/jellyfin.db"],
  ["jellyfin", "/cache/films", "/film.mkv", "/config/data/jellyfin.db"],
  ["bazel-remote", "/data", "/raw/photo.dng", "/data/cas.v2/00/a"],
  ["open-webui", "/app/backend/open_webui/static", "/a.png", "/app/backend/data/uploads/a"],
  ["gitea", "/var/lib/gitea", "/tmp/draft", "/etc/gitea/app.ini"],
  ["inventree", "/home/inventree/data", "/static/a", "/home/inventree/data/config.yaml"],
  ["paperless", "/usr/src/paperless/data", "/index/a", "/usr/src/paperless/data/migration_lock"],
] as const)(
  "stops only the first start of %s whose share at %s has %s",
  (use, mount, file, own) => {
    const app = { use, shared: { [mount]: "files" } };
    write(`${mount}/@eaDir/index`);
    expect(start(app).status).toBe(0);
    write(mount + file);
    const { status, stderr } = start(app);
    expect([status, stderr]).toEqual([1, expect.stringContaining(`got ${root}${mount}${file};`)]);
    write(own);
    expect(start(app).status).toBe(0);
  },
);

/** Permissions would not stop a test that runs as root. */
function breakProgram(name: string): void {
  mkdirSync(`${root}/bin`, { recursive: true });
  writeFileSync(`${root}/bin/${name}`, "#!/bin/sh\nexit 1", { mode: 0o755 });
}

it("stops a first start that cannot search the share", () => {
  write("/cache/film.mkv");
  breakProgram("find");
  const { status, stderr } = start({ use: "jellyfin", shared: { "/cache": "files" } });
  expect([status, stderr]).toEqual([1, expect.stringContaining("expected a readable directory")]);
});

it("restarts an InvenTree whose configuration is at another path", () => {
  for (const file of ["static/a", "own.yaml"]) write(`/home/inventree/data/${file}`);
  const app = { use: "inventree", shared: { "/home/inventree/data": "files" } } as const;
  expect(start(app, { INVENTREE_CONFIG_FILE: `${root}/home/inventree/data/own.yaml` }).status).toBe(
    0,
  );
});

it("adds no step for a share that no program cleans", () => {
  expect(firstStep({ use: "jellyfin", shared: { "/media": "media" } })).toEqual(
    firstStep({ use: "jellyfin" }),
  );
});

it("deletes only Jellyfin's transcodes before it starts, and none in a share", () => {
  const commandWith = (shared: Record<string, string>) =>
    withReadyMade<Partial<AppSettings>>({ use: "jellyfin", shared }, {}).command;
  const segment = `${"0f".repeat(16)}12.mp4`;
  const files = [segment, "film.mkv", `films/${segment}`].map((one) => `/cache/transcodes/${one}`);
  for (const file of files) write(file);
  const script = commandWith({ "/media": "media" })?.[2] ?? "";
  spawnSync("/bin/sh", ["-c", belowRoot(script).replace("exec ", "echo ")]);
  expect(files.map((file) => existsSync(root + file))).toEqual([false, true, true]);
  for (const at of ["/cache", "/cache/transcodes"])
    expect(commandWith({ [at]: "a" })).toBeUndefined();
});

describe("Nextcloud's copy of its program", () => {
  const html = "/var/www/html";
  /** A model of the image's entry point, with real rsync. */
  const entryPoint = `set -eu
if [ "$NEXTCLOUD_UPDATE" = 1 ] && ! cmp -s /usr/src/nextcloud/version.php ${html}/version.php; then
  rsync -rI --delete --exclude config/ --exclude data/ --exclude version.php /usr/src/nextcloud/ ${html}/
  mkdir -p ${html}/config ${html}/data
  rsync -I /usr/src/nextcloud/version.php ${html}/
fi
exec "$@"`;

  function startVersion(version: string) {
    rmSync(`${root}/usr`, { recursive: true, force: true });
    for (const file of [
      "version.php",
      "index.html",
      "config/redis.config.php",
      `apps/v${version}/[id].php`,
    ]) {
      write(`/usr/src/nextcloud/${file}`, version);
    }
    write("/entrypoint.sh", belowRoot(entryPoint));
    write(
      "/proc/self/mountinfo",
      ["apps/mounted", "config/own.config.php"]
        .map((at) => `2 1 0:1 / ${root}${html}/${at} rw\n`)
        .join(""),
    );
    write(`${html}/data/letter.txt`);
    return start({ use: "nextcloud" });
  }
  const setAside = (file: string): readonly string[] =>
    globSync(`${root}${html}/config/replaced-*`).map((one) =>
      readFileSync(`${one}/${file}`, "utf8"),
    );

  it.each([
    "tax 2025.pdf",
    "photos/a.jpg",
    "index.html",
    "apps/a.apk",
    "apps",
    "data/index.html",
    "data/.htaccess",
  ])("stops a first start at %s", (file) => {
    write(`${html}/${file}`);
    const { status, stderr } = startVersion("1");
    expect([status, stderr]).toEqual([1, expect.stringContaining(`got ${file}. Fix:`)]);
    expect(read(`${html}/${file}`)).toBe("mine");
  });

  it("stops a first start at a link with the name of a directory of the program", () => {
    mkdirSync(root + html, { recursive: true });
    symlinkSync("elsewhere", `${root}${html}/apps`);
    expect(startVersion("1").stderr).toContain("got apps. Fix:");
  });

  it("saves a link that an update replaces", () => {
    startVersion("1");
    symlinkSync("elsewhere", `${root}${html}/apps/v2`);
    expect(startVersion("2").status).toBe(0);
    const saved = globSync(`${root}${html}/config/replaced-*`);
    expect(saved.map((one) => readlinkSync(`${one}/apps/v2`))).toEqual(["elsewhere"]);
  });

  it("starts with a warning if it cannot write the list", () => {
    breakProgram("cp");
    // The real one prints an error unless the test runs as root.
    breakProgram("chown");
    const { status, stderr } = startVersion("1");
    expect([status, stderr]).toEqual([0, expect.stringMatching(/^warning: .*program-files/)]);
  });

  it("ignores the list of another version after a restore", () => {
    startVersion("2");
    for (const file of ["version.php", "apps/v1/a.php"]) write(`${html}/${file}`, "1");
    expect(startVersion("2").status).toBe(0);
    expect(existsSync(`${root}${html}/apps/v1`)).toBe(false);
    expect(setAside("apps/v1/a.php")).toEqual(["1"]);
  });

  it("prepares directories that have only mounts, and keeps the owner of one with files", () => {
    write("/bin/chown", '#!/bin/sh\necho "$@"');
    chmodSync(`${root}/bin/chown`, 0o755);
    for (const file of ["config/own.config.php", "themes/@eaDir/index"]) write(`${html}/${file}`);
    expect(startVersion("1").stdout).toBe(
      `-h 33:33 ${root}${html}/config\n-h 33:33 ${root}${html}/themes\n`,
    );
    expect(read(`${html}/config/redis.config.php`)).toBe("1");
  });

  it("keeps the owner of a link, and of a directory with a link", () => {
    write("/bin/chown", '#!/bin/sh\necho "$@"');
    chmodSync(`${root}/bin/chown`, 0o755);
    startVersion("1");
    mkdirSync(`${root}${html}/themes`, { recursive: true });
    for (const link of ["custom_apps", "themes/own"]) symlinkSync(root, `${root}${html}/${link}`);
    expect(startVersion("1")).toMatchObject({ status: 0, stdout: "" });
  });

  it.each([
    ["ends the maintenance mode of a failed upgrade", false],
    ["keeps the owner's maintenance mode", true],
  ])("%s", (_title, wasOn) => {
    startVersion("1");
    for (const isOn of [wasOn, true]) {
      write(`${html}/config/config.php`, `  'maintenance' => ${isOn},`);
      startVersion("2");
    }
    // The upgrade's integrity check would report them.
    expect(globSync(`${root}${html}/.*`)).toEqual([]);
    const php = `php() { echo "$2" '"maintenance":true,"needsDbUpgrade":true'; }`;
    const script = withReadyMade<Partial<AppSettings>>({ use: "nextcloud" }, {}).setup?.[1]?.script;
    const endsMode = (): boolean =>
      spawnSync("/bin/sh", ["-ec", belowRoot(`${php}\n${script}`)]).stdout.includes(
        "maintenance:mode",
      );
    expect([endsMode(), endsMode()]).toEqual([!wasOn, false]);
    expect(existsSync(`${root}${html}/config/redis.config.php`)).toBe(true);
  });

  it("continues an interrupted first start", () => {
    for (const file of [".first-start", "index.html"]) write(`${html}/${file}`, "");
    expect(startVersion("1").status).toBe(0);
    expect(read(`${html}/index.html`)).toBe("1");
  });

  it("deletes only the files of the previous version at an update", () => {
    startVersion("1");
    const foreign = ["tax.pdf", "photos/a.jpg", "apps/own/a.php", "apps/v1/i.php"];
    for (const file of [...foreign, "apps/v2/[id].php"]) write(`${html}/${file}`);
    expect(startVersion("2").status).toBe(0);
    for (const file of foreign) expect(read(`${html}/${file}`)).toBe("mine");
    expect(existsSync(`${root}${html}/apps/v1/[id].php`)).toBe(false);
    expect(setAside("apps/v2/[id].php")).toEqual(["mine"]);
    expect(read(`${html}/index.html`)).toBe("2");
  });

  it("deletes nothing at the update of an installation without a list", () => {
    const foreign = ["tax.pdf", "photos/a.jpg", "apps/mounted/a.php"];
    for (const file of [...foreign, "config/config.php", "version.php", "apps/v1/a.php"])
      write(`${html}/${file}`);
    expect(startVersion("2").status).toBe(0);
    for (const file of foreign) expect(read(`${html}/${file}`)).toBe("mine");
    expect(existsSync(`${root}${html}/apps/v1`)).toBe(false);
    expect(setAside("apps/v1/a.php")).toEqual(["mine"]);
  });
});
