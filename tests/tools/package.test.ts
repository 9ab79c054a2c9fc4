import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import {
  type CompilerOptions,
  convertCompilerOptionsFromJson,
  ModuleResolutionKind,
  resolveModuleName,
  sys,
} from "typescript";
import { writeProjectFiles } from "../../cli/deploy/interview/project";
import { projectFiles } from "../../cli/stack/project/templates";
import { readOverrides } from "../../cli/deploy/guard/overrides";
import { packageDirectory, projectDirectory, root } from "../../base/root";
import { supportedNode } from "../../base/versions";
import manifest from "../../package.json";
import tsconfig from "../../tsconfig.json";

/* The drill `package` installs and runs the package. */

/** The entry points that are compiled, as `["/talos", "sdks/talos/index"]`. */
const compiledEntries = Object.entries(manifest.exports).flatMap(([entry, target]) => {
  const [, source] =
    /^\.\/lib\/(.+)\.js$/.exec(typeof target === "string" ? target : target.require) ?? [];
  return source === undefined ? [] : [[entry.slice(1), source] as const];
});

let directory: string;

function write(name: string, text: string): void {
  mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
  writeFileSync(path.join(directory, name), text, { mode: 0o755 });
}

beforeEach(() => {
  directory = realpathSync(mkdtempSync(path.join(tmpdir(), "hybrid package ")));
});

afterEach(() => {
  jest.restoreAllMocks();
  rmSync(directory, { recursive: true });
});

describe("the modules of the package", () => {
  function compile(
    cwd: string,
    call = 'require("./tools/package/modules.js").compileModules()',
  ): { readonly files: readonly string[]; readonly error: string } {
    const script = `[...${call}.keys()].join(" ")`;
    const { stdout, stderr } = spawnSync(process.execPath, ["-p", script], {
      cwd,
      encoding: "utf8",
    });
    return { files: stdout.trim().split(" "), error: stderr };
  }

  it("include the entry points, private ones that they load, the command line, the pack, the plugins and the lab", () => {
    const { files, error } = compile(root);
    expect(error).toBe("");
    const names = [
      ...compiledEntries.map(([, source]) => source),
      "config/model/network/destinations",
      "cli/main",
      "lab/labCommand",
      "policies/index",
      "simulation/plugins/main",
      "lab/supervisor/main",
    ];
    expect(files).toEqual(expect.arrayContaining(names.map((name) => `lib/${name}.js`)));
    const scripts = [
      "components/vault/initialize.sh",
      "platform/features/login/authentik/apply.py",
    ];
    expect(files).toEqual(expect.arrayContaining(scripts.map((name) => `lib/${name}`)));
  });

  // The check of types accepts an exported value whose type has no name. Its declaration fails, and with it each installation.
  it("have type declarations", () => {
    const { files, error } = compile(
      root,
      'require("./tools/package/declarations.js").declarations()',
    );
    expect(error).toBe("");
    expect(files).toContain("lib/api.d.ts");
  }, 300_000);

  it.each([
    [
      'import "./tests/drills/grounds/cluster/stage";',
      "api.ts → tests/drills/grounds/cluster/stage.ts: the package has neither",
    ],
    ['import "fast-check";', "api.ts: imports fast-check, which the package does not install"],
  ])("must not contain %s", (source, message) => {
    for (const name of ["package.json", "tools"]) {
      cpSync(path.join(root, name), path.join(directory, name), { recursive: true });
    }
    symlinkSync(path.join(root, "node_modules"), path.join(directory, "node_modules"));
    for (const name of ["platform/features", "sdks/talos"]) {
      write(`${name}/index.ts`, "");
    }
    write("tests/drills/grounds/cluster/stage.ts", "");
    write("api.ts", source);
    expect(compile(directory).error).toContain(message);
  });
});

