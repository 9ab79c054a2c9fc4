import { cpSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { runSync } from "../../base/processes";
import { root } from "../../base/root";

const clone = realpathSync(mkdtempSync(path.join(tmpdir(), "hybrid clone-")));
const script = path.join(clone, "tools", "packageUrl.sh");
const env = { PATH: process.env["PATH"], GIT_CONFIG_NOSYSTEM: "1" };
const git = (...args: readonly string[]) => runSync("git", args, { cwd: clone, env });

function urlOf(origin?: string): readonly string[] {
  git("remote", "remove", "origin");
  if (origin !== undefined) git("remote", "add", "origin", origin);
  const { stdout, stderr } = runSync(script, [], { cwd: root, env });
  return [stdout.trim(), stderr];
}

beforeAll(() => {
  cpSync(path.join(root, "tools", "packageUrl.sh"), script);
  git("init");
});
afterAll(() => {
  rmSync(clone, { recursive: true });
});

it.each([
  ["https://example.org/me/h.git", "git+https://example.org/me/h.git"],
  ["https://me:p@ss@example.org/@me/h", "git+https://example.org/@me/h"],
  ["ssh://git@example.org:2222/h.git", "git+ssh://git@example.org:2222/h.git"],
  ["git+ssh://me:pass@example.org/h", "git+ssh://me@example.org/h"],
  ["git@example.org:me/h.git", "git+ssh://git@example.org:me/h.git"],
  ["git://example.org/h", "git://example.org/h"],
])("gives npm the origin %s as %s", (origin, url) => {
  expect(urlOf(origin)).toEqual([url, ""]);
});

it.each([
  ["/srv/a:b.git", "/srv/a:b.git"],
  ["file:///srv/h.git", "/srv/h.git"],
  ["../h.git", `${clone}/../h.git`],
  [undefined, clone],
])(
  "warns that the origin %s is only on this machine, with a fix that works",
  (origin, directory) => {
    const [url, warning = ""] = urlOf(origin);
    expect(url).toBe(`git+file://${directory}`);
    const fix = /Fix: git (.*) <URL>/.exec(warning)?.[1] ?? "";
    expect(git(...fix.split(" "), "https://example.org/h").code).toBe(0);
  },
);
