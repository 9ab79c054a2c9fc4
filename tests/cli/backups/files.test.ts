import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import { Header, type HeaderData } from "tar";
import { confirmation } from "../../../cli/commands/app/copy/streams";
import { reportsPath } from "../../../platform/backups/model/reports";
import { type JsonObject, objectAt, objectsAt } from "../../../base/json";
import { closeFakes } from "../../support/fakeCluster";
import { project } from "../appProject";
import { bucket, wiki } from "./cluster";

/* `hybrid app restore --list` and `--download`. The folder `volume/a1` is the snapshot a1. */

afterEach(closeFakes);

/** `ls` and `dump`, as restic 0.18 answers them. */
const restic = `#!${process.execPath}
const fs = require("node:fs");
const [verb, ...words] = process.argv.slice(3);
const [snapshot, at] = words.filter((word) => !word.startsWith("--"));
const [id, folder] = snapshot.split(":");
const list = (path) => {
  const status = fs.lstatSync(id + path, { throwIfNoEntry: false });
  if (!status) return;
  const type = status.isFile() ? "file" : status.isDirectory() ? "dir" : "symlink";
  const node = { path, type, mode: status.mode & 0o777, mtime: status.mtime, ...(type === "file" && { size: status.size }) };
  console.log(words.includes("--json") ? JSON.stringify(node) : path);
  if (type === "dir") for (const name of fs.readdirSync(id + path)) list(path + "/" + name);
};
if (verb === "ls") console.log(JSON.stringify({ id, paths: ["/volumes"] })), list(at);
else if (!folder) process.stdout.write(fs.readFileSync(id + at));
else require("node:child_process").execFileSync("tar", ["-C", id + folder, "-cT/dev/null", ...fs.readdirSync(id + folder)], { stdio: "inherit" });
`;

const stored = {
  "var-lib/pages/home.md": "home",
  "var-lib/pages/old/\u001b[2Jnote": "note",
  "var-lib/db/other": "other",
  "var-lib-media/cat.jpg": "cat",
  ".copies/sqlite-0/wiki.db": "consistent",
  ".copies/index":
    "sqlite-0 /volumes/var-lib/db/wiki.db\nsqlite-0 /volumes/var-lib/../../wiki.db\n",
};

async function start() {
  const volumes = { "/var/lib": 5, "/var/lib/media": 5 };
  const own = await project(undefined, { backup: bucket, apps: [{ ...wiki, volumes }] });
  const { cluster, api, write } = own;
  const at = (name: string): string => path.join(cluster.directory, name);
  write(".tools/bin/restic", restic);
  for (const [name, text] of Object.entries(stored)) write(`volume/a1/volumes/${name}`, text);
  symlinkSync("/nowhere", at("volume/a1/volumes/var-lib/pages/link"));
  chmodSync(at("volume/a1/volumes/var-lib/pages/home.md"), 0o4640);
  mkdirSync(at("out"));
  const readers: JsonObject[] = [];
  const { afterChange } = cluster;
  cluster.afterChange = (request, job) => {
    afterChange(request, job);
    const [namespace = "", , name = ""] = job.split("/").slice(-3);
    if (request.method !== "POST" || !name.startsWith("read-backup")) return;
    readers.push(objectAt(request.body, "spec", "template", "spec"));
    api.set(`/api/v1/namespaces/${namespace}/pods/${name}`, { status: { phase: "Running" } });
  };
  const saved = (): readonly string[] =>
    readdirSync(at("out"), { recursive: true, encoding: "utf8" }).toSorted();
  return { ...own, at, readers, saved };
}

type Own = Awaited<ReturnType<typeof start>>;