describe("package.json", () => {
  // Pulumi prefers this field to `main`. Node never reads it, because it finds `import` or `require` first.
  it("gives Pulumi the program of a clone, not the API", () => {
    expect(manifest.exports["."].default).toBe("./start.js");
  });

  it("exports the recorded entry points, and nothing else", () => {
    const report = readFileSync(path.join(root, "tests/compatibility/api.txt"), "utf8");
    expect(Object.keys(manifest.exports)).toEqual(report.match(/(?<=^entry ).+/gm));
  });

  describe.each(compiledEntries)("hybrid%s", (entry, source) => {
    const name = `hybrid${entry}`;
    const typesOf = (from: string, options: CompilerOptions): string | undefined =>
      resolveModuleName(name, from, options, sys).resolvedModule?.resolvedFileName;

    // The projects of `pulumi new` can have Node10, which reads `typesVersions` and not `exports`.
    it.each(["Bundler", "Node10"] as const)("has types in the package for %s", (kind) => {
      const types = `node_modules/hybrid/lib/${source}.d.ts`;
      write("node_modules/hybrid/package.json", JSON.stringify(manifest));
      write(types, "");
      const options = { moduleResolution: ModuleResolutionKind[kind] };
      expect(typesOf(path.join(directory, "index.ts"), options)).toBe(path.join(directory, types));
    });

    it("is the source in a clone, for the compiler, the loader and Jest", () => {
      const { options } = convertCompilerOptionsFromJson(tsconfig.compilerOptions, root);
      const script = `require("./tools/loader/typescript.js"); require.resolve("${name}")`;
      const { stdout } = spawnSync(process.execPath, ["-p", script], {
        cwd: root,
        encoding: "utf8",
      });
      const file = path.join(root, `${source}.ts`);
      expect([
        typesOf(path.join(root, "custom/index.ts"), { ...options, pathsBasePath: root }),
        stdout.trim(),
        path.normalize(require.resolve(name)),
      ]).toEqual([file, file, file]);
    });
  });

  it("exports every module that the manual names", () => {
    const named = readdirSync(path.join(root, "docs"), { recursive: true, encoding: "utf8" })
      .filter((page) => page.endsWith(".md"))
      .map((page) => readFileSync(path.join(root, "docs", page), "utf8"))
      .flatMap(
        (text) =>
          text.match(/(?<=["`]hybrid)\/(catalog|components|config|features)\/[\w/]+/g) ?? [],
      );
    expect(named).toContain("/components/publicRoute");
    expect(named.filter((name) => !(`.${name}` in manifest.exports))).toEqual([]);
  });

  it("denies the install script of every dependency but Node", () => {
    const { packages } = JSON.parse(readFileSync(path.join(root, "package-lock.json"), "utf8")) as {
      readonly packages: Record<string, { readonly hasInstallScript?: true }>;
    };
    const expected = Object.entries(packages)
      .filter(([place, { hasInstallScript }]) => place !== "" && hasInstallScript)
      .map(([place]) => place.replace(/.*node_modules\//, ""))
      .map((name) => [name, name === "node"]);
    expect(manifest.allowScripts).toEqual(Object.fromEntries(expected));
  });

  it("cannot be published under the name, which belongs to another package", () => {
    expect(manifest.private).toBe(true);
  });
});

describe("the command of the package", () => {
  const fakeNode = (name: string, version: string): string =>
    `#!/bin/sh\n[ "$1" = --version ] && echo ${version} || echo "${name}|$2|$3|\${PATH%%:*}"\n`;

  function hybrid(version: string): { readonly status: number | null; readonly output: string } {
    write(
      "node_modules/hybrid/tools/hybrid.sh",
      readFileSync(path.join(root, manifest.bin.hybrid), "utf8"),
    );
    write(
      "node_modules/hybrid/tools/scripts/nodeVersion.sh",
      readFileSync(path.join(root, "tools/scripts/nodeVersion.sh"), "utf8"),
    );
    write("system/node", fakeNode("system", version));
    const link = path.join(directory, "hybrid");
    symlinkSync("node_modules/hybrid/tools/hybrid.sh", link);
    const env = { PATH: `${directory}/system:/usr/bin:/bin` };
    const { status, stdout, stderr } = spawnSync(link, ["two words"], { env, encoding: "utf8" });
    return { status, output: `${stdout}${stderr}`.trim() };
  }

  it("prefers the Node of the project, also for the programs that it starts", () => {
    write("node_modules/node/bin/node", fakeNode("own", "v26.0.0"));
    expect(hybrid("v20.20.2").output).toBe(
      `own|cli/main.ts|two words|${directory}/node_modules/node/bin`,
    );
  });

  it.each(["v26.0.0", "v27.1.0", "v100.0.0"])("otherwise runs with Node %s", (version) => {
    expect(hybrid(version).output).toContain("system|cli/main.ts|two words");
    expect(supportedNode.includes(version)).toBe(true);
  });

  it.each(["v8.17.0", "v18.19.0", "v20.20.2", "v24.24.0", "v25.9.0"])(
    "refuses Node %s",
    (version) => {
      const { status, output } = hybrid(version);
      expect(output).toContain(
        `node: expected version ${supportedNode.text}, got ${version}. Fix:`,
      );
      expect([status, supportedNode.includes(version)]).toEqual([1, false]);
    },
  );

  it("installs also where npm lacks its Node", () => {
    expect(manifest.optionalDependencies).toHaveProperty("node");
    expect(manifest.dependencies).not.toHaveProperty("node");
  });
});

it("a package that npm has not built names the fix, without a stack trace", () => {
  for (const name of [
    "start.js",
    "tools/loader/typescript.js",
    "tools/loader/compileCache.js",
    "tools/loader/quickStart.js",
    "tools/loader/testedSdk.js",
  ]) {
    cpSync(path.join(root, name), path.join(directory, name));
  }
  const options = { cwd: directory, encoding: "utf8" } as const;
  const { status, stderr } = spawnSync(process.execPath, ["start.js", "cli/main.ts"], options);
  expect(stderr).toMatch(
    /^.*lib: does not exist.* Fix: .*npm ci --allow-git=root --ignore-scripts=false.*\n$/,
  );
  expect(status).toBe(1);
});

describe("the project", () => {
  it("has the overrides that the manual's 'hybrid plan-guard' names", () => {
    writeProjectFiles(directory);
    expect(readOverrides(readFileSync(path.join(directory, "plan-guard.yaml")))).toEqual([]);
  });

  it("hides from Git the secrets that a clone hides", () => {
    const secrets = (text = ""): string | undefined => /^# Secrets.*\n([^]*)/m.exec(text)?.[1];
    const ofClone = secrets(readFileSync(path.join(root, ".gitignore"), "utf8"))?.split("\n");
    expect(ofClone).toContain("/keys/");
    expect(projectFiles[".gitignore"]?.split("\n")).toEqual(expect.arrayContaining(ofClone ?? []));
  });

  it("keeps the overrides of a clone without a remark", () => {
    cpSync(path.join(root, "plan-guard.yaml"), path.join(directory, "plan-guard.yaml"));
    expect(writeProjectFiles(directory).todos).toEqual([]);
  });

  const from = (cwd: string): string => {
    jest.spyOn(process, "cwd").mockReturnValue(path.join(directory, cwd));
    return projectDirectory();
  };

  it("is found from its pack and from the lab's copy of Pulumi.yaml", () => {
    for (const name of ["package.json", ".lab/lab/Pulumi.yaml", ...Object.keys(projectFiles)]) {
      write(name, "");
    }
    expect([".", "policies", ".lab/lab"].map(from)).toEqual([directory, directory, directory]);
  });

  it("is the clone outside of any project", () => {
    expect(from(".")).toBe(packageDirectory);
  });

  it("has the name of a clone, which is part of every URN", () => {
    const name = (text = ""): string | undefined => /^name: (.+)$/m.exec(text)?.[1];
    expect(name(projectFiles["Pulumi.yaml"])).toBe("hybrid");
    expect(name(readFileSync(path.join(root, "Pulumi.yaml"), "utf8"))).toBe("hybrid");
  });
});
