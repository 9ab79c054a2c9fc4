import { execFileSync } from "node:child_process";
import path from "node:path";
import { root } from "../../base/root";
import { dummySecrets } from "../../simulation/engine/dummyStack";
import { exampleInput } from "../support/examples";

/** The files that the pack and the program load, until the program waits for a provider. Jest has no lazy imports. */
function loadedFiles(sections: object): readonly string[] {
  const secrets = Object.entries(dummySecrets);
  const settings = Object.entries(sections).map(
    ([key, value]) => [`hybrid:${key}`, JSON.stringify(value)] as const,
  );
  const script = `
    require("./tools/loader/typescript.js");
    const { runtime } = require("@pulumi/pulumi");
    const never = () => new Promise(() => {});
    require("@pulumi/policy/server").serve = never;
    runtime.setMocks({ newResource: never, call: never }, "hybrid", "test", true).then(() => {
      Object.assign(runtime.getMonitor(), { registerResourceHook: never, registerErrorHook: never });
      runtime.runInPulumiStack(async () => {
        require("./policies/start.js");
        require("./start.js");
        process.removeAllListeners("exit");
        setImmediate(() => process.stdout.write(Object.keys(require.cache).join("\\n"), () => process.exit()));
      });
    });`;
  const env = {
    PULUMI_CONFIG: JSON.stringify(Object.fromEntries([...settings, ...secrets])),
    PULUMI_CONFIG_SECRET_KEYS: JSON.stringify(Object.keys(dummySecrets)),
  };
  return execFileSync(process.execPath, ["-e", script], {
    cwd: root,
    env,
    encoding: "utf8",
    stdio: "pipe",
  })
    .split("\n")
    .map((file) => path.relative(root, file));
}

/** What the schema of the stack file needs of a feature. The chart of Authentik needs the last two. */
const definition = /\/(index|schema|chart|images|privileges|login\/requests|login\/provider)\.ts$/;

const optionalParts = [
  "platform/apps/components/app",
  "components/galeraDns",
  "components/gpuInference",
  "platform/homeAccess/components/proxy",
  "components/galeraDns/providerDns",
].map((name) => path.relative(root, require.resolve(`../../${name}`)));

it.each([
  ["one-vps", "@pulumi/hcloud"],
  ["one-vm", "@bpg/pulumi-proxmoxve"],
])("the example %s loads no part that is off, and of the vendors only %s", (name, sdk) => {
  const files = loadedFiles(exampleInput(name));
  expect({
    features: files.filter(
      (file) => file.startsWith("platform/features/") && !definition.test(file),
    ),
    parts: files.filter((file) => optionalParts.includes(file)),
    vendors: files.flatMap(
      (file) => /@\w+\/(?:hcloud|pulumi-proxmoxve)(?=\/index)/.exec(file) ?? [],
    ),
  }).toEqual({ features: [], parts: [], vendors: [sdk] });
});

it("the steps of hybrid up import no SDK of Pulumi", () => {
  const script = `
    require("./tools/loader/typescript.js");
    require("./cli/deploy/up/run");
    console.log(Object.keys(require.cache).filter((file) => /@pulumi.*js$/.test(file)).length);`;
  expect(
    execFileSync(process.execPath, ["-e", script], { cwd: root, env: {}, encoding: "utf8" }),
  ).toBe("0\n");
});
