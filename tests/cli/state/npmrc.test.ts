import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { formatSheet } from "../../../cli/backups/sheet/sheet";
import type { Archive } from "../../../cli/backups/state/archive";
import { writeFetchedProject } from "../../../cli/backups/state/fetchProject";
import { replaceProject } from "../../../cli/backups/state/restoreProject";
import { writeProjectFiles } from "../../../cli/deploy/interview/project";
import { installCommand, withMissingSettings } from "../../../cli/stack/project/npmrc";
import { runSync } from "../../../base/processes";
import { fakeContext, fakeMachine } from "../../support/runHybrid";

let [home, directory, npmrc] = ["", "", ""];
beforeEach(() => {
  home = mkdtempSync(path.join(tmpdir(), "hybrid-npmrc-"));
  directory = path.join(home, "cluster");
  npmrc = path.join(directory, ".npmrc");
  mkdirSync(directory);
});
afterEach(() => {
  rmSync(home, { recursive: true });
});

const text = (): string => readFileSync(npmrc, "utf8");
const mode = (): number => statSync(npmrc).mode & 0o777;
const sheet = { project: "hybrid", stack: "main", identity: "AGE-SECRET-KEY-1" };

const inUtf16 = Buffer.from("\ufefffund=false\r\n", "utf16le");

function linkToUsersFile(): void {
  writeFileSync(path.join(home, "user.npmrc"), "fund=false\n");
  symlinkSync("../user.npmrc", npmrc);
}

describe("'hybrid init'", () => {
  it.each([
    ["", "allow-git=root\n"],
    ["fund=false\n", "fund=false\nallow-git=root\n"],
    ["fund=false", "fund=false\nallow-git=root\n"],
    ["\ufeff; mine\r\nfund=false", "\ufeff; mine\r\nfund=false\r\nallow-git=root\r\n"],
    ["fund=false\r", "fund=false\rallow-git=root\r"],
    ["# allow-git=all\n", "# allow-git=all\nallow-git=root\n"],
    ['\ufeff allow-git = "all" ; mine', '\ufeff allow-git = "all" ; mine'],
    ["allow-git=none\r\nallow-git=root\r\n", "allow-git=none\r\nallow-git=root\r\n"],
  ])("makes the owner's .npmrc %j into %j, also in a second run", (own, expected) => {
    writeFileSync(npmrc, own);
    chmodSync(npmrc, 0o600);
    const todos = [writeProjectFiles(directory), writeProjectFiles(directory)].flatMap(
      (written) => written.todos,
    );
    expect([text(), mode(), todos]).toEqual([expected, 0o600, []]);
  });

  it("keeps an owner's refusal of Git, and names the setting", () => {
    writeFileSync(npmrc, "allow-git=none");
    const { todos } = writeProjectFiles(directory);
    expect([text(), todos]).toEqual([
      "allow-git=none",
      [expect.stringContaining("allow-git=root")],
    ]);
  });

  it("does not write through a link, and names the setting", () => {
    linkToUsersFile();
    const { todos } = writeProjectFiles(directory);
    expect([text(), todos]).toEqual(["fund=false\n", [expect.stringContaining("allow-git=root")]]);
  });

  it("adds no UTF-8 to a file in UTF-16, and names the encoding", () => {
    writeFileSync(npmrc, inUtf16);
    const { todos } = writeProjectFiles(directory);
    expect([readFileSync(npmrc), todos]).toEqual([inUtf16, [expect.stringContaining("as UTF-8")]]);
  });
});

const saved =
  "# old\nregistry=https://old.example.org\n//old.example.org/:_authToken=t0ken\nca[]=a\nca[]=b";
const archive: Archive = {
  ...sheet,
  time: new Date(0),
  pulumiVersion: "3.259.0",
  state: "{}",
  files: { "Pulumi.yaml": "name: hybrid" },
  content: {
    hybrid: { version: "99.0.0", source: "", isClone: false },
    files: { ".npmrc": { base64: btoa(saved), isExecutable: false } },
    omitted: [],
  },
};

type Context = Parameters<typeof replaceProject>[0];

const fetchProject = (replaces: boolean) => (context: Context) => {
  writeFetchedProject(context, archive, { sheet, replaces });
};

describe.each<readonly [string, (context: Context) => unknown]>([
  ["a fetch", fetchProject(false)],
  ["a fetch with --replace", fetchProject(true)],
  ["a restore with --with-project", (context) => replaceProject(context, archive)],
])("%s", (_, write) => {
  function restore(): string {
    const machine = fakeMachine();
    write(fakeContext({ directory, stack: "main" }, machine));
    return machine.printed.output;
  }

  it("restores a missing .npmrc as a private file", () => {
    restore();
    expect([text(), mode()]).toEqual([saved, 0o600]);
  });

  it("keeps the lines of the folder's .npmrc, adds the other settings once, and prints no value", () => {
    writeFileSync(npmrc, "# new\r\nregistry = https://new.example.org");
    expect(restore() + restore()).not.toMatch(/t0ken|example/);
    expect([text(), mode()]).toEqual([
      "# new\r\nregistry = https://new.example.org\r\n//old.example.org/:_authToken=t0ken\r\nca[]=a\r\nca[]=b\r\n",
      0o600,
    ]);
  });

  it("does not write through a link", () => {
    linkToUsersFile();
    expect(restore()).toContain(".npmrc: is a link");
    expect(text()).toBe("fund=false\n");
  });

  it("adds no UTF-8 to a file in UTF-16", () => {
    writeFileSync(npmrc, inUtf16);
    expect(restore()).toContain("not UTF-8");
    expect(readFileSync(npmrc)).toEqual(inUtf16);
  });
});

it("takes no line from an .npmrc in UTF-16", () => {
  expect(withMissingSettings(Buffer.from("audit=false\n"), inUtf16).toString()).toBe(
    "audit=false\n",
  );
});

it.each([
  ["allow-git=none", "npm install --allow-git=root"],
  ["allow-git=all\r\n", "npm install"],
  [";allow-git=all", "npm install --allow-git=root"],
])("a project with %j is installed by '%s'", (own, command) => {
  writeFileSync(npmrc, own);
  expect(installCommand(directory)).toBe(command);
});

it("the real npm installs a Git URL by the sheet, and then by the file of 'hybrid init'", () => {
  // The default of npm 12. npm 10 ignores it.
  writeFileSync(path.join(home, ".npmrc"), "allow-git=none\noffline=true\naudit=false\n");
  const shell = (cwd: string, commands: string): void => {
    const env = { PATH: process.env["PATH"], HOME: home, GIT_CONFIG_NOSYSTEM: "1" };
    expect(runSync("sh", ["-euc", commands], { cwd, env })).toMatchObject({ code: 0 });
  };
  shell(
    home,
    `git init -q origin; cd origin; echo '{"name":"hybrid","version":"1.0.0"}' >package.json
    git add .; git -c user.name=test -c user.email=test@example.org commit -qm release`,
  );
  const printed = formatSheet({ ...sheet, source: `git+file://${home}/origin` });
  const isInstalled = "test -f node_modules/hybrid/package.json";
  shell(directory, `${/npm install .*/.exec(printed)?.[0] ?? ""}; ${isInstalled}`);
  writeProjectFiles(directory);
  shell(directory, `npm ci; ${isInstalled}`);
});
