import { readFileSync } from "node:fs";
import path from "node:path";
import { runSync } from "../../base/processes";
import { root } from "../../base/root";
import { readParsedStack } from "../../platform/stackFile/stackFile";
import { dummySecrets } from "../../simulation/engine/dummyStack";

/* The five components are a library that works without the platform. Jest has no lazy imports, so these tests start Node. */

function outputOf(script: string): readonly string[] {
  const loader = 'require("./tools/loader/typescript.js");';
  const { code, stdout, stderr } = runSync(process.execPath, ["-e", loader + script], {
    cwd: root,
  });
  expect({ code, stderr }).toMatchObject({ code: 0 });
  return stdout.trim().split("\n");
}

/** The types of the resources, and the files that the program has loaded at its end. */
function runFiveComponents(
  settings: object,
): Readonly<Record<"types" | "files", readonly string[]>> {
  const secrets = Object.entries(dummySecrets).map(([key, value]) => [key.split(":")[1], value]);
  const node = { name: "added", site: "vps", role: "worker", serverType: "cpx31" };
  const [types = "", ...files] = outputOf(`
    const { runtime } = require("@pulumi/pulumi");
    const hybrid = require("hybrid");
    const types = new Set();
    const newResource = ({ type }) => void types.add(type);
    hybrid.setMocks({ newResource }).then(async () => {
      await runtime.runInPulumiStack(async () => {
        const secrets = ${JSON.stringify(Object.fromEntries(secrets))};
        const cluster = new hybrid.HybridCluster("demo", { settings: ${JSON.stringify(settings)}, secrets });
        new hybrid.TalosNode("added", { cluster, node: ${JSON.stringify(node)} });
        new hybrid.GaleraDns("dns", { cluster });
        const vault = new hybrid.Vault("vault", { cluster });
        new hybrid.GpuInference("inference", { cluster, vault });
      });
      await runtime.disconnect();
      console.log([[...types].join(" "), ...Object.keys(require.cache)].join("\\n"));
    });`);
  return { types: types.split(" "), files: files.map((file) => path.relative(root, file)) };
}

const isOfPlatform = (file: string): boolean => /^(migrations\/)?platform\//.test(file);

describe("a program with the five components", () => {
  const settings = readParsedStack(root, "prod").sections;

  it("loads no file of the platform", () => {
    const { types, files } = runFiveComponents(settings);
    expect(types).toEqual(
      expect.arrayContaining(["hybrid:dns:GaleraDns", "hybrid:inference:GpuInference"]),
    );
    expect(files.filter(isOfPlatform)).toEqual([]);
  });

  it("loads the platform if its settings have an application", () => {
    const apps = [{ name: "whoami", image: "traefik/whoami:v1.11.0", site: "vps", port: 80 }];
    expect(runFiveComponents({ ...settings, apps }).files).toContain("platform/apps/section.ts");
  });
});

it("GaleraDns imports at most 220 of our files, with the lazy ones", () => {
  const files = new Set([path.join(root, "components/galeraDns/index.ts")]);
  // A Set also iterates over what the loop adds.
  for (const file of files) {
    const imports = readFileSync(file, "utf8").matchAll(
      /^(?:im|ex)port (?!type )[^;]*?from "(\.[^"]*)";/gm,
    );
    for (const [, name = ""] of imports)
      files.add(require.resolve(path.resolve(path.dirname(file), name)));
  }
  expect(files.size).toBeGreaterThan(50);
  expect(files.size).toBeLessThanOrEqual(220);
});