const pathsIn = (stdout: string): readonly string[] =>
  stdout
    .trim()
    .split("\n")
    .map((line) => line.replace(/.*? {2}\//, "/"))
    .toSorted();

/** The fourth call of kubectl downloads a path with one branch. */
const breakDownload = ({ write }: Own, script: string): void => {
  write("break-4", script);
};

const downloadPages = "app restore wiki --download /var/lib/pages --to out";

it("lists the application's paths, with the copy of a database, and changes only its own Jobs", async () => {
  const own = await start();
  const { code, stdout, stderr } = await own.hybrid("app restore wiki --list / --at 2026-01-01");
  expect([code, stderr]).toEqual([0, expect.stringContaining("2026-01-01 03:00 UTC")]);
  expect(pathsIn(stdout)).toEqual(
    [
      "",
      "/db",
      "/db/other",
      "/db/wiki.db",
      "/media",
      "/media/cat.jpg",
      "/pages",
      "/pages/home.md",
      "/pages/link",
      "/pages/old",
      "/pages/old/note",
    ].map((name) => `/var/lib${name}`),
  );
  expect(own.api.changes.filter((change) => !change.includes(" jobs/"))).toEqual([]);
  expect(objectsAt(own.readers[0], "volumes")).toEqual([{ name: "tmp", emptyDir: {} }]);
  expect(own.jobs()).toEqual([]);
});

it("saves a folder with its nested volume, its copies, links and permissions", async () => {
  const own = await start();
  const { stdout } = await own.hybrid("app restore wiki --download /var/lib/ --to out");
  expect(stdout).toContain("out/lib: saved, 5 files");
  const texts = ["pages/home.md", "db/wiki.db", "db/other", "media/cat.jpg"].map((name) =>
    readFileSync(own.at(`out/lib/${name}`), "utf8"),
  );
  expect(texts).toEqual(["home", "consistent", "other", "cat"]);
  expect(readlinkSync(own.at("out/lib/pages/link"))).toBe("/nowhere");
  expect(statSync(own.at("out/lib/pages/home.md")).mode & 0o7707).toBe(0o600);
  expect([readdirSync(own.at("out")), own.jobs()]).toEqual([["lib"], []]);
});

it("saves one file under a new name, and never overwrites it", async () => {
  const own = await start();
  await own.hybrid("app restore wiki --download /var/lib/db/wiki.db --to out/home.md");
  const { code, stderr } = await own.hybrid(
    "app restore wiki --download /var/lib/pages/home.md --to out",
  );
  expect([code, stderr]).toEqual([2, expect.stringContaining("exists, and is not overwritten")]);
  expect(readFileSync(own.at("out/home.md"), "utf8")).toBe("consistent");
});

it("reads a claim that no application declares, from its root", async () => {
  const own = await start();
  own.api.set(reportsPath, { data: {} });
  own.api.set("/api/v1/namespaces/shop", {});
  own.api.set("/api/v1/namespaces/shop/secrets/hybrid-backup-claims", {});
  for (const name of ["var-lib-media", "other"])
    own.api.set(`/api/v1/namespaces/shop/persistentvolumeclaims/${name}`, {
      status: { phase: "Bound" },
    });
  expect((await own.hybrid("app restore shop --list /")).stderr).toContain("Fix: choose from");
  const { stderr } = await own.hybrid(
    "app restore shop --volume var-lib-media --download /cat.jpg --to out",
  );
  expect([stderr.replace(/^using.*\n/, ""), own.saved(), own.jobs()]).toEqual([
    "",
    ["cat.jpg"],
    [],
  ]);
});

it.each([
  ["--download /var/lib", 2, "need each other"],
  ["--list / --replace", 2, "--list, --replace: exclude each other"],
  ["--list /etc", 2, "Fix: name a path in /var/lib or /var/lib/media"],
  ["--download /var/lib --to none/lib", 2, "Fix: create the folder"],
  ["--download /var/lib/none --to out", 1, "/var/lib/none: is not in this backup"],
  ["--download /var/lib/pages/link --to out", 1, "is a link"],
])("refuses %s", async (words, code, stderr) => {
  const own = await start();
  expect(await own.hybrid(`app restore wiki ${words}`)).toMatchObject({
    code,
    stderr: expect.stringContaining(stderr) as string,
  });
  expect([own.saved(), own.jobs()]).toEqual([[], []]);
});

it.each([
  ["a cut that kubectl takes for the end", "tar -C old -c a; exit 0", "the connection has broken"],
  ["an error of restic", "tar -C old -c a; echo 'pack is damaged' >&2; exit 1", "pack is damaged"],
])("leaves no file and no Job after %s", async (_, script, message) => {
  const own = await start();
  breakDownload(own, script);
  const { code, stderr } = await own.hybrid(downloadPages);
  expect([code, stderr, own.saved(), own.jobs()]).toEqual([
    1,
    expect.stringContaining(message),
    [],
    [],
  ]);
});

it("leaves no file and no Job after Ctrl-C", async () => {
  const own = await start();
  breakDownload(own, "tar -C old -c a; exec sleep 600");
  const timer = setInterval(() => {
    if (own.saved().some((name) => name.endsWith("/a"))) own.cluster.interruption.abort();
  }, 20);
  const { code } = await own.hybrid(downloadPages);
  clearInterval(timer);
  expect([code !== 0, own.cluster.interruption.signal.aborted, own.saved(), own.jobs()]).toEqual([
    true,
    true,
    [],
    [],
  ]);
});

it.each<[string, readonly HeaderData[]]>([
  ["a name with ..", [{ path: "../../../escaped" }]],
  [
    "a file behind a link",
    [{ path: "up", type: "SymbolicLink", linkpath: "../../.." }, { path: "up/escaped" }],
  ],
  [
    "a link behind a link",
    ["up", "up/escaped"].map((name) => ({
      path: name,
      type: "SymbolicLink",
      linkpath: "../../..",
    })),
  ],
  ["a name twice", [{ path: "a" }, { path: "a" }]],
])("writes nothing for an archive with %s", async (_, entries) => {
  const own = await start();
  const blocks = entries.map((entry) => {
    const block = Buffer.alloc(512);
    new Header({ type: "File", size: 0, mode: 0o644, ...entry }).encode(block);
    return block;
  });
  writeFileSync(
    own.at("archive"),
    Buffer.concat([...blocks, Buffer.alloc(1_024), Buffer.from(confirmation)]),
  );
  breakDownload(own, "exec cat archive");
  const { code, stderr } = await own.hybrid(downloadPages);
  expect(stderr).toContain("Nothing was saved. Fix: download a path without it");
  expect([code, own.saved(), existsSync(own.at("escaped"))]).toEqual([1, [], false]);
});
